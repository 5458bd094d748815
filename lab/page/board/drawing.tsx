// The users, the machines in their enclosures, and the links, which a drawn line cuts.

import type { JSX } from "preact";
import { useMemo, useRef, useState } from "preact/hooks";
import type { Topology, Wait } from "../answers";
import { Icon } from "../icons";
import type { Moment } from "../story";
import { useTexts, useWords } from "../words";
import type { Do } from "./board";
import { Cable } from "./cables";
import type { Countdown } from "./countdown";
import { Enclosure } from "./enclosure";
import { nameOfEnd, USERS } from "./gray";
import { firstOf, type Item, nodesOf } from "./groups";
import { fontSize, hasLinks, isCrowded, layout } from "./layout";
import type { Ledger } from "./ledger";
import { Machine } from "./machine";
import { useBoxes, useRoom } from "./measure";
import { cut, type Part, sideOf } from "./parts";
import { type Line, type Point, routes, separates } from "./routes";
import { messagesOf, type Requests, Traffic } from "./traffic";
import { TEXTS } from "./words";

/** A shorter drag counts as a click. */
const MIN_DRAG_PX = 40;
/** The links of more machines are drawn faintly. */
const MAX_NODES_WITH_BOLD_LINKS = 5;

export interface View {
  topology: Topology;
  moment: Moment;
  waits: readonly Wait[];
  now: number;
  chosen: number | undefined;
  choose(node: number | undefined): void;
  act: Do;
  /** It can be read and scrolled, but takes no actions. */
  isLocked: boolean;
}

interface Props extends View {
  network: Part[];
  requests: Requests | undefined;
  moves: boolean;
  ledgers: Ledger[];
  countdown: Countdown | undefined;
}

export function Drawing(props: Props) {
  const { topology, moment, waits, now, chosen, choose, act, network, requests, moves } = props;
  const { ledgers, countdown } = props;
  const words = useWords();
  const texts = useTexts(TEXTS);
  const frame = useRef<HTMLDivElement>(null);
  const scene = useRef<HTMLDivElement>(null);
  const room = useRoom(frame);
  const ledgersOn = (node: number) => ledgers.filter(({ log }) => log.nodes.includes(node));
  const strips = topology.nodes.map((_, node) => ledgersOn(node).length);
  // Machines keep their places when a fault adds a line of text above or below the frame.
  const plan = useMemo(
    () => layout(topology, strips, room),
    [topology, strips.join(), room.width, innerHeight],
  );
  const boxes = useBoxes(scene, plan);
  const links = useMemo(() => routes(plan, boxes), [plan, boxes]);
  const cables = useMemo(() => {
    const used = [...messagesOf(moment, requests).values()].map(({ from, to }) =>
      [from, to].sort().join(),
    );
    return links.map((route) => (
      <Cable
        key={`${route.a} ${route.b}`}
        isIdle={!used.includes([route.a, route.b].sort().join())}
        {...{ topology, moment, route, chosen, act }}
      />
    ));
  }, [topology, moment, requests, links, chosen, act]);
  const traffic = useMemo(
    () => <Traffic moment={moment} routes={links} requests={requests} moves={moves} />,
    [moment, links, requests, moves],
  );

  const [line, setLine] = useState<Line>();
  const isLong = ([a, b]: Line) => Math.hypot(b.x - a.x, b.y - a.y) > MIN_DRAG_PX;
  const point = (event: PointerEvent): Point => {
    const box = scene.current?.getBoundingClientRect();
    return { x: event.clientX - (box?.left ?? 0), y: event.clientY - (box?.top ?? 0) };
  };
  const begin = (event: PointerEvent) => {
    if (hasLinks(topology) && event.button === 0 && !(event.target as Element).closest("button")) {
      setLine([point(event), point(event)]);
      // The target keeps the pointer, so that a click on a card or a link still reaches it.
      (event.target as Element).setPointerCapture(event.pointerId);
    }
  };
  const extend = (event: PointerEvent) => {
    if (line) {
      const next: Line = [line[0], point(event)];
      setLine(next);
      if (isLong(next)) {
        scene.current?.setPointerCapture(event.pointerId);
      }
    }
  };
  const finish = () => {
    const crossed = line && isLong(line) ? links.filter((route) => separates(line, route)) : [];
    const ends = crossed.map(({ a, b }) => [nameOfEnd(topology, a), nameOfEnd(topology, b)]);
    if (ends.length > 0) {
      act(...cut(topology, ends));
    }
    setLine(undefined);
  };

  const reached = network.filter((part) => part.users);
  const usersSide = reached.length === 1 && sideOf(network, reached[0]?.nodes[0] ?? -1);
  const users = (
    <div class="users" data-box={USERS} data-outcome={requests?.outcome}>
      <span>
        <Icon name="users" /> {words.users}
      </span>
      {usersSide && <span class="part">{usersSide}</span>}
      {requests && <b>{texts.outcomes[requests.outcome]}</b>}
    </div>
  );
  const shared = { topology, moment, act, isLocked: props.isLocked };
  const draw = (item: Item): JSX.Element =>
    typeof item === "number" ? (
      <Machine
        key={item}
        {...shared}
        node={item}
        waits={waits}
        countdown={countdown}
        ledgers={ledgersOn(item)}
        now={now}
        part={sideOf(network, item)}
        isChosen={chosen === item}
        choose={() => choose(chosen === item ? undefined : item)}
      />
    ) : (
      <Enclosure key={firstOf(item)} {...shared} groups={item.groups} count={nodesOf(item).length}>
        <div class="lane">{item.items.map(draw)}</div>
      </Enclosure>
    );

  return (
    <div class="frame" ref={frame}>
      <div
        class={`scene as-${plan.shape} ${topology.nodes.length > MAX_NODES_WITH_BOLD_LINKS ? "dense" : ""}`}
        data-crowded={isCrowded(plan, room)}
        data-locked={props.isLocked}
        ref={scene}
        style={{ fontSize: `${fontSize(plan, room)}px` }}
        onPointerDown={begin}
        onPointerMove={extend}
        onPointerUp={finish}
        onPointerCancel={() => setLine(undefined)}
      >
        {plan.shape !== "rows" && users}
        <Enclosure {...shared} groups={plan.groups} count={topology.nodes.length}>
          <div class="lanes">
            <div class="channel" data-box="channel">
              {plan.shape === "rows" && users}
            </div>
            {plan.lanes.map((lane, index) => (
              <div key={index} class={`lane ${index < plan.lanes.length - 1 ? "before" : "after"}`}>
                {lane.map(draw)}
              </div>
            ))}
          </div>
        </Enclosure>
        <svg class="cables" aria-hidden="true">
          {cables}
          {line && (
            <line class="drawn" x1={line[0].x} y1={line[0].y} x2={line[1].x} y2={line[1].y} />
          )}
        </svg>
        {traffic}
      </div>
    </div>
  );
}
