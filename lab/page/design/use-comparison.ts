// A comparison as it arrives: a rough table, and then the answer. A new design cancels the old work.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Problem } from "../answers";
import { cancellable, problemOf } from "../engine";
import { useWords } from "../words";
import { fileName } from "./editor";
import { IDLE_MS } from "./estimates";
import { PRICES } from "./sliders";
import type { Compared, Source, Summary } from "./types";

/** A slider that is being dragged passes a stop in less time. */
const DRAG_MS = 100;

/** Each kind of comparison has a worker of its own, so that neither waits for the other. */
const ask = { pins: cancellable(), sizes: cancellable() };

export type Decided = {
  /** The share of the pending work that is done. */
  done?: number | undefined;
} & (
  | { stage: "none" }
  | { stage: "failed"; problem: Problem }
  | { stage: "rough"; summary: Summary }
  /** `repriced`: the figures hold, but the answer is that of another price. */
  | { stage: "refined" | "repriced"; compared: Compared }
);

export interface Sizing {
  /** The setting that resizes the chosen group. */
  path: string;
  /** See `Drawing`. */
  unpriced: string;
}

/** `isStale` says that it is about earlier designs. Without `sizing`, it takes two of them. */
export function useComparison(sources: Source[], sizing?: Sizing): Decided & { isStale: boolean } {
  const language = useWords().code;
  const designs = sources.map(({ name, text }) => ({
    subject: { name, text },
    file: fileName({ name, text }),
  }));
  const key = JSON.stringify([language, designs, sizing]);
  const figures = sizing ? JSON.stringify([language, sources[0]?.name, sizing]) : key;
  const [last, setLast] = useState<Decided & { key: string; figures: string }>();
  const [progress, setProgress] = useState<{ key: string; done: number }>();
  const queue = useRef(Promise.resolve());

  useLayoutEffect(() => {
    if (designs.length < (sizing ? 1 : 2)) {
      return;
    }
    const controller = new AbortController();
    const { signal } = controller;
    const send = ask[sizing ? "sizes" : "pins"];
    const question = {
      ask: "compare",
      language,
      designs,
      ...(sizing && { sizes: sizing.path }),
    } as const;
    const show = (decided: Decided) => signal.aborted || setLast({ ...decided, key, figures });
    const pause = async (ms: number) => {
      await new Promise((resolve) => setTimeout(resolve, ms));
      signal.throwIfAborted();
    };
    const compare = async () => {
      if (last?.figures !== figures || last.stage === "failed") {
        await pause(DRAG_MS);
        const rough = { ...question, rough: true };
        const { summary } = await send<{ summary: Summary | null }>(rough, signal);
        show(summary ? { stage: "rough", summary } : { stage: "none" });
      }
      await pause(IDLE_MS);
      const whole = { ...question, report: true, prices: sizing ? PRICES : [] };
      const compared = await send<Compared>(whole, signal, (done) => setProgress({ key, done }));
      show({ stage: "refined", compared });
    };
    queue.current = queue.current
      .then(() => (signal.aborted ? undefined : compare()))
      .catch((error) => void show({ stage: "failed", problem: problemOf(error) }));
    return () => controller.abort();
  }, [key]);

  const done = progress?.key === key ? progress.done : undefined;
  const isStale = last !== undefined && last.figures !== figures;
  if (!last || (last.stage === "failed" && last.key !== key)) {
    return { stage: "none", isStale: false, done };
  }
  if (last.stage === "refined" && last.key !== key && !isStale) {
    return { stage: "repriced", compared: last.compared, isStale, done };
  }
  return { ...last, isStale, done };
}
