// The gray failures of a moment: where they are, what they are called, and how to end them.

import type { End, GrayFault, Topology } from "../answers";
import type { Act } from "../situation";
import { type Active, has, type Moment } from "../story";
import { duration, type Words } from "../words";

export const USERS = "clients";

export function nameOfEnd(topology: Topology, end: End): string {
  return end === USERS ? USERS : (topology.nodes[end] ?? "");
}

/** The faults that affect the packets from one end to the other. */
export function onPath(moment: Moment, from: End, to: End): Active[] {
  return moment.gray.filter(({ direction, on, peer }) => {
    const joins = (near: End, far: End) =>
      near !== USERS && on.includes(near) && (peer ?? far) === far;
    return (
      direction !== null &&
      ((direction !== "incoming" && joins(from, to)) ||
        (direction !== "outgoing" && joins(to, from)))
    );
  });
}

/** The faults of a link in either direction. */
export function onLink(moment: Moment, a: End, b: number): Active[] {
  return [...new Set([...onPath(moment, a, b), ...onPath(moment, b, a)])];
}

/** Whether any packets get from one end to the other, even if too few to use the link. */
export function passes(moment: Moment, from: End, to: End): boolean {
  const [a, b] = to === USERS ? [to, from] : [from, to];
  if (
    b === USERS ||
    (a === USERS ? has(moment, "net.clients", b) : (moment.reach[a]?.has(b) ?? true))
  ) {
    return true;
  }
  const drops = (fault: Active) => fault.kind !== "degrade" || fault.loss === 1;
  return Boolean(moment.wired[a]?.has(b)) && !onPath(moment, from, to).some(drops);
}

/** Whether a link is cut in both directions. */
export function isCut(moment: Moment, a: End, b: number): boolean {
  return !passes(moment, a, b) && !passes(moment, b, a);
}

export function label(fault: GrayFault, words: Words): string {
  const { kind, process, loss, delay_s } = fault;
  const parts = [
    kind !== "degrade" && words.gray.states[kind],
    loss && words.gray.loss(`${Number((loss * 100).toPrecision(3))}%`),
    delay_s && `+${duration(delay_s, words)}`,
  ];
  return `${process ? `${process}: ` : ""}${parts.filter(Boolean).join(" ")}`;
}

/** The step of a script that ends a fault. */
export function remedy(topology: Topology, fault: Active): Act["fields"] {
  // A staged fault must also stop spreading.
  const nodes = (fault.process ? fault.nodes : fault.on).map((node) => nameOfEnd(topology, node));
  if (fault.peer !== null) {
    return { do: "heal", link: [...nodes, nameOfEnd(topology, fault.peer)] };
  }
  if (fault.direction) {
    return { do: "heal", nodes };
  }
  if (fault.kind.startsWith("disk")) {
    return { do: "disk", nodes, state: "ok" };
  }
  return { do: "fix", nodes, ...(fault.process && { process: fault.process }) };
}

/** The steps that restore a link. Healing the link alone leaves the faults of its nodes. */
export function restore(topology: Topology, moment: Moment, a: End, b: number): Act["fields"][] {
  const ofNodes = onLink(moment, a, b).filter((fault) => fault.peer === null);
  const link = [a, b].map((end) => nameOfEnd(topology, end));
  return [{ do: "heal", link }, ...ofNodes.map((fault) => remedy(topology, fault))];
}

/** The pause of a node, or of one of its processes. */
export function pauseOf(moment: Moment, node: number, process: string | null): Active | undefined {
  return moment.gray.find(
    (fault) =>
      fault.kind.startsWith("pause") && fault.process === process && fault.on.includes(node),
  );
}
