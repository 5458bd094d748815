// One narrated step: the student watches, predicts or acts, and then reads what happened.

import { useLayoutEffect, useState } from "preact/hooks";
import type { Simulation } from "../stage/simulation";
import { useTexts } from "../words";
import type { Step } from "./answers";
import { Estimates, Focused, Majorities, Terms, Title } from "./parts";
import { actsOf, areSame } from "./script";
import { TEXTS } from "./words";

interface Props {
  step: Step;
  simulation: Simulation;
  finish(): void;
}

export function Narration({ step, simulation, finish }: Props) {
  const texts = useTexts(TEXTS);
  const { from = 0, until = 0, faults = [], cluster } = step;
  const { situation, clock, isBusy } = simulation;
  // Undefined while the board still shows the previous page.
  const [phase, setPhase] = useState<"ready" | "running" | "done">();
  const [said, setSaid] = useState<number>();
  const all = actsOf(faults);
  const earlier = all.filter(({ at }) => at < from * 1000);
  const shown = situation?.acts ?? [];

  const prepare = () => {
    simulation.selectNode(undefined);
    simulation.show({ ...cluster, acts: earlier }, { now: from, runs: false });
    setPhase(step.result ? "ready" : "done");
  };
  const run = (now: number) => {
    const runs = now < until && !matchMedia("(prefers-reduced-motion: reduce)").matches;
    simulation.selectNode(undefined);
    simulation.show({ ...cluster, acts: all }, { now: runs ? now : until, runs, until });
    setPhase("running");
    if (runs) {
      // On a narrow screen, the board is below the text.
      document.querySelector(".bench")?.scrollIntoView({ block: "nearest" });
    }
  };
  const predict = (option: number) => {
    setSaid(option);
    run(from);
  };
  const isChanged = phase && !areSame(shown, phase === "ready" ? earlier : all);
  const isDone = phase === "done";

  useLayoutEffect(prepare, []);
  useLayoutEffect(() => {
    if (phase === "ready" && step.task && areSame(shown, all)) {
      run(faults.at(-1)?.at ?? from);
    } else if (phase === "running" && !isBusy && !isChanged && clock.now >= until) {
      setPhase("done");
    }
  });
  useLayoutEffect(() => (isDone ? finish() : undefined), [isDone]);

  const options = step.options ?? [texts.yes, texts.no];
  const right = step.answer ?? (step.expect.up ? 0 : 1);
  const estimates = step.estimates.length > 0 && <Estimates rows={step.estimates} />;
  return (
    <>
      <Title>{step.title}</Title>
      {step.terms && <Terms terms={step.terms} />}
      <p>{step.text}</p>
      {step.majorities && <Majorities rows={step.majorities} />}
      <p class="lesson-prompt">{step.question ?? step.task}</p>
      {phase === "ready" && (
        <p class="buttons lesson-options">
          {step.question ? (
            options.map((option, index) => (
              <button key={option} type="button" onClick={() => predict(index)}>
                {option}
              </button>
            ))
          ) : (
            <button type="button" class={step.task ? "" : "main"} onClick={() => run(from)}>
              {step.task ? texts.do_it : texts.run}
            </button>
          )}
        </p>
      )}
      {phase === "running" && !isChanged && (
        <p class="soft">
          {texts.watch}{" "}
          <button type="button" onClick={() => run(until)}>
            {texts.skip}
          </button>
        </p>
      )}
      {isChanged && (
        <p class="lesson-notice" role="status">
          {texts.changed}{" "}
          <button type="button" onClick={phase === "ready" ? prepare : () => run(until)}>
            {texts.restore}
          </button>
        </p>
      )}
      {!step.result && estimates}
      {isDone && step.result && (
        <Focused kind="lesson-result">
          {said !== undefined && (
            <b class={said === right ? "good" : "bad"}>
              {said === right ? texts.right : texts.wrong} {options[right]}
            </b>
          )}
          <p>{step.result}</p>
          {estimates}
          {until > from && (
            <button type="button" onClick={() => run(from)}>
              {texts.replay}
            </button>
          )}
        </Focused>
      )}
    </>
  );
}
