// Estimates of the current and the pinned designs: a quick one at once, then the refined one.

import { useLayoutEffect, useState } from "preact/hooks";
import type { Problem } from "../answers";
import { cancellable, problemOf } from "../engine";
import { useWords } from "../words";
import type { Estimated, Source } from "./types";

/** Refinement starts once the design has been left alone for this long. */
export const IDLE_MS = 400;
const MAX_CACHED = 100;

export interface Outcome {
  estimate?: Estimated | undefined;
  problem?: Problem;
  /** The share of the pending work that is done. */
  done?: number | undefined;
}

const cache = new Map<string, Outcome>();
/** One request of each kind at a time, so that those for outdated texts are never sent. */
const queues = {
  first: Promise.resolve(),
  refined: Promise.resolve(),
};
const ask = { first: cancellable(), refined: cancellable() };

/** Returns the outcome so far for each source. */
export function useEstimates(sources: Source[]): Outcome[] {
  const language = useWords().code;
  const [, setArrived] = useState<Outcome>();
  const [progress, setProgress] = useState<{ key: string; done: number }>();
  const keyOf = ({ name, text }: Source) => JSON.stringify([language, name, text]);
  const keys = sources.map(keyOf);

  useLayoutEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    const estimate = async ({ name, text }: Source, stage: Estimated["stage"]) => {
      const key = keyOf({ name, text });
      const cached = cache.get(key);
      if (
        signal.aborted ||
        cached?.estimate?.stage === "refined" ||
        (cached && stage === "first")
      ) {
        return;
      }
      const question = { ask: "estimate", language, subject: { name, text }, stage } as const;
      const report = stage === "refined" ? (done: number) => setProgress({ key, done }) : undefined;
      try {
        cache.set(key, { estimate: await ask[stage]<Estimated>(question, signal, report) });
      } catch (error) {
        if (!signal.aborted) {
          cache.set(key, { problem: problemOf(error) });
        }
      }
      setArrived(cache.get(key));
    };
    const request = (stage: Estimated["stage"]) => {
      for (const source of sources) {
        queues[stage] = queues[stage].then(() => estimate(source, stage));
      }
    };
    for (const key of cache.keys()) {
      if (cache.size > MAX_CACHED && !keys.includes(key)) {
        cache.delete(key);
      }
    }
    request("first");
    queues.first.then(() => setTimeout(() => request("refined"), IDLE_MS));
    return () => controller.abort();
  }, [[...new Set(keys)].join()]);

  return keys.map((key) => ({
    ...cache.get(key),
    done: progress?.key === key ? progress.done : undefined,
  }));
}
