// What a card shows besides its daemons: a virtual IP, a fence device and its utilisation.

import type { Topology } from "../answers";
import { Icon } from "../icons";
import { has, type Moment } from "../story";
import { useTexts } from "../words";
import { TEXTS } from "./words";

interface Props {
  topology: Topology;
  moment: Moment;
  node: number;
}

/** A tag on each machine that holds the address. */
export function Addresses({ topology, moment, node }: Props) {
  const texts = useTexts(TEXTS);
  const held = topology.addresses.filter(({ signal }) => has(moment, signal, node));
  const isTwice = held.some(({ signal }) => (moment.signals[signal]?.size ?? 0) > 1);
  const names =
    topology.addresses.length > 1 ? ` ${held.map(({ signal }) => signal).join(", ")}` : "";
  return held.length === 0 ? null : (
    <span class={`address-tag ${isTwice ? "twice" : ""}`}>
      {isTwice ? texts.address_twice : texts.address}
      {names}
    </span>
  );
}

export function FenceDevice({ topology, moment, node }: Props) {
  const texts = useTexts(TEXTS).fence;
  const fence = topology.fences.find(({ nodes }) => nodes.includes(node));
  if (!fence) {
    return null;
  }
  const state = has(moment, fence.during, node)
    ? "during"
    : has(moment, fence.after, node)
      ? "after"
      : "idle";
  return (
    <p class="fence" data-state={state}>
      <Icon name="bolt" /> {texts.name} <b>{texts[state]}</b>
    </p>
  );
}

export function Utilisation({ moment, node }: Omit<Props, "topology">) {
  const texts = useTexts(TEXTS);
  const share = has(moment, "node.up", node) ? moment.utilisation[node] : undefined;
  return share ? (
    <span
      class="utilisation"
      data-over={share > 1}
      title={texts.utilisation}
      style={{ "--share": Math.min(1, share) }}
    >
      {Math.round(100 * share)}%
    </span>
  ) : null;
}
