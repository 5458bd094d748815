// Estimates of the current and the pinned designs: a quick one at once, then the refined one.

import { useLayoutEffect, useState } from "preact/hooks";
import type { Problem } from "../answers";
import { ask, askCancellable, problemOf } from "../engine";
import { useWords } from "../words";
import type { Estimated, Source } from "./types";

/** Refinement starts once the design has been left alone for this long. */
const IDLE_MS = 400;
const MAX_CACHED = 100;

export interface Outcome {
  estimate?: Estimated | undefined;
  problem?: Problem;
}

const cache = new Map<string, Outcome>();
/** One request of each stage at a time, so that those for outdated texts are never sent. */
const queues = { first: Promise.resolve(), refined: Promise.resolve() };

/** Returns the outcome so far for each source. */
export function useEstimates(sources: Source[]): Outcome[] {
  const language = useWords().code;
  const [, setArrived] = useState<Outcome>();
  const keyOf = ({ name, text }: Source) => JSON.stringify([language, name, text]);
  const keys = sources.map(keyOf);

  useLayoutEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    const estimate = async ({ name, text }: Source, stage: Estimated["stage"]) => {
      const key = keyOf({ name, text });
      const known = cache.get(key);
      if (signal.aborted || known?.estimate?.stage === "refined" || (known && stage === "first")) {
        return;
      }
      const question = { ask: "estimate", language, subject: { name, text }, stage } as const;
      try {
        const answer =
          stage === "first"
            ? ask<Estimated>(question)
            : askCancellable<Estimated>(question, signal);
        cache.set(key, { estimate: await answer });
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

  return keys.map((key) => cache.get(key) ?? {});
}
