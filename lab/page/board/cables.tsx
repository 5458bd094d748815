// The links. A click cuts one or restores it.

import type { End, Topology } from "../answers";
import { type Active, has, type Moment } from "../story";
import { useWords } from "../words";
import type { Do } from "./board";
import { isCut, label, nameOfEnd, onLink, onPath, restore, USERS } from "./gray";
import { usePermit } from "./permit";
import { along, type Route } from "./routes";

interface Props {
  topology: Topology;
  moment: Moment;
  route: Route;
  /** It carries no message. */
  isIdle: boolean;
  chosen: number | undefined;
  act: Do;
}

export function Cable({ topology, moment, route, isIdle, chosen, act }: Props) {
  const words = useWords();
  const { a, b, curve } = route;
  const isDown = isCut(moment, a, b);
  const isDead = [a, b].some((end) => end !== USERS && !has(moment, "node.up", end));
  const faults = onLink(moment, a, b);
  const works = !isDown && faults.length === 0;
  const [forth, back] = [onPath(moment, a, b), onPath(moment, b, a)];
  const isOneWay = (fault: Active) => forth.includes(fault) !== back.includes(fault);
  const { x, y, angle } = along(route, route.mark);
  const named = (end: End) => (end === USERS ? words.users : nameOfEnd(topology, end));
  const link = [a, b].map((end) => nameOfEnd(topology, end));
  const [start, ...rest] = curve.map(({ x, y }) => `${x} ${y}`);
  const d = `M${start}C${rest.join(" ")}`;
  const steps = works ? [{ do: "cut", link }] : restore(topology, moment, a, b);
  const isPermitted = usePermit()(...steps);
  const state = `${isDown ? "cut" : works ? (isIdle ? "idle" : "") : "impaired"} ${isDead ? "dead" : ""}`;
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the buttons of each machine do the same by keyboard.
    <g
      class={`cable ${state} ${a === USERS ? "of-users" : ""} ${a === chosen || b === chosen ? "near" : ""}`}
      data-permitted={isPermitted}
      onClick={() => act(...steps)}
    >
      <title>
        {isPermitted ? (works ? words.cut : words.reconnect)(named(a), named(b)) : words.forbidden}
      </title>
      <path class="wire" d={d} />
      <path class="reach" d={d} />
      {isDown ? (
        <text x={x} y={y + 5}>
          ✂
        </text>
      ) : (
        faults.map((fault, row) => (
          <g key={JSON.stringify(fault)} class="mark" transform={`translate(${x} ${y + row * 26})`}>
            {isOneWay(fault) && (
              <path
                d="M-7 -6L9 0L-7 6z"
                transform={`rotate(${forth.includes(fault) ? angle : angle + 180})`}
              />
            )}
            <text y={isOneWay(fault) ? -10 : 4}>{label(fault, words)}</text>
          </g>
        ))
      )}
    </g>
  );
}
