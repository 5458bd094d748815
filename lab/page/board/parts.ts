// The sides of a network partition.

import type { Bench } from "../answers";
import type { Moment } from "../story";
import { isCut, USERS } from "./gray";

/** Machines that have a path to each other, and whether users are with them. */
export interface Part {
  nodes: number[];
  users: boolean;
}

/** The parts into which the network has fallen, the one of the users first. */
export function parts(bench: Bench, moment: Moment): Part[] {
  const left = new Set(bench.nodes.keys());
  const found: Part[] = [];
  for (const first of left) {
    const nodes = [first];
    left.delete(first);
    for (const node of nodes) {
      for (const other of left) {
        if (!isCut(moment, node, other)) {
          left.delete(other);
          nodes.push(other);
        }
      }
    }
    const users = nodes.some((node) => !isCut(moment, USERS, node));
    found.push({ nodes: nodes.sort((a, b) => a - b), users });
  }
  return found.sort((a, b) => Number(b.users) - Number(a.users));
}
