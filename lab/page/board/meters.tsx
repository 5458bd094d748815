// The vote meters: for each quorum and each side of a partition, the votes it has and needs.

import type { Side, Topology } from "../answers";
import type { Moment } from "../story";
import { useTexts } from "../words";
import { type Part, sideOf } from "./parts";
import { TEXTS } from "./words";

/** More votes are drawn as a bar. */
const MOST_PIPS = 12;

interface Props {
  topology: Topology;
  moment: Moment;
  network: Part[];
}

export function Meters({ topology, moment, network }: Props) {
  const texts = useTexts(TEXTS);
  if (topology.quorums.length === 0) {
    return null;
  }
  return (
    <ul class={`meters ${topology.quorums.length > 1 ? "several" : ""}`} aria-label={texts.meters}>
      {topology.quorums.map(({ name }, index) => (
        <Meter
          key={index}
          topology={topology}
          network={network}
          name={name}
          sides={moment.votes[index] ?? []}
        />
      ))}
    </ul>
  );
}

/** A failed switch leaves every machine alone; such equal sides share one line. */
function merged(sides: Side[]): [Side, ...Side[]][] {
  const lines = new Map<string, [Side, ...Side[]]>();
  for (const side of sides) {
    const { votes, total, needed, quorate, note, nodes } = side;
    const key = String(sides.length > 2 ? [votes, total, needed, quorate, note] : nodes);
    const equal = lines.get(key);
    lines.set(key, equal ? [...equal, side] : [side]);
  }
  return [...lines.values()];
}

/** The numbers alone suggest the opposite verdict, so the note must be read. */
function isOverruled({ votes, needed, quorate, note }: Side): boolean {
  return Boolean(note) && quorate !== votes >= needed;
}

function Meter({
  topology,
  network,
  name,
  sides,
}: Omit<Props, "moment"> & { name: string; sides: Side[] }) {
  const texts = useTexts(TEXTS);
  const members = (side: Side) => side.nodes.map((node) => topology.nodes[node]).join(", ");
  const letter = (side: Side) => sideOf(network, side.nodes[0] ?? -1);
  // In a partial partition, voters can be divided although the network is still connected.
  const nameOf = new Set(sides.map(letter)).size === sides.length ? letter : members;
  const rank = (side: Side) =>
    network.findIndex(({ nodes }) => nodes.includes(side.nodes[0] ?? -1));
  const notes = new Set(
    sides.flatMap((side) => {
      const isShared = sides.every(({ note }) => note === side.note);
      const owners = sides.filter(({ note }) => note === side.note).map(nameOf);
      return side.note ? [isShared ? side.note : `${owners.join(" | ")}: ${side.note}`] : [];
    }),
  );
  return (
    <li class={`meter ${sides.some(isOverruled) ? "overruled" : ""}`}>
      <b>{name}</b>
      {merged([...sides].sort((a, b) => rank(a) - rank(b))).map((equal, index) => {
        const [side] = equal;
        const who = equal.length > 1 ? texts.each(equal.length) : nameOf(side);
        return (
          <span
            key={index}
            class={`tally ${side.quorate ? "good" : "bad"}`}
            title={equal.map(members).join(" | ")}
          >
            {who && <span class="part">{who}</span>}
            <Pips topology={topology} side={side} />
            <span class="numbers">{texts.votes(side.votes, side.total, side.needed)}</span>
            <b>
              <span aria-hidden="true">{side.quorate ? "✓" : "✕"} </span>
              <span class={topology.quorums.length > 2 ? "hidden" : ""}>
                {side.quorate
                  ? texts.quorate
                  : isOverruled(side)
                    ? texts.withheld
                    : texts.inquorate}
              </span>
            </b>
          </span>
        );
      })}
      {notes.size > 0 && <small>{[...notes].join(" ")}</small>}
    </li>
  );
}

/** The votes that count come first, so they fill the meter up to the threshold or short of it. */
function Pips({ topology, side }: { topology: Topology; side: Side }) {
  const slots = Math.max(side.total, side.needed, 1);
  const share = (votes: number) => `${(100 * votes) / slots}%`;
  const isBar = slots > MOST_PIPS;
  const voters = [...side.voters].sort((a, b) => Number(b.counts) - Number(a.counts));
  return (
    <span class="pips" aria-hidden="true" style={{ width: `${isBar ? 8 : slots * 1.2}em` }}>
      {isBar ? (
        <i class="gauge" style={{ backgroundSize: share(side.votes) }} />
      ) : (
        voters.flatMap(({ node, says, votes, counts }, voter) =>
          Array.from({ length: votes }, (_, vote) => (
            <i
              key={`${voter} ${vote}`}
              class={`pip ${counts ? "counts" : ""} ${says ? "special" : ""}`}
              title={[topology.nodes[node ?? -1], says].filter(Boolean).join(": ")}
            />
          )),
        )
      )}
      <i class="threshold" style={{ left: share(side.needed) }} />
    </span>
  );
}
