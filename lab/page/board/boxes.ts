// The boxes of a strip. Writes are numbered by the second in which they were acknowledged, and a
// box shows the most notable thing in its seconds, so that a lag of milliseconds is seen too.

/** What a machine has of the writes of some time, the most notable first. */
const HOLDINGS = [
  // It acknowledged or still stores writes that are lost.
  "lost",
  // They are lost, and it has no others of that time.
  "gone",
  // Another machine has other writes of that time.
  "diverged",
  "lacks",
  "alone",
  "has",
] as const;
export type Holding = (typeof HOLDINGS)[number];

/** An interval of writes in which no machine's holding changes. */
export interface Stretch {
  from_s: number;
  until_s: number;
  /** In the order of `WriteLog.nodes`. */
  holdings: Holding[];
}

/** Second 1 is the first of the simulation. */
export interface Seconds {
  first: number;
  last: number;
}

/** All strips of a system have the same boxes, so that they can be compared. */
export interface Box extends Seconds {
  holdings: Holding[];
}

/** Symbols, so that these differ by more than colour. The others differ by their outline. */
export const SIGNS: Partial<Record<Holding, string>> = { lost: "✕", gone: "✕", diverged: "≠" };

/** Older runs of equal seconds are left out. */
const MOST_RUNS = 5;
/** The digits that fit in one line of the narrowest card; the outline of a box counts as one. */
const LINE_DIGITS = 21;
/** A time that rounding has moved just past a whole second does not begin the next. */
const ROUNDING_S = 1e-10;

export function secondsOf({ from_s, until_s }: { from_s: number; until_s: number }): Seconds {
  return { first: Math.floor(from_s + ROUNDING_S) + 1, last: Math.ceil(until_s - ROUNDING_S) };
}

export function labelOf({ first, last }: Seconds): string {
  return first === last ? String(first) : `${first}–${last}`;
}

function moreNotable(a: Holding, b: Holding = a): Holding {
  return HOLDINGS.indexOf(a) <= HOLDINGS.indexOf(b) ? a : b;
}

/** One box for each stretch, and one for each second that several share. */
function disjoint(stretches: Stretch[]): Box[] {
  const boxes: Box[] = [];
  for (const stretch of stretches) {
    const box = { ...secondsOf(stretch), holdings: stretch.holdings };
    const before = boxes.at(-1);
    if (before?.last === box.first) {
      const holdings = box.holdings.map((own, index) => moreNotable(own, before.holdings[index]));
      boxes.push({ first: box.first, last: box.first, holdings });
      before.last -= 1;
      box.first += 1;
    }
    if (box.first <= box.last) {
      boxes.push(box);
    }
  }
  return boxes.filter(({ first, last }) => first <= last);
}

function runsOf(boxes: Box[]): Box[] {
  const runs: Box[] = [];
  for (const box of boxes) {
    const run = runs.at(-1);
    if (run?.last === box.first - 1 && run.holdings.join() === box.holdings.join()) {
      run.last = box.last;
    } else {
      runs.push(box);
    }
  }
  return runs;
}

function widthOf(box: Box): number {
  return labelOf(box).length + 1 + Number(box.holdings.some((holding) => SIGNS[holding]));
}

/** Gives the newest seconds a box each, as long as the line has room. */
function spread(boxes: Box[]): Box[] {
  const index = boxes.findLastIndex(({ first, last }) => first < last);
  const box = boxes[index];
  if (!box) {
    return boxes;
  }
  const halves = [
    { ...box, last: box.last - 1 },
    { ...box, first: box.last },
  ];
  const wider = boxes.toSpliced(index, 1, ...halves);
  return wider.reduce((sum, one) => sum + widthOf(one), 0) > LINE_DIGITS ? boxes : spread(wider);
}

export function boxesOf(stretches: Stretch[]): Box[] {
  return spread(runsOf(disjoint(stretches)).slice(-MOST_RUNS));
}
