// The rules of a fault challenge, as src/lab/course/faults.rs judges them.

import { USERS } from "../board/gray";
import type { Permit } from "../board/permit";
import type { Act } from "../situation";
import type { FaultRules } from "./answers";

function hasOneTarget({ nodes, link }: Act["fields"]): boolean {
  const isSingle = !Array.isArray(nodes) || nodes.length === 1;
  return isSingle && !(Array.isArray(link) && link.some((end) => end === USERS));
}

/** What may follow these actions. */
export function permitAfter(done: Act[], { limit, allowed }: FaultRules): Permit {
  return (...steps) => {
    const all = [...done.map(({ fields }) => fields), ...steps];
    const isLeft = (step: Act["fields"]) =>
      all.filter((other) => other.do === step.do).length <= (allowed[String(step.do)] ?? 0);
    return all.length <= limit && steps.every((step) => isLeft(step) && hasOneTarget(step));
  };
}
