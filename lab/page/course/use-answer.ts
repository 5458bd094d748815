import { useLayoutEffect, useState } from "preact/hooks";
import type { Problem, Question } from "../answers";
import { ask, latest } from "../engine";

interface Answered<T> {
  answer?: T;
  problem?: Problem;
}

/** The answer to the current request. An earlier one stays only while the language changes. */
export function useAnswer<T>(request: Question | undefined, inBackground?: boolean): Answered<T> {
  const key = JSON.stringify({ ...request, language: "" });
  const [last, setLast] = useState<Answered<T> & { key: string }>();
  useLayoutEffect(
    () =>
      request &&
      latest(
        ask<T>(request, inBackground),
        (answer) => setLast({ key, answer }),
        (problem) => setLast({ key, problem }),
      ),
    [key, request?.language],
  );
  return last?.key === key ? last : {};
}
