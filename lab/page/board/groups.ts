// Sites, racks, switches and power feeds as nested enclosures around their machines.

import type { Topology } from "../answers";
import type { Moment } from "../story";

export type Group = Topology["domains"][number];

/** The machines that one or more groups have in common. */
export interface Enclosure {
  groups: Group[];
  items: Item[];
}

/** A machine or an enclosure. */
export type Item = number | Enclosure;

export function isWorking(moment: Moment, component: string): boolean {
  return Boolean(moment.signals[`component.${component}`]?.size);
}

export function groupsOf(topology: Topology): Group[] {
  const rank = ({ kind }: Group) => Number(["region", "zone", "site"].includes(kind));
  return [...topology.components, ...topology.domains].sort(
    (a, b) => rank(b) - rank(a) || b.nodes.length - a.nodes.length,
  );
}

/** A group that straddles an earlier one, like a feed across two sites, is drawn in pieces. */
export function enclose(nodes: number[], groups: Group[]): Enclosure {
  const around = groups.filter((group) => nodes.every((node) => group.nodes.includes(node)));
  const inner = groups.filter((group) => !around.includes(group));
  const items: Item[] = [];
  let left = nodes;
  for (const group of inner) {
    const members = left.filter((node) => group.nodes.includes(node));
    if (members.length > 0) {
      items.push(enclose(members, inner));
      left = left.filter((node) => !members.includes(node));
    }
  }
  return { groups: around, items: [...items, ...left].sort((a, b) => firstOf(a) - firstOf(b)) };
}

export function nodesOf(item: Item): number[] {
  return typeof item === "number" ? [item] : item.items.flatMap(nodesOf);
}

export function firstOf(item: Item): number {
  return Math.min(...nodesOf(item));
}
