// The course as the engine returns it (src/lab/course/). docs/contributing/front-ends.md#changing-a-chapter explains the fields.

import type { Subject } from "../answers";
import type { Act } from "../situation";

export type CourseQuestion =
  { ask: "course" } | ({ ask: "challenge"; chapter: string; preview?: boolean } & Attempt);

export type Attempt = { faults: Fault[] } | { choices: number[] };

/** A step of a fault script, with `at` in seconds. */
export interface Fault {
  at: number;
  [field: string]: Act["fields"][string] | number;
}

export interface Cluster {
  subject: Subject;
}

export interface Term {
  term: string;
  means: string;
}

export interface Step {
  title: string;
  text: string;
  terms?: Term[];
  cluster: Cluster;
  faults?: Fault[];
  from?: number;
  until?: number;
  task?: string;
  question?: string;
  /** Without them, the question is whether the service is up. */
  options?: string[];
  answer?: number;
  result?: string;
  expect: { up?: boolean };
  majorities?: [total: number, needed: number][];
  estimates: { label: string; cluster: Cluster }[];
}

/** The most actions in all, and of each kind by `do`. */
export interface FaultRules {
  limit: number;
  allowed: Record<string, number>;
}

export interface Budget {
  limit: number;
  choices: { label: string; options: { value: number; price: number }[] }[];
}

/** A recorded attempt at a challenge, with each fault in words. */
export interface Offer {
  faults: Fault[];
  says: string[];
}

export interface Chapter {
  name: string;
  title: string;
  goals: string[];
  summary: string[];
  exercises: string[];
  further: string[];
  steps: Step[];
  challenge: {
    title: string;
    task: string;
    hint: string;
    cluster: Cluster;
    rules: { faults: FaultRules } | { budget: Budget };
    /** Only in a page without an engine. */
    attempts?: Offer[];
  };
}

export interface Preview extends Cluster {
  cost: number;
}

export interface Judgement {
  verdict: "met" | "missed" | "undecided" | "refused";
  says: string[];
  solution?: string;
}
