// A model may run one timer of a daemon in several stages. The page counts down the daemon's.

import type { Wait } from "./answers";

const lengthOf = (wait: Wait) => wait.until_s - wait.from_s;

/** Replaces the stages of each timer by one wait, which keeps the place and the name of the last. */
export function joinStages(waits: readonly Wait[]): Wait[] {
  const stages = waits.map((wait) => [wait]);
  // A stage ends before the next one, so it comes earlier in the list.
  return waits.flatMap((wait, index) => {
    const all = stages[index] ?? [];
    if (wait.continues_in !== undefined) {
      stages[wait.continues_in]?.push(...all);
      return [];
    }
    const longest = all.reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a));
    return { ...wait, from_s: Math.min(...all.map(({ from_s }) => from_s)), says: longest.says };
  });
}
