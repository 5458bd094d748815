// All chapters with the student's progress.

import { useState } from "preact/hooks";
import { Dialog } from "../dialog";
import { Student } from "../exercises/student";
import { useTexts } from "../words";
import type { Chapter } from "./answers";
import { Points, Title } from "./parts";
import { type Progress, pagesOf, visit } from "./progress";
import { TEXTS } from "./words";

export function Overview({ chapters, progress }: { chapters: Chapter[]; progress: Progress }) {
  const texts = useTexts(TEXTS);
  const [isResetting, setResetting] = useState(false);
  const all = chapters.flatMap((chapter, at) =>
    pagesOf(chapter).map((page, index) => ({ page, index, number: at + 1 })),
  );
  const last = all.findIndex(({ page }) => progress.isLast(page));
  // The first unfinished page from the last visit on, or else one that was skipped.
  const next = [...all.slice(Math.max(last, 0)), ...all].find(({ page }) => !progress.isDone(page));
  const reset = () => {
    progress.reset();
    setResetting(false);
  };
  return (
    <main class="course">
      <Title>{texts.headline}</Title>
      <p>{texts.about}</p>
      <p class="soft">{texts.kept}</p>
      <Student />
      {next ? (
        <button type="button" class="main" onClick={() => visit(next.number, next.index)}>
          {last < 0 ? texts.start : texts.resume(next.number)}
        </button>
      ) : (
        <p class="good">{texts.complete}</p>
      )}
      <ol class="course-chapters">
        {chapters.map((chapter, at) => {
          const pages = pagesOf(chapter);
          const done = pages.filter(progress.isDone);
          const open = pages.findIndex((page) => !progress.isDone(page));
          return (
            <li key={chapter.name}>
              <button type="button" onClick={() => visit(at + 1, Math.max(open, 0))}>
                {at + 1}. {chapter.title}
              </button>
              <Points points={chapter.goals} />
              <label class="soft">
                <progress value={done.length} max={pages.length} />
                {texts.done(done.length, pages.length)}{" "}
                {done.some(({ kind }) => kind === "challenge") && (
                  <b class="good">{texts.verdicts.met}</b>
                )}
              </label>
            </li>
          );
        })}
      </ol>
      <button type="button" onClick={() => setResetting(true)}>
        {texts.reset}
      </button>
      {isResetting && (
        <Dialog title={texts.reset} close={() => setResetting(false)}>
          <p>{texts.reset_warning}</p>
          <button type="button" onClick={reset}>
            {texts.erase}
          </button>
        </Dialog>
      )}
    </main>
  );
}
