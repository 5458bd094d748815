// The pages of a chapter, and which of them the student has finished.

import { useState } from "preact/hooks";
import { first } from "../exercises/results";
import { kept } from "../save";
import { useShell } from "../shell";
import type { Chapter, Step } from "./answers";

const KEY = "quorate-course";

export type Page = { id: string } & (
  | { kind: "goals" | "challenge" | "summary" }
  | { kind: "step"; step: Step }
  | { kind: "exercise"; name: string }
);

export function pagesOf({ name, steps, exercises }: Chapter): Page[] {
  const single = (kind: "goals" | "challenge" | "summary") => ({ kind, id: `${name}/${kind}` });
  return [
    single("goals"),
    ...steps.map((step, index): Page => ({ kind: "step", step, id: `${name}/${index + 1}` })),
    ...exercises.map((name): Page => ({ kind: "exercise", name, id: name })),
    single("challenge"),
    single("summary"),
  ];
}

/** Opens a page. Chapters count from 1, and page 0 has the goals. */
export function visit(chapter: number, page: number): void {
  location.hash = `course=${chapter}.${page}`;
}

interface Stored {
  done: unknown[];
  /** The id of the page that was open last. */
  last?: unknown;
}

function stored(): Stored {
  try {
    const { done, last } = JSON.parse(kept.get(KEY) ?? "{}") as Stored;
    return { done: Array.isArray(done) ? done : [], last };
  } catch {
    return { done: [] };
  }
}

export interface Progress {
  isDone(page: Page): boolean;
  isLast(page: Page): boolean;
  enter(page: Page): void;
  finish(page: Page): void;
  /** Also forgets the name and the answers, for the next student at this computer. */
  reset(): void;
}

export function useProgress(): Progress {
  const { results, setResults } = useShell();
  const [{ done, last }, show] = useState(stored);
  const answered = first(results);
  // Changes start from the storage, which another tab may have written.
  const update = (change: Partial<Stored>) => {
    const next = { ...stored(), ...change };
    kept.set(KEY, JSON.stringify(next));
    show(next);
  };
  return {
    isDone: (page) => (page.kind === "exercise" ? answered.has(page.name) : done.includes(page.id)),
    isLast: ({ id }) => id === last,
    enter: ({ id }) => update({ last: id }),
    finish: ({ id }) => update({ done: [...new Set([...stored().done, id])] }),
    reset: () => {
      update({ done: [], last: null });
      setResults({ ...results, student: "", answers: [] });
    },
  };
}
