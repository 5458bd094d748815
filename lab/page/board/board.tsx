// The cluster as people draw it on a whiteboard.

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Bench, End, Wait } from "../answers";
import { Icon } from "../icons";
import type { Act } from "../situation";
import type { Active, Moment } from "../story";
import { useWords } from "../words";
import { isCut, label, onLink, onPath, restore, USERS } from "./gray";
import { ActiveFaults } from "./inject";
import { cross, type Layout, layout, type Point } from "./layout";
import { Machine } from "./machine";
import { type Part, parts } from "./parts";

/** A line that is shorter was a click. */
const SHORTEST_LINE = 40;
/** Parts of a split network are told apart by shape and letter. */
const SHAPES = ["●", "■", "▲", "◆", "★", "✚"];

/** Does something to the cluster; several things happen at the same moment. */
export type Do = (...fields: Act["fields"][]) => void;

interface Props {
  bench: Bench;
  moment: Moment;
  waits: readonly Wait[];
  now: number;
  chosen: number | undefined;
  choose(node: number | undefined): void;
  act: Do;
}

function nameOf(part: number): string {
  return `${SHAPES[part % SHAPES.length]} ${String.fromCharCode(65 + (part % 26))}`;
}

export function Board({ bench, moment, waits, now, chosen, choose, act }: Props) {
  const words = useWords();
  const frame = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(720);
  const [line, setLine] = useState<[Point, Point]>();
  useLayoutEffect(() => {
    const element = frame.current;
    if (!element) {
      return;
    }
    const observer = new ResizeObserver(() => setWidth(element.clientWidth));
    observer.observe(element);
    setWidth(element.clientWidth);
    return () => observer.disconnect();
  }, []);
  const places = useMemo(() => layout(bench, width), [bench, width]);
  const network = useMemo(() => parts(bench, moment), [bench, moment]);
  const isSplit = network.length > 1;
  const partOf = (node: number) => network.findIndex((part) => part.nodes.includes(node));

  const point = (event: PointerEvent): Point => {
    const box = frame.current?.getBoundingClientRect();
    return { x: event.clientX - (box?.left ?? 0), y: event.clientY - (box?.top ?? 0) };
  };
  const split = (line: [Point, Point]) => {
    const crossed = cables(bench, places).filter(({ from, to }) => cross(line, [from, to]));
    act(
      ...cut(
        bench,
        crossed.map(({ ends }) => ends),
      ),
    );
  };
  const members = ({ nodes, users }: Part) => {
    const names = nodes.map((node) => bench.nodes[node] ?? "");
    return users ? [words.users, ...names] : names;
  };

  return (
    <section class="board" aria-label={words.board}>
      <div
        class="frame"
        ref={frame}
        style={{ height: places.height }}
        onPointerDown={(event) => {
          if (!(event.target as Element).closest("button, .cable")) {
            const start = point(event);
            setLine([start, start]);
            frame.current?.setPointerCapture(event.pointerId);
          }
        }}
        onPointerMove={(event) => line && setLine([line[0], point(event)])}
        onPointerCancel={() => setLine(undefined)}
        onPointerUp={() => {
          if (line && Math.hypot(line[1].x - line[0].x, line[1].y - line[0].y) > SHORTEST_LINE) {
            split(line);
          }
          setLine(undefined);
        }}
      >
        {places.sites.map((site) => (
          <div
            key={site.name}
            class="site"
            style={{ left: site.x, top: site.y, width: site.width, height: site.height }}
          >
            {site.name}
          </div>
        ))}
        <svg class="cables" width={width} height={places.height} aria-hidden="true">
          {places.hasCables && <Cables bench={bench} moment={moment} places={places} act={act} />}
          {line && (
            <line class="drawn" x1={line[0].x} y1={line[0].y} x2={line[1].x} y2={line[1].y} />
          )}
        </svg>
        <div class="users" style={{ left: places.users.x, top: places.users.y }}>
          <Icon name="users" /> {words.users}
        </div>
        {bench.nodes.map((name, node) => (
          <Machine
            key={name}
            bench={bench}
            node={node}
            moment={moment}
            waits={waits}
            now={now}
            place={places.machines[node] ?? places.users}
            size={places.card}
            part={isSplit ? nameOf(partOf(node)) : undefined}
            isChosen={chosen === node}
            choose={() => choose(chosen === node ? undefined : node)}
            act={act}
          />
        ))}
      </div>
      <ActiveFaults bench={bench} moment={moment} act={act} />
      <Components bench={bench} moment={moment} act={act} />
      {isSplit ? (
        <p class="split">
          {words.split(network.map((part, place) => words.part(nameOf(place), members(part))))}{" "}
          <button type="button" onClick={() => act({ do: "heal" })}>
            {words.heal}
          </button>
        </p>
      ) : (
        places.hasCables && bench.nodes.length > 1 && <p class="soft">{words.draw}</p>
      )}
    </section>
  );
}

type Ends = [string, string];

/** Everybody's cables, those of the users first. */
function cables(bench: Bench, places: Layout): { ends: Ends; from: Point; to: Point }[] {
  const all = [
    { name: USERS, at: places.users },
    ...bench.nodes.map((name, node) => ({ name, at: places.machines[node] ?? places.users })),
  ];
  return all.flatMap((one, place) =>
    all.slice(place + 1).map((other) => ({
      ends: [one.name, other.name] as Ends,
      from: one.at,
      to: other.at,
    })),
  );
}

/** Cuts these cables: where nothing else joins two parts it is a partition, as people call it. */
function cut(bench: Bench, crossed: Ends[]): Act["fields"][] {
  const isCrossed = (a: string, b: string) =>
    crossed.some((ends) => ends.includes(a) && ends.includes(b));
  const left = new Set([USERS, ...bench.nodes]);
  const groups: string[][] = [];
  for (const first of left) {
    const group = [first];
    left.delete(first);
    for (const name of group) {
      for (const other of left) {
        if (!isCrossed(name, other)) {
          left.delete(other);
          group.push(other);
        }
      }
    }
    groups.push(group);
  }
  const between = groups.flatMap((group, place) =>
    groups.slice(place + 1).map((other) => group.length * other.length),
  );
  const isWhole = between.reduce((sum, count) => sum + count, 0) === crossed.length;
  return groups.length > 1 && isWhole
    ? [{ do: "partition", groups }]
    : crossed.map((link) => ({ do: "cut", link }));
}

/** A click cuts a cable, or mends it. */
function Cables({
  bench,
  moment,
  places,
  act,
}: Pick<Props, "bench" | "moment" | "act"> & { places: Layout }) {
  const words = useWords();
  const node = (name: string) => bench.nodes.indexOf(name);
  const drawn = cables(bench, places).map((cable) => {
    const a: End = cable.ends[0] === USERS ? USERS : node(cable.ends[0]);
    const b = node(cable.ends[1]);
    return { ...cable, a, b, isDown: isCut(moment, a, b), faults: onLink(moment, a, b) };
  });
  return (
    <>
      {drawn.map(({ ends, from, to, a, b, isDown, faults }) => {
        const works = !isDown && faults.length === 0;
        const [forth, back] = [onPath(moment, a, b), onPath(moment, b, a)];
        const isOneWay = (fault: Active) => forth.includes(fault) !== back.includes(fault);
        const angle = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
        // Other cables cross the middle of those of the users.
        const along = a === USERS ? 0.35 : 0.5;
        const x = from.x + (to.x - from.x) * along;
        const y = from.y + (to.y - from.y) * along;
        const named = ends.map((end) => (end === USERS ? words.users : end)) as [string, string];
        const line = { x1: from.x, y1: from.y, x2: to.x, y2: to.y };
        return (
          // biome-ignore lint/a11y/noStaticElementInteractions: the buttons of each machine do the same by keyboard.
          <g
            key={ends.join(" ")}
            class={`cable ${isDown ? "cut" : works ? "" : "impaired"} ${ends[0] === USERS ? "of-users" : ""}`}
            onClick={() =>
              works ? act({ do: "cut", link: ends }) : act(...restore(bench, moment, a, b))
            }
          >
            <title>{works ? words.cut(...named) : words.mend(...named)}</title>
            <line {...line} />
            <line class="reach" {...line} />
            {!isDown &&
              faults.map((fault, row) => (
                <g
                  key={JSON.stringify(fault)}
                  class="mark"
                  transform={`translate(${x} ${y + row * 34})`}
                >
                  {isOneWay(fault) && (
                    <path
                      d="M-9 -8L11 0L-9 8z"
                      transform={`rotate(${forth.includes(fault) ? angle : angle + 180})`}
                    />
                  )}
                  <text y={isOneWay(fault) ? -12 : 4}>{label(fault, words)}</text>
                </g>
              ))}
            {isDown && (
              <text x={(from.x + to.x) / 2} y={(from.y + to.y) / 2 + 6}>
                ✂
              </text>
            )}
          </g>
        );
      })}
    </>
  );
}

/** What several machines share; a click lets it fail, or repairs it. */
function Components({ bench, moment, act }: Pick<Props, "bench" | "moment" | "act">) {
  const words = useWords();
  if (bench.components.length === 0) {
    return null;
  }
  return (
    <ul class="components">
      {bench.components.map(({ name, kind, nodes }) => {
        const works = (moment.signals[`component.${name}`]?.size ?? 0) > 0;
        return (
          <li key={name} class={works ? "" : "off"}>
            <button
              type="button"
              aria-pressed={!works}
              title={works ? words.fails(name) : words.works(name)}
              onClick={() => act({ do: "happen", event: `${name}.failure` })}
            >
              <Icon name={kind === "power" ? "bolt" : kind} /> {words.component[kind](name)}:{" "}
              {works ? words.on : words.off}
            </button>
            <span class="soft">{nodes.map((node) => bench.nodes[node]).join(", ")}</span>
          </li>
        );
      })}
    </ul>
  );
}
