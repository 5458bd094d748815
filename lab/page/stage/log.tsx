// The event log: faults, role changes and service states up to the current time.

import { useMemo } from "preact/hooks";
import type { Topology } from "../answers";
import { label } from "../board/gray";
import { has, type Moment, momentIndexAt, type Story } from "../story";
import { clock as clockTime, useWords } from "../words";
import { serviceLabel } from "./outages";

/** The log lines for the changes since the previous moment. */
function linesAt(
  topology: Topology,
  moment: Moment,
  before: Moment | undefined,
  words: ReturnType<typeof useWords>,
) {
  const lines = moment.faults.map((fault) => ({ kind: "fault", text: fault }));
  if (before) {
    topology.daemons.forEach(({ name, nodes }, daemon) => {
      for (const node of nodes.filter((node) => has(moment, "node.up", node))) {
        const role = moment.roles[daemon]?.[node];
        if (role && role.says !== before.roles[daemon]?.[node]?.says) {
          lines.push({ kind: role.tone, text: `${topology.nodes[node]}, ${name}: ${role.says}` });
        }
      }
    });
  }
  // A gray failure may spread or end without a step of the script.
  if (before && moment.faults.length === 0) {
    const texts = ({ gray }: Moment) =>
      gray.flatMap((fault) =>
        fault.on.map((node) => `${topology.nodes[node]}: ${label(fault, words)}`),
      );
    const [old, now] = [texts(before), texts(moment)];
    for (const text of now.filter((text) => !old.includes(text))) {
      lines.push({ kind: "bad", text });
    }
    for (const text of old.filter((text) => !now.includes(text))) {
      lines.push({ kind: "good", text: words.gray.ended(text) });
    }
  }
  for (const service of moment.changed) {
    const seen = moment.services[service];
    const hasChanged = seen?.state !== before?.services[service]?.state;
    if (seen && before && (hasChanged || seen.why?.is_rule)) {
      const state = words.is(serviceLabel(topology, service), words.states[seen.state]);
      lines.push({
        kind: seen.state,
        text: seen.why?.is_rule ? `${state}: ${seen.why.says}` : state,
      });
    }
  }
  return lines;
}

export function Log({ topology, story, now }: { topology: Topology; story: Story; now: number }) {
  const words = useWords();
  const { moments } = story;
  const entries = useMemo(
    () =>
      moments
        .map((moment, at) => ({
          at,
          t: moment.t,
          lines: linesAt(topology, moment, moments[at - 1], words),
        }))
        .filter(({ lines }) => lines.length > 0)
        .reverse(),
    [topology, moments, words],
  );
  const current = momentIndexAt(moments, now);
  const past = entries.filter(({ at }) => at <= current);
  if (past.length === 0) {
    return null;
  }
  return (
    <section class="log">
      <h2>{words.happened}</h2>
      <ol reversed>
        {past.map(({ t, lines }) => (
          <li key={t}>
            <time>{clockTime(t)}</time>
            <ul>
              {lines.map(({ kind, text }) => (
                <li key={text} class={kind}>
                  {text}
                </li>
              ))}
            </ul>
          </li>
        ))}
      </ol>
    </section>
  );
}
