// The path of each link between the measured cards, in pixels.

import type { End } from "../answers";
import { USERS } from "./gray";
import { nodesOf } from "./groups";
import type { Layout, Size } from "./layout";

export interface Point {
  x: number;
  y: number;
}

/** The point is its centre. */
export type Box = Point & Size;
export type Line = [Point, Point];

export interface Route {
  a: End;
  b: number;
  /** A cubic Bézier curve from `a` to `b`. */
  curve: [Point, Point, Point, Point];
  centres: Line;
  /** Where along the curve a cut or fault is marked. */
  mark: number;
}

/** Neighbours with this much room between them are joined directly. */
const MIN_DIRECT_GAP = 44;

const transpose = ({ x, y }: Point): Point => ({ x: y, y: x });

function between(a: Point, b: Point, share: number): Point {
  return { x: a.x + (b.x - a.x) * share, y: a.y + (b.y - a.y) * share };
}

function straight(a: Point, b: Point): Route["curve"] {
  return [a, between(a, b, 1 / 3), between(a, b, 2 / 3), b];
}

/** `boxes` has the users, the channel and each machine by its index. */
export function routes(layout: Layout, boxes: Record<string, Box>): Route[] {
  // Columns are rows with the axes swapped.
  const isUpright = layout.shape === "columns";
  const turn = (point: Point) => (isUpright ? transpose(point) : point);
  const boxOf = (name: string | number) => {
    const box = boxes[name];
    return box && isUpright ? { ...transpose(box), width: box.height, height: box.width } : box;
  };
  const [users, channel] = [boxOf(USERS), boxOf("channel")];
  if (!users || !channel || layout.shape === "list") {
    return [];
  }
  const cards = layout.lanes.flatMap((lane) =>
    lane.flatMap(nodesOf).flatMap((node, place) => {
      const box = boxOf(node);
      return box ? [{ ...box, node, place, facing: Math.sign(channel.y - box.y) }] : [];
    }),
  );
  type Card = (typeof cards)[number];
  // Links leave a card apart from each other, each on the side of its other end.
  const port = (card: Card, toward: Point): Point => ({
    x: card.x + 0.42 * card.width * Math.tanh((2 * (toward.x - card.x)) / channel.width),
    y: card.y + (card.facing * card.height) / 2,
  });
  const fromUsers = (card: Card): Route["curve"] => {
    if (layout.shape === "row") {
      const [from, to] = [{ x: users.x, y: users.y + users.height / 2 }, port(card, card)];
      const bend = { x: to.x, y: from.y };
      return [from, between(from, bend, 0.5), between(to, bend, 0.7), to];
    }
    const from = { x: users.x + users.width / 2, y: users.y };
    const to = { ...port(card, card), x: card.x - 0.42 * card.width };
    const bend = { x: to.x, y: channel.y };
    return [from, between(from, bend, 0.7), bend, to];
  };
  const join = (a: Card, b: Card): Route["curve"] => {
    const [from, to] = [port(a, b), port(b, a)];
    if (a.facing !== b.facing) {
      return straight(from, to);
    }
    // Before the browser has laid out both lanes, the cards of either can face the same way.
    const distance = Math.abs(b.place - a.place);
    const [left, right] = [a.x + a.width / 2, b.x - b.width / 2];
    if (distance === 1 && right - left >= MIN_DIRECT_GAP) {
      const { y } = a.height < b.height ? a : b;
      return straight({ x: left, y }, { x: right, y });
    }
    const depth = (layout.shape === "row" ? 1.3 : 0.8) * (distance / (distance + 2));
    const y = channel.y + a.facing * channel.height * (depth - 0.5);
    return [from, { ...between(from, to, 0.15), y }, { ...between(from, to, 0.85), y }, to];
  };
  const route = (a: Card | undefined, b: Card): Route => ({
    a: a?.node ?? USERS,
    b: b.node,
    curve: (a ? join(a, b) : fromUsers(b)).map(turn) as Route["curve"],
    centres: [turn(a ?? users), turn(b)],
    // Diagonals cross each other in the middle.
    mark: a && a.facing !== b.facing ? 0.38 : 0.5,
  });
  return [
    ...cards.map((card) => route(undefined, card)),
    ...cards.flatMap((a, index) => cards.slice(index + 1).map((b) => route(a, b))),
  ];
}

/** The point at `share` of the way from `a` to `b`, and the direction there in degrees. */
export function along({ curve: [p, q, r, s] }: Route, share: number): Point & { angle: number } {
  // De Casteljau's algorithm; the last segment is the tangent.
  const middle = between(q, r, share);
  const from = between(between(p, q, share), middle, share);
  const to = between(middle, between(r, s, share), share);
  const angle = Math.round((Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI);
  return { ...between(from, to, share), angle };
}

/** Whether a line separates a route's ends: it crosses the sampled curve an odd number of times. */
export function separates([a, b]: Line, route: Route): boolean {
  const points = Array.from({ length: 17 }, (_, step) => along(route, step / 16));
  const crossings = [...points, route.centres[1]].filter((d, index) => {
    const c = points[index - 1] ?? route.centres[0];
    return side(a, b, c) !== side(a, b, d) && side(c, d, a) !== side(c, d, b);
  });
  return crossings.length % 2 === 1;
}

/** On which side of the line from `a` to `b` a point is. */
function side(a: Point, b: Point, point: Point): boolean {
  return (b.x - a.x) * (point.y - a.y) - (b.y - a.y) * (point.x - a.x) > 0;
}
