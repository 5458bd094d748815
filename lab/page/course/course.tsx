// The course view: the overview, or the page of a chapter that the address names.

import { useState } from "preact/hooks";
import { Dialog } from "../dialog";
import { Problem } from "../problem";
import { Header, useShell } from "../shell";
import { useTexts, useWords } from "../words";
import type { Chapter } from "./answers";
import { Lesson } from "./lesson";
import { Overview } from "./overview";
import { Terms } from "./parts";
import { pagesOf, useProgress } from "./progress";
import { useAnswer } from "./use-answer";
import { TEXTS } from "./words";

export function Course() {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const progress = useProgress();
  const { route, navigate } = useShell();
  const [number = 0, index = 0] = route.lesson ?? [];
  const [isGlossaryOpen, setGlossaryOpen] = useState(false);
  const { answer, problem } = useAnswer<{ chapters: Chapter[] }>({
    ask: "course",
    language: words.code,
  });
  const chapters = answer?.chapters ?? [];
  const chapter = chapters[number - 1];
  const page = chapter && pagesOf(chapter)[index];
  const terms = chapters.flatMap(({ steps }) => steps.flatMap((step) => step.terms ?? []));
  const tools = (
    <>
      {page && (
        <button type="button" onClick={() => navigate({ view: "course" })}>
          {texts.chapters}
        </button>
      )}
      <button type="button" onClick={() => setGlossaryOpen(true)}>
        {texts.glossary}
      </button>
    </>
  );
  return (
    <>
      <Header tools={tools}>
        <h1>{page ? `${number}. ${chapter.title}` : words.lab}</h1>
      </Header>
      {!answer && (
        <main class="course">{problem ? <Problem problem={problem} /> : words.loading}</main>
      )}
      {answer && !page && <Overview chapters={chapters} progress={progress} />}
      {page && <Lesson chapter={chapter} number={number} page={page} progress={progress} />}
      {isGlossaryOpen && (
        <Dialog title={texts.glossary} close={() => setGlossaryOpen(false)}>
          <Terms terms={terms.toSorted((a, b) => a.term.localeCompare(b.term, words.code))} />
        </Dialog>
      )}
    </>
  );
}
