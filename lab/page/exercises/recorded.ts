// Answers the requests of a packed page that has no engine, from what `quorate exercise pack`
// computed in advance (src/lab/packed.rs).

import type { Menu, Played, Problem, Question, Subject, Topology } from "../answers";
import { type Code, LANGUAGES } from "../words";
import type { Asked, Graded, Judged } from "./answers";
import { TEXTS } from "./words";

interface Variation {
  asked: Asked;
  bench: Topology;
  /** By the choice; for a number or a set of nodes, one verdict under "". */
  graded: Record<string, Graded>;
  accepted: { ranges: [number, number | null][]; sets: string[][] };
  /** By the fault script. */
  plays: Record<string, Played>;
}

/** By language, then by the name of the file. */
const RECORDED: Record<string, Record<string, Variation[]>> | null = JSON.parse(
  document.getElementById("quorate-recorded")?.textContent ?? "null",
);

export const IS_RECORDED = RECORDED !== null;

const MENU: Menu = {
  templates: [],
  designs: [],
  profiles: [],
  default_profile: "",
  exercises: [],
  chapters: [],
};

/** As `variation_of` in src/lab/results.rs, with which the teacher's program checks it. */
function variationOf(student: string, count: number): number {
  const bytes = new TextEncoder().encode(student.trim());
  const sum = bytes.reduce((sum, byte) => BigInt.asUintN(64, sum * 31n + BigInt(byte)), 7n);
  return bytes.length === 0 ? 1 : 1 + Number(sum % BigInt(count));
}

/** Only forms that the teacher's program reads in the same way; `1,050` has two readings. */
function numberIn(said: string, what: Asked["ask"]["what"]): number | undefined {
  const form = what === "number" ? /^\d+$/ : /^\d+(\.\d+|,\d\d?)?$/;
  if (what === "nines" && /^\d\d?(\.\d+)?\s*%$/.test(said)) {
    return -Math.log10(1 - Number.parseFloat(said) / 100);
  }
  return form.test(said) ? Number(said.replace(",", ".")) : undefined;
}

function judge({ asked, graded, accepted }: Variation, said: string): Judged {
  const verdict = graded[""];
  if (!verdict) {
    return graded[said] ?? { correct: null };
  }
  if (asked.ask.what === "nodes") {
    const names = said === asked.choices.at(-1)?.said ? [] : said.split(", ");
    const matches = (set: string[]) => set.toSorted().join() === names.toSorted().join();
    return { ...verdict, correct: accepted.sets.some(matches) };
  }
  const number = numberIn(said, asked.ask.what);
  if (number === undefined) {
    return { correct: null };
  }
  const correct = accepted.ranges.some(
    ([low, high]) => low <= number && number <= (high ?? number),
  );
  return { ...verdict, correct };
}

function find(question: Question, files: Record<string, Variation[]>): object | undefined {
  const withSubject = (subject: Subject) =>
    Object.values(files)
      .flat()
      .filter(({ asked }) => JSON.stringify(asked.subject) === JSON.stringify(subject));
  switch (question.ask) {
    case "menu":
      return MENU;
    case "open":
      return withSubject(question.subject)[0]?.bench;
    case "play":
      return withSubject(question.subject)
        .flatMap(({ plays }) => plays[question.faults] ?? [])
        .sort((a, b) => b.until_s - a.until_s)[0];
    case "exercise":
    case "answer": {
      const variations = files[question.name] ?? [];
      const number =
        question.variation ?? variationOf(question.student ?? "", variations.length || 1);
      const variation = variations[(number - 1) % variations.length];
      return (
        variation && (question.ask === "answer" ? judge(variation, question.said) : variation.asked)
      );
    }
    default:
      return undefined;
  }
}

export function recorded(question: Question): object | { error: Problem } {
  const code = (question.language in LANGUAGES ? question.language : "en") as Code;
  return find(question, RECORDED?.[code] ?? {}) ?? { error: { message: TEXTS[code].not_packed } };
}
