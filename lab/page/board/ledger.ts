// Which machine has which writes at one instant, read from the engine's write log.

import { useMemo } from "preact/hooks";
import type { Span, Stream, WriteChange, WriteLog } from "../answers";
import { type Box, boxesOf, type Holding, type Stretch } from "./boxes";

export interface Ledger {
  log: WriteLog;
  /** The number of shards of its system. */
  shards: number;
  /** Whether a strip must say which system it belongs to. */
  isAmongOthers: boolean;
  lost: Span[];
  stretches: Stretch[];
  boxes: Box[];
}

/** The engine counts in nanoseconds; anything shorter is a rounding error. */
const INSTANT_S = 5e-10;

/** A stream up to `now`, cut where the writes stop having reached a machine. */
function spansOf({ from_s, by, to, lost }: Stream, now: number): Span[] {
  const lags = [...new Set([0, ...to.map(({ lag_s }) => lag_s)])].sort((a, b) => b - a);
  return lags.map((lag, index) => ({
    from_s: Math.max(from_s, now - (lags[index - 1] ?? now)),
    until_s: now - lag,
    by,
    on: to.filter(({ lag_s }) => lag_s <= lag).map(({ node }) => node),
    lost,
  }));
}

function spansAt(changes: WriteChange[], now: number): Span[] {
  const spans: Span[] = [];
  const past = changes.filter(({ t_s }) => t_s <= now + INSTANT_S);
  for (const change of past) {
    spans.length = change.keep;
    spans.push(...change.spans);
  }
  const newest = past.at(-1)?.streams.flatMap((stream) => spansOf(stream, now)) ?? [];
  return [...spans, ...newest].filter(({ from_s, until_s }) => until_s - from_s > INSTANT_S);
}

/** `versions` has the writes of one interval: several spans if several machines were primary. */
function holdingOf(node: number, versions: Span[]): Holding {
  const isHere = ({ on }: Span) => on.includes(node);
  const kept = versions.filter(({ lost }) => !lost);
  if (versions.some((span) => span.lost && (isHere(span) || span.by === node))) {
    return "lost";
  }
  if (kept.length === 0) {
    return "gone";
  }
  if (kept.some(isHere) && versions.some((span) => !isHere(span) && span.on.length > 0)) {
    return "diverged";
  }
  if (!kept.every(isHere)) {
    return "lacks";
  }
  return kept.some(({ on }) => on.length === 1) ? "alone" : "has";
}

function stretchesOf(nodes: number[], spans: Span[]): Stretch[] {
  const ends = spans.flatMap(({ from_s, until_s }) => [from_s, until_s]);
  const times = [...new Set(ends)].sort((a, b) => a - b);
  return times.flatMap((from_s, index) => {
    const until_s = times[index + 1] ?? from_s;
    const versions = spans.filter((span) => span.from_s <= from_s && until_s <= span.until_s);
    return until_s - from_s > INSTANT_S && versions.length > 0
      ? { from_s, until_s, holdings: nodes.map((node) => holdingOf(node, versions)) }
      : [];
  });
}

/** The lost writes, joined where one machine acknowledged them without a break. */
function lostOf(spans: Span[]): Span[] {
  const joined: Span[] = [];
  for (const span of spans.filter(({ lost }) => lost)) {
    const before = joined.find(({ by, until_s }) => by === span.by && until_s === span.from_s);
    if (before) {
      before.until_s = span.until_s;
    } else {
      joined.push({ ...span });
    }
  }
  return joined;
}

export function useLedgers(logs: readonly WriteLog[], now: number): Ledger[] {
  return useMemo(
    () =>
      logs.map((log) => {
        const spans = spansAt(log.changes, now);
        const stretches = stretchesOf(log.nodes, spans);
        return {
          log,
          shards: logs.filter(({ part }) => part === log.part).length,
          isAmongOthers: logs.some(({ part }) => part !== log.part),
          lost: lostOf(spans),
          stretches,
          boxes: boxesOf(stretches),
        };
      }),
    [logs, now],
  );
}
