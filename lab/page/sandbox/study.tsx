// How many nines a cluster has, and several side by side.

import { useEffect, useState } from "preact/hooks";
import type { Menu, Studied, Subject } from "../answers";
import { Verdict } from "../design/summary";
import { Diagnostics } from "../diagnostics";
import { Dialog } from "../dialog";
import { ask, problemOf } from "../engine";
import { Profile } from "../profile";
import { digits, duration, useTexts, useWords } from "../words";
import { TEXTS } from "./words";

/**
 * A million years, in replications of ten. This overrides the scenario, because the option
 * `replications` would also rule out the exact and the rare-event engines.
 */
const LONG = { "run.replications": "100000" };

export interface Study {
  title: string;
  result: Studied;
}

interface Props {
  menu: Menu;
  subject: Subject;
  title: string;
  /** The size of the template is its whole number of nodes. */
  countsAll: boolean;
  service: string;
  studies: Study[];
  keep(studies: Study[]): void;
  close(): void;
}

export function Studies({ menu, subject, title, countsAll, service, studies, keep, close }: Props) {
  const words = useWords();
  const [state, setState] = useState<"idle" | "busy" | string>("idle");
  const [isLong, setLong] = useState(false);
  const [profile, setProfile] = useState(menu.default_profile);
  const study = async (subject: Subject, name: string, chosen = profile) => {
    const title = chosen === menu.default_profile ? name : `${name} (${chosen})`;
    setState("busy");
    try {
      const result = await ask<Studied>({
        ask: "study",
        language: words.code,
        profile: chosen,
        subject,
        ...(isLong && { set: LONG }),
        // A full forecast would keep a class waiting.
        ...(!isLong && "template" in subject && chosen !== "none" && { effort: "quick" }),
      });
      const others = studies.filter((other) => other.title !== title);
      keep([...others, { title, result }]);
      setState("idle");
    } catch (error) {
      setState(problemOf(error).message);
    }
  };
  useEffect(() => {
    study(subject, title);
  }, []);
  const template = "template" in subject ? subject.template : undefined;
  const menuEntry = menu.templates.find((entry) => entry.template === template);
  const counts = [1, 2, 3, 4, 5, 7].filter(
    (count) => menuEntry && count >= menuEntry.range[0] && count <= menuEntry.range[1],
  );
  return (
    <Dialog title={words.study} close={close}>
      <p class="buttons">
        <button
          type="button"
          class="main"
          disabled={state === "busy"}
          onClick={() => study(subject, title)}
        >
          {words.start_study(title)}
        </button>
        {template &&
          counts.length > 1 &&
          counts.map((nodes) => (
            <button
              key={nodes}
              type="button"
              disabled={state === "busy"}
              onClick={() => study({ template, nodes }, `${words.titles[template]} × ${nodes}`)}
            >
              {countsAll ? words.with_machines(nodes) : `× ${nodes}`}
            </button>
          ))}
        <label>
          <input
            type="checkbox"
            checked={isLong}
            onChange={(event) => setLong(event.currentTarget.checked)}
          />{" "}
          {words.longer}
        </label>
        {template && (
          <Profile
            value={profile}
            choose={(chosen) => {
              setProfile(chosen);
              study(subject, title, chosen);
            }}
          />
        )}
      </p>
      <p class="soft">{words.nines_text}</p>
      <p role="status">{state === "busy" ? words.studying : state === "idle" ? "" : state}</p>
      <div class="studies">
        {studies.map(({ title, result }) => (
          <article key={title}>
            <header>
              <h3>{title}</h3>
              <button
                type="button"
                aria-label={words.remove(title)}
                onClick={() => keep(studies.filter((other) => other.title !== title))}
              >
                ✕
              </button>
            </header>
            <Verdict summary={result.summary} />
            {result.services.map((figures) => (
              <Result
                key={figures.name}
                service={{ ...figures, ...figures.forecast }}
                isMain={figures.name === service}
              />
            ))}
            <Diagnostics all={result.diagnostics} />
            <p class="soft">
              {words.profile}: {result.profile ?? words.no_profile}.{" "}
              {result.services.some(({ forecast }) => forecast)
                ? words.forecast_text
                : words.study_text(result.years.toLocaleString(words.code), result.engine)}
            </p>
          </article>
        ))}
      </div>
    </Dialog>
  );
}

/** A square for each nine, and a part of one for the rest. */
function Nines({ count }: { count: number }) {
  return (
    <span class="nines" aria-hidden="true">
      {Array.from({ length: Math.ceil(count - 0.05) }, (_, place) => (
        <i key={place} style={{ "--part": Math.min(1, count - place) }}>
          9
        </i>
      ))}
    </span>
  );
}

function Result({ service, isMain }: { service: Studied["services"][number]; isMain: boolean }) {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const [nines, low, high] = service.nines;
  const [down] = service.downtime_s_per_year;
  const { failovers } = service;
  return (
    <details open={isMain}>
      <summary>
        <b>{service.label}</b> {nines === null ? texts.no_outage : words.nines(nines.toFixed(2))}{" "}
        <small>
          {low !== null &&
            (high === null
              ? texts.at_least(low.toFixed(2))
              : `${low.toFixed(2)}–${high.toFixed(2)}`)}
        </small>
      </summary>
      {nines !== null && <Nines count={nines} />}
      {down ? <p>{words.down_a_year(duration(down, words))}</p> : null}
      {service.main_cause && <p class="soft">{words.main_cause(service.main_cause)}</p>}
      {failovers?.count ? (
        <>
          <p class="soft">
            {words.failover_share(
              failovers.count.toLocaleString(words.code),
              failovers.faults.toLocaleString(words.code),
            )}{" "}
            {failovers.p50_s === null && words.few_failovers}
          </p>
          {failovers.p50_s !== null && <Failovers steps={service.failover_steps} />}
        </>
      ) : (
        <p class="soft">{words.no_failover}</p>
      )}
    </details>
  );
}

/** The distribution of failover times, with the user's guess marked. */
function Failovers({ steps }: { steps: [number, number][] }) {
  const words = useWords();
  const [guess, setGuess] = useState("");
  const last = steps.at(-1)?.[0] ?? 0;
  if (last <= 0) {
    return null;
  }
  const said = Number(guess.replace(",", "."));
  const end = Math.max(last, said || 0) * 1.05;
  const [width, height] = [260, 80];
  const x = (seconds: number) => (seconds / end) * width;
  const y = (share: number) => height - share * (height - 6);
  const line = steps.map(([at, share]) => `H${x(at).toFixed(1)}V${y(share).toFixed(1)}`).join("");
  const half = steps.find(([, share]) => share >= 0.5)?.[0] ?? last;
  const over = steps.findLast(([at]) => at <= said)?.[1] ?? 0;
  return (
    <figure>
      <figcaption>{words.failover}</figcaption>
      {said > 0 && (
        <svg viewBox={`0 0 ${width} ${height + 16}`} role="img" aria-label={words.failover}>
          <path class="steps" d={`M0 ${height}${line}H${width}`} />
          <line class="axis" x1="0" x2={width} y1={height} y2={height} />
          {said > 0 && <line class="guess" x1={x(said)} x2={x(said)} y1="0" y2={height} />}
          <text x="0" y={height + 13}>
            0
          </text>
          <text x={width} y={height + 13} text-anchor="end">
            {duration(end, words)}
          </text>
        </svg>
      )}
      <label>
        {words.guess}{" "}
        <input
          inputMode="decimal"
          size={5}
          value={guess}
          onInput={(event) => setGuess(event.currentTarget.value)}
        />
      </label>{" "}
      {said > 0 && (
        <p>
          <b>{words.guess_result(`${digits(over * 100)}%`)}.</b> {words.half(duration(half, words))}
        </p>
      )}
    </figure>
  );
}
