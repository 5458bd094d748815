// During a split brain: the history that the writers share, and the one that each now writes alone.
// It is an example, for designs whose writes the engine does not track; the others have strips.

import type { Topology } from "../answers";
import type { Moment } from "../story";
import { useTexts } from "../words";
import { TEXTS } from "./words";

/** The example sells seats in this order, one for each interval. */
const SEATS = { shared: [10, 11], first: 12, most: 3, every_s: 10 };

/** The nodes that all lead one daemon. Two holders of an address write nothing. */
function writers(topology: Topology, moment: Moment): number[] {
  const leaders = topology.daemons.map(({ nodes, protocol }, index) =>
    topology.addresses.some((address) => address.protocol === protocol)
      ? []
      : nodes.filter((node) => moment.roles[index]?.[node]?.leads),
  );
  return leaders.findLast((nodes) => nodes.length > 1) ?? [];
}

interface Props {
  topology: Topology;
  moments: readonly Moment[];
  moment: Moment;
  now: number;
}

export function Histories({ topology, moments, moment, now }: Props) {
  const texts = useTexts(TEXTS).histories;
  const nodes = moment.harm.split_brain ? writers(topology, moment).slice(0, 2) : [];
  if (nodes.length === 0) {
    return null;
  }
  const united = moments.findLastIndex(({ t, harm }) => t <= now && !harm.split_brain);
  const apart = now - (moments[united + 1]?.t ?? now);
  const length = Math.min(SEATS.most, 1 + Math.floor(apart / SEATS.every_s));
  const sold = Array.from({ length }, (_, index) => SEATS.first + index);
  return (
    <figure class="histories">
      <figcaption>{texts.title}</figcaption>
      <ol>
        {SEATS.shared.map((seat) => (
          <li key={seat}>{texts.seat(seat)}</li>
        ))}
      </ol>
      <div class="branches">
        {nodes.map((node, side) => (
          <ol key={node}>
            <li class="writer">{topology.nodes[node]}</li>
            {sold.map((seat, index) => (
              <li key={seat}>{texts.sold(seat, String.fromCharCode(65 + 2 * index + side))}</li>
            ))}
          </ol>
        ))}
      </div>
    </figure>
  );
}
