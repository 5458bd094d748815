// The playback clock: play, pause, seek and step.

import { useCallback, useLayoutEffect, useRef, useState } from "preact/hooks";
import { type Moment, momentIndexAt, type Story } from "../story";

/** A multiple of real time, or `auto`, which shows each change just long enough to read it. */
export type Pace = "auto" | "1" | "10" | "60";
export const PACES: Pace[] = ["auto", "1", "10", "60"];

/** Real seconds for which `auto` shows a fault or service change, and any other change. */
const READING = { service: 1.3, other: 0.45 };

export interface Clock {
  now: number;
  isPlaying: boolean;
  pace: Pace;
  go(now: number): void;
  /** With `until`, it pauses at that second. */
  play(isPlaying: boolean, until?: number): void;
  /** Pauses at the previous or the next change. */
  step(direction: -1 | 1): void;
  setPace(pace: Pace): void;
}

/** Simulated seconds per real second. */
function speed(moments: readonly Moment[], now: number, pace: Pace): number {
  if (pace !== "auto") {
    return Number(pace);
  }
  const place = momentIndexAt(moments, now);
  const [here, next] = [moments[place], moments[place + 1]];
  if (!here || !next) {
    return 1;
  }
  const isOfService = here.changed.length > 0 || here.faults.length > 0;
  return (next.t - here.t) / (isOfService ? READING.service : READING.other);
}

export function useClock(story: Story | undefined): Clock {
  const [now, go] = useState(0);
  const [{ isPlaying, until }, setRun] = useState({ isPlaying: false, until: 0 });
  const play = useCallback(
    (isPlaying: boolean, until: number = Number.POSITIVE_INFINITY) => setRun({ isPlaying, until }),
    [],
  );
  const [pace, setPace] = useState<Pace>("auto");
  const latest = useRef(now);
  latest.current = now;

  useLayoutEffect(() => {
    if (!isPlaying || !story) {
      return;
    }
    const { moments } = story;
    const end = Math.min(until, moments.at(-1)?.t ?? 0);
    let before = performance.now();
    let request = requestAnimationFrame(function frame(time) {
      const passed = Math.max(0, time - before) / 1000;
      before = time;
      const advanced = latest.current + passed * speed(moments, latest.current, pace);
      // The speed that skips idle time would also skip a short outage after it.
      const change = moments[momentIndexAt(moments, latest.current) + 1]?.t ?? end;
      const next = pace === "auto" ? Math.min(advanced, change) : advanced;
      go(Math.min(next, end));
      if (next < end) {
        request = requestAnimationFrame(frame);
      } else {
        play(false);
      }
    });
    return () => cancelAnimationFrame(request);
  }, [isPlaying, until, play, story, pace]);

  const step = (direction: -1 | 1) => {
    const moments = story?.moments ?? [];
    const target =
      direction < 0 ? moments.findLast(({ t }) => t < now) : moments.find(({ t }) => t > now);
    play(false);
    go(target?.t ?? now);
  };

  return { now, isPlaying, pace, go, play, step, setPace };
}
