// The program on the command line, which knows everything that the page knows.

import { execFileSync } from "node:child_process";

export const PROGRAM =
  process.env.QUORATE ?? new URL("../../target/debug/quorate", import.meta.url).pathname;

/** Its answer to a question, as text. */
export function answer(question: object): string {
  const options = {
    input: JSON.stringify(question),
    encoding: "utf8",
    maxBuffer: 1 << 28,
  } as const;
  return execFileSync(PROGRAM, ["lab", "--ask", "-"], options).trim();
}
