// One exercise: the student predicts, and the board then plays to the moment in question.

import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Problem as Failure } from "../answers";
import { ask, latest } from "../engine";
import { Problem } from "../problem";
import { useShell } from "../shell";
import type { Task } from "../situation";
import type { Simulation } from "../stage/simulation";
import { clock, useTexts, useWords } from "../words";
import type { Asked, Graded, Judged } from "./answers";
import { Form } from "./form";
import { withText } from "./own";
import { IS_RECORDED } from "./recorded";
import { Student } from "./student";
import { TEXTS } from "./words";

interface Props {
  simulation: Simulation;
  /** Read once: another task needs another `key`. */
  task: Task;
  /** For a student who came by a link: the name selects the variation. */
  asksName?: boolean;
  onAsked?(asked: Asked): void;
  /** Further buttons. */
  children?: ComponentChildren;
}

/** The faults of an exercise reach the board only with the answer. */
export function isUnanswered(simulation: Simulation): boolean {
  return simulation.situation?.script === undefined;
}

export function Exercise(props: Props) {
  const [task, setTask] = useState(() => withText(props.task));
  const vary = (variation: number) => setTask({ ...task, variation });
  return <Variation key={task.variation ?? 0} {...props} task={task} vary={vary} />;
}

function Variation(props: Props & { vary(variation: number): void }) {
  const { simulation, task, vary, children } = props;
  const texts = useTexts(TEXTS);
  const language = useWords().code;
  const shell = useShell();
  const [asked, setAsked] = useState<Asked>();
  const [said, setSaid] = useState<string>();
  const [judged, setJudged] = useState<Judged>();
  const [problem, setProblem] = useState<Failure>();
  const graded = judged?.correct === null ? undefined : judged;
  const heading = useRef<HTMLHeadingElement>(null);
  // A name that is entered after the answer must not change the question.
  const student = useRef("");
  if (said === undefined) {
    student.current = shell.results.student;
  }
  const request = { ...task, language, student: student.current };

  const play = ({ subject, service }: Asked, show?: Graded["show"]) => {
    if (show) {
      const until = show.faults ? show.at_s : 0;
      const runs = !matchMedia("(prefers-reduced-motion: reduce)").matches;
      simulation.show(
        { subject, script: show.faults, acts: [] },
        { now: runs ? 0 : until, runs, until },
      );
    } else {
      simulation.show({ subject, acts: [] });
    }
    simulation.selectService(service ?? undefined);
  };

  // Both requests are repeated in a new language, which must neither replay nor count again.
  useEffect(() => {
    const onResponse = (response: Asked) => {
      if (response.variation !== asked?.variation) {
        play(response);
      }
      setAsked(response);
      props.onAsked?.(response);
    };
    return latest(ask<Asked>({ ...request, ask: "exercise" }), onResponse, setProblem);
  }, [language, request.student]);
  useEffect(() => {
    if (said !== undefined) {
      return latest(ask<Judged>({ ...request, ask: "answer", said }, true), setJudged, setProblem);
    }
  }, [language, said]);
  useLayoutEffect(() => {
    if (asked && graded && said !== undefined) {
      const { correct } = graded;
      const given = { exercise: task.name, variation: asked.variation, said, correct };
      shell.setResults({ ...shell.results, answers: [...shell.results.answers, given] });
      play(asked, graded.show);
    }
  }, [graded !== undefined]);
  useEffect(() => heading.current?.focus(), [asked !== undefined]);

  const earlier = shell.results.answers.filter(({ exercise }) => exercise === task.name);
  const isSolved = earlier.some(({ correct }) => correct);
  const isGrading = said !== undefined && !judged;
  const answer = (next: string) => {
    if (!isGrading && next !== said) {
      setJudged(undefined);
      setSaid(next);
    }
  };
  return (
    <section class="exercise">
      {props.asksName && <Student />}
      {problem && <Problem problem={problem} />}
      {asked && !problem && (
        <>
          <h2 ref={heading} tabIndex={-1}>
            {asked.title}
          </h2>
          <p>{asked.situation}</p>
          <p class="question">{asked.question}</p>
          {graded ? (
            <Verdict
              asked={asked}
              said={said}
              graded={graded}
              again={() => play(asked, graded.show)}
            />
          ) : (
            <>
              {earlier.length > 0 && (
                <p class={`earlier ${isSolved ? "good" : "soft"}`}>
                  {isSolved ? texts.solved : texts.tried} {texts.first_counts}
                </p>
              )}
              <Form key={asked.variation} asked={asked} answer={answer} />
              <p role="status" class={judged ? "bad" : "soft"}>
                {isGrading
                  ? texts.grading
                  : judged && (IS_RECORDED ? texts.only_number : texts.not_understood)}
              </p>
              <details>
                <summary>{texts.hint}</summary>
                {asked.hint}
              </details>
            </>
          )}
        </>
      )}
      <p class="buttons onward">
        {children}
        {asked && asked.variations > 1 && (
          <button type="button" onClick={() => vary((asked.variation % asked.variations) + 1)}>
            {texts.variation}
          </button>
        )}
      </p>
    </section>
  );
}

interface VerdictProps {
  asked: Asked;
  said: string | undefined;
  graded: Graded;
  again(): void;
}

function Verdict({ asked, said, graded, again }: VerdictProps) {
  const texts = useTexts(TEXTS);
  const verdict = useRef<HTMLParagraphElement>(null);
  useLayoutEffect(() => verdict.current?.focus(), []);
  const watch = () => {
    again();
    // On a narrow screen the board is below the text.
    document.querySelector(".bench")?.scrollIntoView({ block: "nearest" });
  };
  const { correct, show } = graded;
  const shown = asked.ask.what === "nines" ? texts.shows_example : texts.stops_at(clock(show.at_s));
  return (
    <>
      <p class={`judged ${correct ? "good" : "bad"}`} ref={verdict} tabIndex={-1}>
        {correct ? `✓ ${texts.right}` : `✕ ${texts.wrong}`} {texts.the_answer}: {graded.says}
      </p>
      <p class="soft">
        {texts.answer}: {asked.choices.find((choice) => choice.said === said)?.label ?? said}
      </p>
      <p>{graded.explanation}</p>
      <ul class="workings">
        {graded.notes.map((note) => (
          <li key={note}>{note}</li>
        ))}
      </ul>
      <p class="rule">
        <b>{texts.rule}:</b> {graded.rule}
      </p>
      {show.faults && (
        <p class="soft">
          {show.lost ? texts.shows_loss(show.lost) : shown}{" "}
          <button type="button" onClick={watch}>
            {texts.again}
          </button>
        </p>
      )}
    </>
  );
}
