// What users notice, in large letters, and the rule that makes it so.

import type { Bench, State, Wait } from "../answers";
import type { Moment } from "../story";
import { duration, useWords } from "../words";

/** From the best to the worst. */
const ORDER: State[] = ["up", "degraded", "read_only", "down"];

/** The service that is worst off; of equals the first. */
export function worst(moment: Moment): string | undefined {
  const services = Object.entries(moment.services);
  const rank = ([, seen]: (typeof services)[number]) => ORDER.indexOf(seen.state);
  return services.toSorted((a, b) => rank(b) - rank(a))[0]?.[0];
}

/** A sign beside the word, for whoever does not see the colour. */
const SIGNS: Record<State, string> = { up: "✓", degraded: "◐", read_only: "◑", down: "✕" };

interface Props {
  bench: Bench;
  moment: Moment;
  /** What runs now. */
  waits: readonly Wait[];
  now: number;
  isAtRest: boolean;
  /** Does something repeat for ever? */
  goesOn: boolean;
  service: string;
  choose(service: string): void;
}

export function Verdict({ bench, moment, waits, now, isAtRest, goesOn, service, choose }: Props) {
  const words = useWords();
  const seen = moment.services[service];
  if (!seen) {
    return null;
  }
  const why = seen.why;
  const nodes = why?.nodes.map((node) => bench.nodes[node]) ?? [];
  const wait = waits[0];
  const needs = bench.services.find((one) => one.name === service)?.needs;
  return (
    <section class={`verdict ${seen.state}`}>
      <div class="said">
        <div role="status">
          <p class="state">
            <span aria-hidden="true">{SIGNS[seen.state]}</span>{" "}
            {words.is(service, words.states[seen.state])}
          </p>
          {why && (why.is_rule || !wait) && (
            <p class="why">
              {why.says}
              {nodes.length > 0 && <span class="soft"> ({nodes.join(", ")})</span>}
            </p>
          )}
          {why && !why.is_rule && wait && <p class="why">{words.reacts}</p>}
        </div>
        {why && wait && (
          <p class="soft">{words.waits_for(wait.says, duration(wait.until_s - now, words))}</p>
        )}
        {why && !wait && isAtRest && <p class="soft">{goesOn ? words.goes_on : words.at_rest}</p>}
        {!why && (
          <p class="soft" title={needs && words.needs(needs)}>
            {moment.gray.length > 0 ? words.gray.may_hurt : words.all_well}
          </p>
        )}
      </div>
      {bench.services.length > 1 && (
        <p class="services">
          {bench.services.map(({ name }) => {
            const state = moment.services[name]?.state ?? "up";
            return (
              <button
                key={name}
                type="button"
                class={state}
                aria-pressed={name === service}
                title={words.is(name, words.states[state])}
                onClick={() => choose(name)}
              >
                {SIGNS[state]} {name}
              </button>
            );
          })}
        </p>
      )}
    </section>
  );
}
