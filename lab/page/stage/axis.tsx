// A linear time axis with the faults and outages so far. It hides the future, which students predict.

import type { Moment } from "../story";
import { clock as clockTime, duration, useWords } from "../words";
import type { Outage } from "./outages";
import type { Clock } from "./play";

/** Distances between ticks, in seconds. */
const TICKS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21_600];
const MAX_TICKS = 7;
const DAY = 86_400;
/** The share of the axis that an outage's label needs on a narrow screen. */
const LABEL_WIDTH = 0.16;

/** The longest outages whose labels do not overlap, each with its label's position. */
function labels(outages: Outage[], end: number): { at: number; seconds: number }[] {
  const all = outages.map(({ from, until }) => ({
    at: Math.min(from, end * (1 - LABEL_WIDTH / 2)),
    seconds: until - from,
  }));
  const kept: typeof all = [];
  for (const label of all.sort((a, b) => b.seconds - a.seconds)) {
    if (kept.every(({ at }) => Math.abs(at - label.at) > LABEL_WIDTH * end)) {
      kept.push(label);
    }
  }
  return kept;
}

interface Props {
  moments: readonly Moment[];
  outages: Outage[];
  /** Periods that are not green although the service may answer. */
  alarms: [number, number][];
  clock: Clock;
}

export function Axis({ moments, outages, alarms, clock }: Props) {
  const words = useWords();
  const end = moments.at(-1)?.t || 1;
  const share = (seconds: number) => `${100 * Math.min(1, seconds / end)}%`;
  const step =
    TICKS.find((step) => end / step < MAX_TICKS) ?? Math.ceil(end / MAX_TICKS / DAY) * DAY;
  const ticks = Array.from({ length: Math.floor(end / step) + 1 }, (_, index) => index * step);
  const { s, min, h, d } = words.durations;
  const [size, unit] =
    step < 60 ? [1, s] : step < 3600 ? [60, min] : step < DAY ? [3600, h] : [DAY, d];
  return (
    <div class="time-axis">
      <div aria-hidden="true">
        <i class="elapsed" style={{ width: share(clock.now) }} />
        {alarms.map(([from, until], index) => (
          <i key={index} class="alarm" style={{ left: share(from), width: share(until - from) }} />
        ))}
        {outages.map(({ from, until, state }) => (
          <i
            key={from}
            class={`outage ${state}`}
            style={{ left: share(from), width: share(until - from) }}
          />
        ))}
        {labels(outages, end).map(({ at, seconds }) => (
          <b key={at} style={{ left: share(at) }}>
            {duration(seconds, words)}
          </b>
        ))}
        {moments
          .filter(({ t, faults }) => faults.length > 0 && t <= clock.now)
          .map(({ t }) => (
            <i key={t} class="fault" style={{ left: share(t) }} />
          ))}
        {ticks.map((at) => (
          <span key={at} class="tick" style={{ left: share(at) }}>
            {at / size} {unit}
          </span>
        ))}
        <i class="cursor" style={{ left: share(clock.now) }} />
      </div>
      <input
        type="range"
        aria-label={words.time}
        aria-valuetext={clockTime(clock.now)}
        min={0}
        max={end}
        step="any"
        value={clock.now}
        onInput={(event) => {
          clock.play(false);
          clock.go(Number(event.currentTarget.value));
        }}
      />
    </div>
  );
}
