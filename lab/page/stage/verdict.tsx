// The state of a service, its reason, and the downtime and data loss so far.

import type { Harm, Sample, State, Topology, Wait } from "../answers";
import { harmAt, has, type Moment } from "../story";
import { duration, useTexts, useWords } from "../words";
import { isDropping, isOverloaded } from "./load";
import { downtime, type Outage, serviceLabel, timeIn } from "./outages";
import { TEXTS } from "./words";

/** Symbols, so that states differ by more than colour. */
const SIGNS: Record<State, string> = { up: "✓", degraded: "◐", read_only: "◑", down: "✕" };

/** The running nodes that a gray failure affects. A link counts only while both ends run. */
function impairedNodes(moment: Moment): number[] {
  const isOn = (node: number) => has(moment, "node.up", node);
  const ends = moment.gray.flatMap(({ on, peer }) =>
    on.map((node) => (typeof peer === "number" ? [node, peer] : [node])),
  );
  return [...new Set(ends.filter((nodes) => nodes.every(isOn)).flat())];
}

interface Props {
  topology: Topology;
  moment: Moment;
  /** The running timer that the service waits for. */
  wait: Wait | undefined;
  now: number;
  isAtRest: boolean;
  /** A fault repeats for ever. */
  goesOn: boolean;
  service: string;
  outages: Outage[];
  /** Of each service that has a demand. */
  samples: Record<string, Sample | undefined>;
  choose(service: string): void;
}

export function Verdict({
  topology,
  moment,
  wait,
  now,
  isAtRest,
  goesOn,
  service,
  outages,
  samples,
  choose,
}: Props) {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const seen = moment.services[service];
  if (!seen) {
    return null;
  }
  const { why } = seen;
  const nodes = why?.nodes.map((node) => topology.nodes[node]) ?? [];
  const needs = topology.services.find((entry) => entry.name === service)?.needs;
  const harm = harmAt(moment, now);
  /** What is wrong with a service that answers. */
  const alarm = (name: string): string | undefined => {
    const sample = samples[name];
    if (moment.services[name]?.state !== "up") {
      return undefined;
    }
    if (harm.split_brain) {
      return texts.answering;
    }
    return isOverloaded(sample)
      ? texts.overloaded
      : isDropping(sample)
        ? texts.dropping
        : undefined;
  };
  const affected = Object.entries(moment.services).filter(
    ([name, { state }]) => state !== "up" || alarm(name),
  ).length;
  const summary = (name: string) => {
    const [state, wrong] = [moment.services[name]?.state ?? "up", alarm(name)];
    return `${wrong ? "⚠" : SIGNS[state]} ${words.is(serviceLabel(topology, name), wrong ?? words.states[state])}`;
  };
  const sample = samples[service];
  const outlook = (): string => {
    if (seen.state !== "up") {
      const atRest = goesOn ? words.goes_on : words.at_rest;
      return wait
        ? words.waits_for(wait.says, duration(wait.until_s - now, words))
        : isAtRest
          ? atRest
          : "";
    }
    const down = downtime(outages);
    const recovered = texts.recovered(duration(down, words));
    const impaired = impairedNodes(moment);
    if (impaired.length > 0) {
      const serving = moment.serving[service];
      const hasMoved = down > 0 && serving && !impaired.some((node) => serving.includes(node));
      const names = impaired.map((node) => topology.nodes[node]).join(", ");
      return hasMoved ? `${recovered} ${texts.still_gray(names)}` : words.gray.may_hurt;
    }
    if (alarm(service)) {
      return "";
    }
    return down > 0 ? recovered : words.all_well;
  };
  return (
    <section class={`verdict ${alarm(service) ? "degraded" : seen.state}`}>
      <div class="said">
        <div role="status">
          <p class="state" title={needs && words.needs(needs)}>
            {summary(service)}
          </p>
          {harm.split_brain && <p class="bad">{texts.split_brain}</p>}
          {sample && isOverloaded(sample) && (
            <p class="bad">{texts.too_busy(`${Math.round(100 * sample.utilisation)}%`)}</p>
          )}
          {why && (why.is_rule || !wait) && (
            <p class="why">
              {why.says}
              {nodes.length > 0 && <span class="soft"> ({nodes.join(", ")})</span>}
            </p>
          )}
          {why && !why.is_rule && wait && <p class="why">{words.reacts}</p>}
        </div>
        <p class="soft">{outlook()}</p>
      </div>
      <div class="totals">
        <Counters outages={outages} harm={harm} />
        {topology.services.length > 1 && (
          <p class="services">
            <select
              aria-label={texts.service}
              value={service}
              onChange={(event) => choose(event.currentTarget.value)}
            >
              {topology.services.map(({ name }) => (
                <option key={name} value={name}>
                  {summary(name)}
                </option>
              ))}
            </select>
            <span class={affected > 0 ? "bad" : "soft"}>
              {texts.affected(affected, topology.services.length)}
            </span>
          </p>
        )}
      </div>
    </section>
  );
}

function Counters({ outages, harm }: { outages: Outage[]; harm: Harm }) {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const [down, readOnly, degraded] = [
    downtime(outages),
    timeIn(outages, "read_only"),
    timeIn(outages, "degraded"),
  ];
  const lost = (): [string, string] => {
    if (harm.lost_s) {
      return ["bad", texts.worth(duration(harm.lost_s, words))];
    }
    if (harm.losses === null) {
      return ["soft", texts.not_modelled];
    }
    return harm.losses > 0 ? ["bad", texts.some] : ["", texts.none];
  };
  const [tone, amount] = lost();
  return (
    <dl class="counters">
      <div class="downtime">
        <dt>{texts.downtime}</dt>
        <dd class={down > 0 ? "bad" : ""}>{duration(down, words)}</dd>
        {readOnly > 0 && <dd>{texts.of_it_read_only(duration(readOnly, words))}</dd>}
        {degraded > 0 && <dd>{texts.degraded_for(duration(degraded, words))}</dd>}
      </div>
      <div class="lost">
        <dt>{texts.lost}</dt>
        <dd class={tone}>{amount}</dd>
      </div>
    </dl>
  );
}
