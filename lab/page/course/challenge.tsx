// The end of a chapter: the student breaks or designs a cluster, and the engine judges it.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { Problem } from "../problem";
import type { Simulation } from "../stage/simulation";
import { clock, useTexts, useWords } from "../words";
import type { Attempt, Budget, Chapter, Judgement, Offer, Preview } from "./answers";
import { Estimates, Focused, Title } from "./parts";
import { actsOf } from "./script";
import { useAnswer } from "./use-answer";
import { TEXTS } from "./words";

/** The engine judges this many seconds after the last fault. */
const WATCH = 600;

interface Props {
  chapter: Chapter;
  simulation: Simulation;
  finish(): void;
}

export function Challenge(props: Props) {
  const texts = useTexts(TEXTS);
  const { title, task, hint, rules, attempts } = props.chapter.challenge;
  return (
    <>
      <Title>{title}</Title>
      <p>{task}</p>
      <details>
        <summary>{texts.hint}</summary>
        {hint}
      </details>
      {"budget" in rules && <Choices {...props} budget={rules.budget} />}
      {"faults" in rules && !attempts && <Faults {...props} limit={rules.faults.limit} />}
      {attempts && <Offers {...props} offers={attempts} />}
    </>
  );
}

function Faults(props: Props & { limit: number }) {
  const texts = useTexts(TEXTS);
  const { simulation, chapter, limit } = props;
  const acts = simulation.situation?.acts ?? [];
  const faults = acts.map(({ at, fields }) => ({ ...fields, at: at / 1000 }));
  const descriptions = simulation.story?.moments.flatMap((moment) => moment.faults);
  const jump = (now: number, kept = acts) => {
    simulation.selectNode(undefined);
    simulation.show({ ...chapter.challenge.cluster, acts: kept }, { now, runs: false });
  };
  // The cluster has run for a while, so that it has writes to lose.
  const restart = () => jump(10, []);
  useLayoutEffect(restart, []);
  return (
    <>
      <p class="soft">{texts.rules}</p>
      <p class="lesson-prompt">
        {texts.actions(acts.length, limit)}{" "}
        {acts.length >= limit && <span class="soft">{texts.used_up}</span>}
      </p>
      <ol class="lesson-actions">
        {faults.map(({ at }, index) => (
          <li key={index}>
            {clock(at)} {descriptions?.[index]}
          </li>
        ))}
      </ol>
      <p class="buttons">
        <button type="button" onClick={() => jump(simulation.clock.now + 60)}>
          {texts.wait}
        </button>
        <button type="button" onClick={restart}>
          {texts.restart}
        </button>
      </p>
      <Judge
        {...props}
        key={JSON.stringify(faults)}
        attempt={{ faults }}
        onSubmit={() => jump((faults.at(-1)?.at ?? 0) + WATCH)}
      />
    </>
  );
}

/** Takes the place of the student's own faults in a page without an engine. */
function Offers(props: Props & { offers: Offer[] }) {
  const texts = useTexts(TEXTS);
  const { simulation, chapter, offers } = props;
  const [chosen, setChosen] = useState<number>();
  const faults = (chosen === undefined ? undefined : offers[chosen]?.faults) ?? [];
  const jump = (now: number) =>
    simulation.show({ ...chapter.challenge.cluster, acts: actsOf(faults) }, { now, runs: false });
  const isTimed = offers.some((offer) => offer.faults.length > 1);
  // The board stays before the first fault, so that the choice is a prediction.
  useLayoutEffect(() => jump(0), [chosen]);
  return (
    <>
      <fieldset class="lesson-offers">
        <legend class="lesson-prompt">{texts.offers}</legend>
        {offers.map((offer, index) => (
          <label key={index}>
            <input
              type="radio"
              name="offer"
              checked={chosen === index}
              onChange={() => setChosen(index)}
            />
            <span>
              {offer.faults.map(({ at }, fault) => (
                <span key={fault}>
                  {isTimed && clock(at)} {offer.says[fault]}
                </span>
              ))}
            </span>
          </label>
        ))}
      </fieldset>
      {chosen !== undefined && (
        <Judge
          {...props}
          key={chosen}
          attempt={{ faults }}
          onSubmit={() => jump((faults.at(-1)?.at ?? 0) + WATCH)}
        />
      )}
    </>
  );
}

function Choices(props: Props & { budget: Budget }) {
  const texts = useTexts(TEXTS);
  const language = useWords().code;
  const { simulation, chapter, budget } = props;
  const [choices, setChoices] = useState(budget.choices.map(() => 0));
  const { answer, problem } = useAnswer<Preview>({
    ask: "challenge",
    language,
    chapter: chapter.name,
    choices,
    preview: true,
  });
  useLayoutEffect(() => answer && simulation.show({ subject: answer.subject, acts: [] }), [answer]);
  return (
    <>
      {budget.choices.map(({ label, options }, choice) => (
        <fieldset key={label} class="lesson-choice">
          <legend>{label}</legend>
          {options.map(({ value, price }, option) => (
            <label key={value}>
              <input
                type="radio"
                name={label}
                checked={choices[choice] === option}
                onChange={() => setChoices(choices.with(choice, option))}
              />
              {value} <small>{texts.price(price)}</small>
            </label>
          ))}
        </fieldset>
      ))}
      {problem && <Problem problem={problem} />}
      <p class={`lesson-prompt ${answer && answer.cost > budget.limit ? "bad" : ""}`} role="status">
        {answer ? texts.cost(answer.cost, budget.limit) : texts.computing}
      </p>
      <Judge {...props} key={choices.join()} attempt={{ choices }}>
        {answer && <Estimates rows={[{ label: texts.yours, cluster: answer }]} />}
      </Judge>
    </>
  );
}

/** Judges one attempt: another attempt needs another `key`. */
function Judge(
  props: Props & { attempt: Attempt; onSubmit?(): void; children?: ComponentChildren },
) {
  const texts = useTexts(TEXTS);
  const language = useWords().code;
  const { chapter, attempt, finish } = props;
  const [isSubmitted, setSubmitted] = useState(false);
  const { answer, problem } = useAnswer<Judgement>(
    isSubmitted ? { ask: "challenge", language, chapter: chapter.name, ...attempt } : undefined,
    "choices" in attempt,
  );
  const isMet = answer?.verdict === "met";
  useLayoutEffect(() => (isMet ? finish() : undefined), [isMet]);
  const submit = () => {
    setSubmitted(true);
    props.onSubmit?.();
  };
  if (problem) {
    return <Problem problem={problem} />;
  }
  if (!answer) {
    return (
      <button type="button" class="main" aria-disabled={isSubmitted} onClick={submit}>
        {isSubmitted ? texts.computing : texts.judge}
      </button>
    );
  }
  return (
    <Focused kind="lesson-result">
      <b class={isMet ? "good" : "bad"}>{texts.verdicts[answer.verdict]}</b>
      <p>{answer.says.join(" ")}</p>
      {answer.verdict !== "refused" && props.children}
      {answer.solution && (
        <p>
          <b>{texts.solution}</b> {answer.solution}
        </p>
      )}
    </Focused>
  );
}
