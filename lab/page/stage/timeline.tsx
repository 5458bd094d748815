// Time: it runs, stands, and can be put back; and what has happened so far.

import { useMemo } from "preact/hooks";
import type { Bench } from "../answers";
import { label } from "../board/gray";
import { Icon } from "../icons";
import { type Moment, placeAt, type Story } from "../story";
import { clock as clockTime, useWords } from "../words";
import { type Clock, PACES, type Pace } from "./play";
import { worst } from "./verdict";

interface Props {
  story: Story;
  clock: Clock;
  /** The service that the bar is about; none: whichever is worst off. */
  service: string | undefined;
  canUndo: boolean;
  /** Does what somebody does next happen at the same moment? */
  isTogether: boolean;
  setTogether(isTogether: boolean): void;
  undo(): void;
  again(): void;
}

export function Timeline(props: Props) {
  const { story, clock, service, canUndo, undo, again, isTogether, setTogether } = props;
  const words = useWords();
  const { moments } = story;
  const place = placeAt(moments, clock.now);
  const [here, after] = [moments[place], moments[place + 1]];
  const within = here && after ? (clock.now - here.t) / (after.t - here.t) : 0;
  const put = (at: number) => {
    const [low, high] = [moments[Math.floor(at)], moments[Math.ceil(at)]];
    if (low && high) {
      clock.play(false);
      clock.go(low.t + (at % 1) * (high.t - low.t));
    }
  };
  const back = () => put(within > 0 ? place : Math.max(0, place - 1));
  const next = () => put(Math.min(place + 1, moments.length - 1));
  // The clock draws this anew with every frame; the bar changes only with the story.
  const bar = useMemo(
    () =>
      moments
        .slice(0, -1)
        .map((moment) => (
          <i
            key={moment.t}
            class={`${moment.services[service ?? worst(moment) ?? ""]?.state} ${moment.faults.length > 0 ? "fault" : ""}`}
          />
        )),
    [moments, service],
  );
  const button = (sign: "back" | "next", text: string, isOff: boolean, press: () => void) => (
    <button type="button" aria-label={text} title={text} disabled={isOff} onClick={press}>
      <Icon name={sign} />
    </button>
  );
  return (
    <section class="timeline" aria-label={words.time}>
      <div class="buttons">
        {button("back", words.back, clock.now <= 0, back)}
        <button
          type="button"
          class="play"
          disabled={!after && !clock.isPlaying}
          onClick={() => {
            setTogether(false);
            clock.play(!clock.isPlaying);
          }}
        >
          <Icon name={clock.isPlaying ? "pause" : "play"} />{" "}
          {clock.isPlaying ? words.pause : words.play}
        </button>
        {button("next", words.next, !after, next)}
        <output>{clockTime(clock.now)}</output>
        <label>
          <span class="hidden">{words.pace}</span>
          <select
            value={clock.pace}
            onChange={(event) => clock.setPace(event.currentTarget.value as Pace)}
          >
            {PACES.map((pace) => (
              <option key={pace} value={pace}>
                {words.paces[pace]}
              </option>
            ))}
          </select>
        </label>
        <button type="button" disabled={!canUndo} onClick={undo}>
          <Icon name="undo" /> {words.undo}
        </button>
        <button type="button" disabled={!canUndo} onClick={again}>
          {words.again}
        </button>
        <label>
          <input
            type="checkbox"
            checked={isTogether}
            onChange={(event) => setTogether(event.currentTarget.checked)}
          />{" "}
          {words.together}
        </label>
      </div>
      <div class="bar" aria-hidden="true">
        {bar}
      </div>
      <input
        type="range"
        aria-label={words.time}
        aria-valuetext={clockTime(clock.now)}
        min={0}
        max={moments.length - 1}
        step={0.01}
        value={place + within}
        onInput={(event) => put(Math.min(Number(event.currentTarget.value), moments.length - 1))}
        onKeyDown={(event) => {
          const step = { ArrowLeft: back, ArrowRight: next }[event.key];
          if (step) {
            event.preventDefault();
            step();
          }
        }}
      />
    </section>
  );
}

/** What is new at a moment, in lines. */
function news(
  bench: Bench,
  moment: Moment,
  before: Moment | undefined,
  words: ReturnType<typeof useWords>,
) {
  const lines = moment.faults.map((fault) => ({ kind: "fault", text: fault }));
  if (before) {
    for (const [signal, { says, tone }] of Object.entries(bench.labels)) {
      const old = before.signals[signal];
      const come = [...(moment.signals[signal] ?? [])].filter((node) => !old?.has(node));
      if (come.length > 0) {
        const names = come.map((node) => bench.nodes[node]).join(", ");
        lines.push({ kind: tone, text: `${names}: ${says}` });
      }
    }
  }
  // A gray failure may spread or end without a step of the script.
  if (before && moment.faults.length === 0) {
    const texts = ({ gray }: Moment) =>
      gray.flatMap((one) => one.on.map((node) => `${bench.nodes[node]}: ${label(one, words)}`));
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
    const isAnother = seen?.state !== before?.services[service]?.state;
    if (seen && before && (isAnother || seen.why?.is_rule)) {
      const state = words.is(service, words.states[seen.state]);
      lines.push({
        kind: seen.state,
        text: seen.why?.is_rule ? `${state}: ${seen.why.says}` : state,
      });
    }
  }
  return lines;
}

export function Log({ bench, story, now }: { bench: Bench; story: Story; now: number }) {
  const words = useWords();
  const { moments } = story;
  const entries = useMemo(
    () =>
      moments
        .map((moment, at) => ({
          at,
          t: moment.t,
          lines: news(bench, moment, moments[at - 1], words),
        }))
        .filter(({ lines }) => lines.length > 0)
        .reverse(),
    [bench, moments, words],
  );
  const place = placeAt(moments, now);
  const told = entries.filter(({ at }) => at <= place);
  if (told.length === 0) {
    return null;
  }
  return (
    <section class="log">
      <h2>{words.happened}</h2>
      <ol reversed>
        {told.map(({ t, lines }) => (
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
