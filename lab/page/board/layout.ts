// Machines stand in lanes beside a channel that holds the links, so no link runs behind a card.
// This file chooses the lanes and the font size; the browser places the cards.

import type { Topology } from "../answers";
import { enclose, type Group, groupsOf, type Item, nodesOf } from "./groups";

export interface Size {
  width: number;
  height: number;
}

/** `width` and `height` are its minimum size, in em. */
export interface Layout extends Size {
  /** A `list` has too many machines for links. */
  shape: "row" | "rows" | "columns" | "list";
  /** The groups that contain every machine. */
  groups: Group[];
  lanes: Item[][];
}

const MAX_NODES_WITH_LINKS = 12;
const NARROW_PX = 560;
/** In pixels. */
const FONT = { least: 11, compact: 12, comfortable: 13, usual: 15, most: 20 };
/** In em, as in board.css. */
const EM = {
  head: 3.6,
  daemon: 1.35,
  strip: 2.6,
  countdown: 2.5,
  gap: 0.7,
  label: 2.4,
  padding: 1.1,
  users: 6.5,
  channel: 5.5,
  /** What the channel can give up. */
  slack: 2,
  letter: 0.56,
};

export function hasLinks(topology: Topology): boolean {
  return topology.nodes.length <= MAX_NODES_WITH_LINKS;
}

export function daemonsOn(topology: Topology, node: number) {
  return [...topology.daemons.entries()].filter(([, daemon]) => daemon.nodes.includes(node));
}

/** The least width of a card, in em. */
export function cardWidth(topology: Topology, node: number): number {
  const rows = daemonsOn(topology, node).map(([, { name }]) =>
    Math.max(12, name.length * EM.letter + 5.5),
  );
  const least = topology.fences.length > 0 ? 14 : 9.5;
  return Math.min(
    18,
    Math.max(least, (topology.nodes[node]?.length ?? 0) * EM.letter + 4, ...rows),
  );
}

function sizeOf(topology: Topology, strips: number[], items: Item[]): Size {
  const sizes = items.map((item) => {
    if (typeof item === "number") {
      const fences = topology.fences.filter(({ nodes }) => nodes.includes(item));
      const rows = daemonsOn(topology, item).length + fences.length;
      const height = EM.head + rows * EM.daemon + (strips[item] ?? 0) * EM.strip;
      return { width: cardWidth(topology, item), height };
    }
    const { width, height } = sizeOf(topology, strips, item.items);
    const lines = Math.ceil(item.groups.length / nodesOf(item).length);
    return { width: width + EM.padding, height: height + lines * EM.label };
  });
  return {
    width: sizes.reduce((sum, { width }) => sum + width + EM.gap, -EM.gap),
    height: Math.max(0, ...sizes.map(({ height }) => height)),
  };
}

/** The ways to make two lanes, the most even first. */
function halves<T extends Item>(items: T[]): T[][][] {
  const longest = (lanes: T[][]) => Math.max(...lanes.map((lane) => lane.flatMap(nodesOf).length));
  return items
    .slice(1)
    .map((_, index) => [items.slice(0, -index - 1), items.slice(-index - 1)])
    .sort((a, b) => longest(a) - longest(b));
}

function fittingFontSize(layout: Size, room: Size): number {
  return Math.min(room.width / layout.width, room.height / layout.height);
}

/**
 * Prefers lanes that keep each group whole; splits groups only if the font would be too small.
 * `strips` has the number of strips of writes on each machine.
 */
export function layout(topology: Topology, strips: number[], room: Size): Layout {
  const count = topology.nodes.length;
  const allGroups = groupsOf(topology);
  const { groups, items } = enclose([...topology.nodes.keys()], allGroups);
  const arrange = (shape: Layout["shape"], lanes: Item[][]): Layout => {
    const sizes = lanes.map((lane) => sizeOf(topology, strips, lane));
    const beside = (shape === "rows" ? EM.users : 0) + (groups.length > 0 ? EM.padding : 0);
    const above = (shape === "row" ? 2.2 : 0) + (groups.length > 0 ? EM.label : 0);
    const width = Math.max(...sizes.map(({ width }) => width)) + beside;
    // A countdown can appear in any lane, and must not push a card out of the frame.
    const height = sizes.reduce(
      (sum, { height }) => sum + height + EM.countdown,
      above + EM.channel,
    );
    return { shape, groups, lanes, width, height };
  };
  if (!hasLinks(topology)) {
    return arrange("list", [items]);
  }
  const row = arrange("row", [items]);
  const splitsBetweenGroups = halves(items);
  const columns = splitsBetweenGroups[0] ? arrange("columns", splitsBetweenGroups[0]) : row;
  if (room.width < NARROW_PX) {
    return columns;
  }
  const inner = allGroups.filter((group) => !groups.includes(group));
  const splitsThroughGroups = halves(items.flatMap(nodesOf)).map((lanes) =>
    lanes
      .map((nodes) => enclose(nodes, inner))
      .map((enclosure) => (enclosure.groups[0] ? [enclosure] : enclosure.items)),
  );
  const inRows = (ways: Item[][][]) => ways.map((lanes) => arrange("rows", lanes));
  const best = (options: Layout[]) =>
    options.find((option) => fittingFontSize(option, room) >= FONT.comfortable) ??
    options
      .sort((a, b) => fittingFontSize(b, room) - fittingFontSize(a, room))
      .find((option) => fittingFontSize(option, room) >= FONT.least);
  const preferred = count > 2 ? [...inRows(splitsBetweenGroups), row] : [row];
  return (
    best(preferred) ??
    best(inRows(splitsThroughGroups)) ??
    preferred.find((option) => option.width * FONT.least <= room.width) ??
    columns
  );
}

/** Whether the cards are too tall for the room even at the least size, and without a countdown. */
export function isCrowded({ shape, lanes, height }: Layout, room: Size): boolean {
  const needed = height - lanes.length * EM.countdown - EM.slack;
  return (shape === "row" || shape === "rows") && needed * FONT.least > room.height;
}

/** In pixels. What does not fit at the least size scrolls. */
export function fontSize(layout: Layout, room: Size): number {
  if (layout.shape === "list" || layout.shape === "columns") {
    return room.width < NARROW_PX ? FONT.compact : FONT.comfortable;
  }
  const most = Math.min(FONT.most, Math.max(FONT.usual, room.width / 68));
  return Math.max(FONT.least, Math.floor(2 * Math.min(most, fittingFontSize(layout, room))) / 2);
}
