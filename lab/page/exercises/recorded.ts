// Answers the requests of a packed page that has no engine, from what `quorate exercise pack`
// computed in advance (src/lab/packed.rs).

import type { Menu, Played, Problem, Question, Subject, Topology } from "../answers";
import type { Fault } from "../course/answers";
import { actsOf } from "../course/script";
import { inflated, script } from "../situation";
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

/** A request of the course with its response. A playback has its faults as a list. */
interface Exchange {
  question: { ask: string; subject?: Subject; faults?: Fault[] };
  answer: object;
}

/** Everything in one language. */
interface Recording {
  /** By the name of the file. */
  exercises: Record<string, Variation[]>;
  /** Only with the course. */
  responses?: Exchange[];
}

const ELEMENT = document.getElementById("quorate-recorded");

export const IS_RECORDED = ELEMENT !== null;
export const HAS_COURSE = ELEMENT?.hasAttribute("data-course") ?? false;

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

/** The fields that select a response. */
const SELECTING = ["ask", "subject", "faults", "chapter", "choices", "preview"];

/** The same text for equal requests, in whatever order they have their fields. */
function keyOf(question: object): string {
  const selecting = Object.entries(question).filter(([field]) => SELECTING.includes(field));
  return JSON.stringify(Object.fromEntries(selecting), (_, value) =>
    value?.constructor === Object ? Object.fromEntries(Object.entries(value).sort()) : value,
  );
}

function byKey(exchanges: Exchange[]): Map<string, object> {
  return new Map(
    exchanges.map(({ question, answer }) => {
      const { ask, faults = [] } = question;
      const sent = ask === "play" ? { faults: script({ acts: actsOf(faults) }) } : {};
      return [keyOf({ ...question, ...sent }), answer];
    }),
  );
}

/** Inflates the results, and returns the function that answers from them. */
export async function recorded(): Promise<(question: Question) => object | { error: Problem }> {
  const all: Record<Code, Recording> = JSON.parse(await inflated(ELEMENT?.textContent ?? ""));
  const course = { en: byKey(all.en.responses ?? []), ko: byKey(all.ko.responses ?? []) };
  return (question) => {
    const code = (question.language in LANGUAGES ? question.language : "en") as Code;
    const found = course[code].get(keyOf(question)) ?? find(question, all[code].exercises);
    return found ?? { error: { message: TEXTS[code].not_packed } };
  };
}
