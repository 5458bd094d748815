// One page of a chapter beside the board, with the way to the other pages.

import { useLayoutEffect, useState } from "preact/hooks";
import { NOTHING, type Permit } from "../board/permit";
import { Exercise, isUnanswered } from "../exercises/exercise";
import { IS_RECORDED } from "../exercises/recorded";
import { useShell } from "../shell";
import { type Simulation, useSimulation } from "../stage/simulation";
import { Stage } from "../stage/stage";
import { useTexts } from "../words";
import type { Chapter } from "./answers";
import { Challenge } from "./challenge";
import { Points, Title } from "./parts";
import { type Page, type Progress, pagesOf, visit } from "./progress";
import { permitAfter } from "./rules";
import { scripted } from "./script";
import { Narration } from "./step";
import { TEXTS } from "./words";
import { Years } from "./years";

interface Props {
  chapter: Chapter;
  number: number;
  page: Page;
  progress: Progress;
}

export function Lesson({ chapter, number, page, progress }: Props) {
  const texts = useTexts(TEXTS);
  const { navigate } = useShell();
  const simulation = useSimulation();
  const pages = pagesOf(chapter);
  const index = pages.findIndex(({ id }) => id === page.id);
  const finish = () => {
    progress.finish(page);
    setFinished(page.id);
  };
  const turn = (by: number) =>
    pages[index + by] ? visit(number, index + by) : navigate({ view: "course" });
  const label = ({ kind, id }: Page) => {
    const ids = pages.filter((other) => other.kind === kind).map((other) => other.id);
    return texts.kinds[kind] + (ids.length > 1 ? ` ${ids.indexOf(id) + 1}/${ids.length}` : "");
  };

  useLayoutEffect(() => {
    progress.enter(page);
    const step = chapter.steps.at(page.kind === "goals" ? 0 : -1);
    if (step && (page.kind === "goals" || page.kind === "summary")) {
      simulation.show({ ...step.cluster, acts: [] });
      finish();
    }
  }, [page.id]);
  useLayoutEffect(() => {
    const press = (event: KeyboardEvent) => {
      // A Korean layout gives other letters for these keys.
      const key = /^[a-z]$/i.test(event.key) ? `Key${event.key.toUpperCase()}` : event.code;
      const by = { KeyN: 1, KeyB: -1 }[key];
      const isTyping = (event.target as Element).closest("dialog, select, input:not([type=radio])");
      if (by && !isTyping && !event.ctrlKey && !event.metaKey && !event.altKey) {
        turn(by);
      }
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  });

  // The page whose result is on the screen; before that, a year of outages would give it away.
  const [finished, setFinished] = useState<string>();
  const step = page.kind === "step" && finished === page.id ? page.step : undefined;
  const figure = step?.estimates.length
    ? { content: <Years rows={step.estimates} />, replacesBoard: !step.faults }
    : undefined;

  return (
    <Stage
      {...boardOf(chapter, page, simulation)}
      figure={figure}
      isGuided
      isNarrated={page.kind === "step"}
      isLocked={page.kind === "exercise" && isUnanswered(simulation)}
    >
      <section class="lesson" key={page.id}>
        <nav class="lesson-pages" aria-label={texts.pages}>
          {pages.map((other, at) => (
            <button
              key={other.id}
              type="button"
              title={other.kind === "step" ? `${label(other)}: ${other.step.title}` : label(other)}
              aria-current={at === index}
              data-done={progress.isDone(other)}
              onClick={() => visit(number, at)}
            />
          ))}
        </nav>
        {page.kind === "goals" && (
          <>
            <Title>{chapter.title}</Title>
            <p>{texts.goals}</p>
            <Points points={chapter.goals} />
            <p class="soft">{texts.how}</p>
          </>
        )}
        {page.kind === "step" && (
          <Narration step={page.step} simulation={simulation} finish={finish} />
        )}
        {page.kind === "exercise" && (
          <Exercise simulation={simulation} task={{ name: page.name }} />
        )}
        {page.kind === "challenge" && (
          <Challenge chapter={chapter} simulation={simulation} finish={finish} />
        )}
        {page.kind === "summary" && <Summary chapter={chapter} />}
        <footer>
          <button type="button" aria-keyshortcuts="B" onClick={() => turn(-1)}>
            {texts.back}
          </button>
          <span class="soft">{label(page)}</span>
          <button
            type="button"
            class={progress.isDone(page) ? "main" : ""}
            aria-keyshortcuts="N"
            onClick={() => turn(1)}
          >
            {page.kind === "summary" ? texts.chapters : texts.next}
          </button>
        </footer>
      </section>
    </Stage>
  );
}

/** Which faults the board accepts on this page, and what plays them. */
function boardOf(
  { challenge: { rules } }: Chapter,
  page: Page,
  simulation: Simulation,
): { permit?: Permit; simulation: Simulation } {
  if (IS_RECORDED) {
    return page.kind === "step" ? scripted(page.step, simulation) : { permit: NOTHING, simulation };
  }
  if (page.kind === "challenge" && "faults" in rules) {
    return { permit: permitAfter(simulation.situation?.acts ?? [], rules.faults), simulation };
  }
  return { simulation };
}

function Summary({ chapter }: { chapter: Chapter }) {
  const texts = useTexts(TEXTS);
  const further = useShell().menu?.exercises.filter(({ name }) => chapter.further.includes(name));
  return (
    <>
      <Title>{texts.remember}</Title>
      <Points points={chapter.summary} />
      {chapter.further.length > 0 && (
        <details>
          <summary>{texts.further}</summary>
          {further?.map(({ name, title }) => (
            <p key={name}>
              <a href={`#exercise=${name}`}>{title}</a>
            </p>
          ))}
        </details>
      )}
    </>
  );
}
