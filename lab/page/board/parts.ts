// The sides of a network partition.

import type { Topology } from "../answers";
import type { Act } from "../situation";
import type { Moment } from "../story";
import { isCut, USERS } from "./gray";
import { isWorking } from "./groups";

/** Machines that have a path to each other, and whether users are with them. */
export interface Part {
  nodes: number[];
  users: boolean;
}

function connectedComponents<T>(ends: T[], areApart: (a: T, b: T) => boolean): T[][] {
  const left = new Set(ends);
  const groups: T[][] = [];
  for (const first of left) {
    const group = [first];
    left.delete(first);
    for (const end of group) {
      for (const other of left) {
        if (!areApart(end, other)) {
          left.delete(other);
          group.push(other);
        }
      }
    }
    groups.push(group);
  }
  return groups;
}

/** The connected components of the network, the users' side first. */
export function parts(topology: Topology, moment: Moment): Part[] {
  // The machines of a failed site are gone, not on a side of their own.
  const gone = topology.components.flatMap(({ kind, name, nodes }) =>
    kind === "site" && !isWorking(moment, name) ? nodes : [],
  );
  const present = [...topology.nodes.keys()].filter((node) => !gone.includes(node));
  const sides = connectedComponents(present, (a, b) => isCut(moment, a, b)).map((nodes) => ({
    nodes: nodes.sort((a, b) => a - b),
    users: nodes.some((node) => !isCut(moment, USERS, node)),
  }));
  return sides.sort((a, b) => Number(b.users) - Number(a.users));
}

/** Sides are told apart by shape and letter. */
const SHAPES = ["▲", "■", "◆", "★", "✚"];

/** The name of a machine's side; undefined without a partition. */
export function sideOf(network: Part[], node: number): string | undefined {
  const index = network.findIndex((part) => part.nodes.includes(node));
  const letter = index < 26 ? String.fromCharCode(65 + index) : index + 1;
  return network.length > 1 && index >= 0
    ? `${SHAPES[index % SHAPES.length]} ${letter}`
    : undefined;
}

/** The steps that cut these links: one partition, if they are all the links between its sides. */
export function cut(topology: Topology, crossed: string[][]): Act["fields"][] {
  const isCrossed = (a: string, b: string) =>
    crossed.some((ends) => ends.includes(a) && ends.includes(b));
  const groups = connectedComponents([USERS, ...topology.nodes], isCrossed);
  const between = groups.flatMap((group, place) =>
    groups.slice(place + 1).map((other) => group.length * other.length),
  );
  const isWhole = between.reduce((sum, count) => sum + count, 0) === crossed.length;
  return groups.length > 1 && isWhole
    ? [{ do: "partition", groups }]
    : crossed.map((link) => ({ do: "cut", link }));
}
