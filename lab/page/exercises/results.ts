// A student's answers, kept in the browser until they are saved for the teacher.

import { kept } from "../save";

/** The answers of one person, as `quorate exercise collect` reads them. */
export interface Results {
  schema: 1;
  student: string;
  answers: { exercise: string; variation: number; said: string; correct: boolean }[];
}

const RESULTS = "quorate-results";

export function results(): Results {
  const none: Results = { schema: 1, student: "", answers: [] };
  try {
    return { ...none, ...(JSON.parse(kept.get(RESULTS) ?? "{}") as Partial<Results>) };
  } catch {
    return none;
  }
}

/** Stores the answers for the next visit. */
export function keep(results: Results): void {
  kept.set(RESULTS, JSON.stringify(results));
}

/** Was the first answer to each exercise right? It is the one that counts. */
export function first({ answers }: Results): Map<string, boolean> {
  return new Map(answers.toReversed().map((answer) => [answer.exercise, answer.correct]));
}
