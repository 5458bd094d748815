// Where things stand on the board, in pixels: machines in a ring below their users, or in columns by
// site; too many for cables are a plain list.

import type { Bench } from "../answers";

export interface Point {
  x: number;
  y: number;
}

export interface Box extends Point {
  width: number;
  height: number;
}

export interface Layout {
  height: number;
  users: Point;
  /** The centre of each machine. */
  machines: Point[];
  card: { width: number; height: number };
  /** The room of each site, by its name. */
  sites: (Box & { name: string })[];
  hasCables: boolean;
}

/** Machines that can be drawn with all cables between them. */
const MOST_WITH_CABLES = 12;
const NARROW = 600;
const USERS = 64;
const GAP = 18;

export function layout(bench: Bench, width: number): Layout {
  const count = bench.nodes.length;
  const isNarrow = width < NARROW;
  const card = {
    width: isNarrow ? Math.min(190, (width - 3 * GAP) / 2) : count <= 4 ? 196 : 158,
    height: count <= 4 && !isNarrow ? 118 : 100,
  };
  const users = { x: width / 2, y: 30 };
  const hasCables = count <= MOST_WITH_CABLES;
  const plain = { users, card, hasCables, sites: [] };
  const sites = bench.components.filter((one) => one.kind === "site");
  const placed = new Set(sites.flatMap((site) => site.nodes));
  const isDisjoint = placed.size === sites.reduce((sum, site) => sum + site.nodes.length, 0);
  if (hasCables && sites.length > 1 && isDisjoint) {
    const rest = [...bench.nodes.keys()].filter((node) => !placed.has(node));
    const groups = sites.map(({ name, nodes }) => ({ name, nodes }));
    return inSites([...groups, { name: "", nodes: rest }], count, width, { ...plain, card });
  }
  const columns = isNarrow ? 2 : Math.max(1, Math.floor((width - GAP) / (card.width + GAP)));
  if (!hasCables || (isNarrow && count > 1)) {
    const machines = inRows(count, columns, width, card);
    const last = machines.at(-1)?.y ?? 0;
    return { ...plain, machines, height: last + card.height / 2 + GAP };
  }
  const sizes = [
    { card, height: count <= 2 ? 300 : count <= 4 ? 420 : 560 },
    { card: { width: 128, height: 84 }, height: 640 },
  ];
  for (const { card, height } of sizes) {
    const machines = inRing(count, width, height, card);
    if (!isTight(machines, card)) {
      return { ...plain, card, machines, height };
    }
  }
  const machines = inRows(count, columns, width, card);
  return { ...plain, machines, height: (machines.at(-1)?.y ?? 0) + card.height / 2 + GAP };
}

/** Do any two cards touch? */
function isTight(places: Point[], card: Layout["card"]): boolean {
  return places.some((a, place) =>
    places
      .slice(place + 1)
      .some((b) => Math.abs(a.x - b.x) < card.width + 6 && Math.abs(a.y - b.y) < card.height + 6),
  );
}

function inRows(count: number, columns: number, width: number, card: Layout["card"]): Point[] {
  return Array.from({ length: count }, (_, place) => {
    const row = Math.floor(place / columns);
    const inRow = Math.min(columns, count - row * columns);
    const x = (width * ((place % columns) + 0.5)) / inRow;
    return { x, y: USERS + GAP + card.height / 2 + row * (card.height + 2 * GAP) };
  });
}

function inRing(count: number, width: number, height: number, card: Layout["card"]): Point[] {
  const middle = { x: width / 2, y: USERS + (height - USERS) / 2 };
  const across = count === 1 ? 0 : Math.min(width / 2 - card.width / 2 - GAP, 360);
  const down = count <= 2 ? 0 : (height - USERS - card.height) / 2 - GAP / 2;
  return Array.from({ length: count }, (_, place) => {
    // The users are above the middle, so no machine is.
    const angle = (2 * Math.PI * (place - 0.5)) / count - Math.PI / 2;
    return { x: middle.x + across * Math.cos(angle), y: middle.y + down * Math.sin(angle) };
  });
}

function inSites(
  groups: { name: string; nodes: number[] }[],
  count: number,
  width: number,
  plain: Omit<Layout, "machines" | "height">,
): Layout {
  const { card } = plain;
  const machines: Point[] = Array.from({ length: count }, () => ({ x: 0, y: 0 }));
  const used = groups.filter((group) => group.nodes.length > 0);
  const columns = Math.max(1, Math.min(used.length, Math.floor(width / (card.width + 2 * GAP))));
  const room = width / columns;
  const sites: Layout["sites"] = [];
  let top = USERS + GAP;
  let lowest = top;
  for (const [place, { name, nodes }] of used.entries()) {
    const column = place % columns;
    if (column === 0) {
      top = lowest;
    }
    const head = name ? 34 : GAP;
    for (const [row, node] of nodes.entries()) {
      const y = top + head + card.height / 2 + row * (card.height + GAP);
      machines[node] = { x: room * (column + 0.5), y };
    }
    const height = head + nodes.length * (card.height + GAP);
    if (name) {
      sites.push({ name, x: room * column + 6, y: top, width: room - 12, height });
    }
    lowest = Math.max(lowest, top + height + GAP);
  }
  return { ...plain, machines, sites, height: lowest };
}

/** Do the lines from `a` to `b` and from `c` to `d` cross? */
export function cross([a, b]: [Point, Point], [c, d]: [Point, Point]): boolean {
  return side(a, b, c) !== side(a, b, d) && side(c, d, a) !== side(c, d, b);
}

/** On which side of the line from `a` to `b` a point is. */
function side(a: Point, b: Point, point: Point): boolean {
  return (b.x - a.x) * (point.y - a.y) - (b.y - a.y) * (point.x - a.x) > 0;
}
