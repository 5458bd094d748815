// The faults that a step of the course plays.

import type { Permit } from "../board/permit";
import type { Act } from "../situation";
import type { Simulation } from "../stage/simulation";
import type { Fault, Step } from "./answers";

export function actsOf(faults: Fault[]): Act[] {
  return faults.map(({ at, ...fields }) => ({ at: at * 1000, fields }) as Act);
}

/** The same faults in the same order, at whatever times. */
export function areSame(left: Omit<Act, "at">[], right: Omit<Act, "at">[]): boolean {
  const text = (acts: Omit<Act, "at">[]) =>
    JSON.stringify(acts.map(({ fields }) => Object.entries(fields).sort()));
  return text(left) === text(right);
}

/**
 * A board for a page without an engine: it accepts only the next fault of a task, and plays it at the
 * time of the script.
 */
export function scripted(
  { cluster, faults = [], task }: Step,
  simulation: Simulation,
): { permit: Permit; simulation: Simulation } {
  const all = actsOf(faults);
  const done = simulation.situation?.acts.length ?? 0;
  const permit: Permit = (...steps) =>
    task !== undefined &&
    areSame(
      steps.map((fields) => ({ fields })),
      all.slice(done, done + steps.length),
    );
  const act: Simulation["act"] = (...steps) => {
    const acts = all.slice(0, done + steps.length);
    simulation.show({ ...cluster, acts }, { now: (acts.at(-1)?.at ?? 0) / 1000, runs: false });
  };
  return { permit, simulation: { ...simulation, act } };
}
