// The responses to `exercise` and `answer` (src/lab/quiz.rs).

import type { Subject } from "../answers";

export interface Asked {
  title: string;
  situation: string;
  question: string;
  hint: string;
  ask: { what: "state" | "nodes" | "number" | "seconds" | "next" | "nines" };
  variation: number;
  variations: number;
  subject: Subject;
  service: string | null;
  /** Empty if the answer is a number. After nodes comes the choice for none of them. */
  choices: { said: string; label: string }[];
  help: string;
}

export interface Graded {
  correct: boolean;
  says: string;
  notes: string[];
  explanation: string;
  rule: string;
  /** What the board plays, until when, and the node that it powers off for a `next` question. */
  show: { faults: string; at_s: number; lost: string | null };
}

export type Judged = Graded | { correct: null };
