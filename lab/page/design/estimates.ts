// Estimates of the current and the pinned designs: a quick one at once, then the refined one.
// Their comparison is made beside them.

import { useLayoutEffect, useState } from "preact/hooks";
import type { Problem } from "../answers";
import { cancellable, problemOf } from "../engine";
import { useWords } from "../words";
import { fileName } from "./editor";
import type { Compared, Estimated, Source } from "./types";

/** Refinement starts once the design has been left alone for this long. */
const IDLE_MS = 400;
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
  compared: Promise.resolve(),
};
const ask = { first: cancellable(), refined: cancellable(), compared: cancellable() };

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

export interface Decided {
  compared?: Compared;
  problem?: Problem;
  /** The share of the pending work that is done. */
  done?: number | undefined;
}

/** Returns nothing until two or more designs have been compared. */
export function useComparison(sources: Source[], sizes?: string): Decided {
  const language = useWords().code;
  const designs = sources.map(({ name, text }) => ({
    subject: { name, text },
    file: fileName({ name, text }),
  }));
  const key = JSON.stringify([language, designs, sizes]);
  const [comparison, setComparison] = useState<Decided & { key: string }>();

  useLayoutEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    const compare = async () => {
      if (signal.aborted || designs.length < (sizes ? 1 : 2)) {
        return;
      }
      const question = {
        ask: "compare",
        language,
        designs,
        report: true,
        ...(sizes && { sizes }),
      } as const;
      const answer = ask.compared<Compared>(question, signal, (done) =>
        setComparison({ key, done }),
      );
      const decided = await answer.then(
        (compared) => ({ compared }),
        (error) => ({ problem: problemOf(error) }),
      );
      if (!signal.aborted) {
        setComparison({ key, ...decided });
      }
    };
    setTimeout(() => {
      queues.compared = queues.compared.then(compare);
    }, IDLE_MS);
    return () => controller.abort();
  }, [key]);

  return comparison?.key === key ? comparison : {};
}
