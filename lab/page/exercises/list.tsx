// All exercises by chapter, with the student's name and results.

import { useEffect, useState } from "preact/hooks";
import type { Menu } from "../answers";
import { Dialog } from "../dialog";
import { ask, latest } from "../engine";
import { useShell } from "../shell";
import type { Task } from "../situation";
import { useTexts, useWords } from "../words";
import type { Asked } from "./answers";
import { PACKED } from "./own";
import { IS_RECORDED } from "./recorded";
import { first } from "./results";
import { Student } from "./student";
import { TEXTS } from "./words";

/** The exercise that follows in the list. */
export function following(task: Task, menu: Menu): Task | undefined {
  const isIt = ({ name }: Task) => name === task.name;
  const list: Task[] | undefined = [PACKED, menu.exercises].find((list) => list.some(isIt));
  const next = list?.[list.findIndex(isIt) + 1];
  return next && { name: next.name };
}

function OwnTitle({ task }: { task: Task }) {
  const language = useWords().code;
  const [title, setTitle] = useState(task.name);
  useEffect(() => {
    const asked = ask<Asked>({ ...task, ask: "exercise", language });
    return latest(
      asked,
      ({ title }) => setTitle(title),
      () => setTitle(task.name),
    );
  }, [task, language]);
  return <>{title}</>;
}

interface Props {
  menu: Menu;
  open(task: Task): void;
  close(): void;
}

export function Exercises({ menu, open, close }: Props) {
  const texts = useTexts(TEXTS);
  const { results } = useShell();
  const answered = first(results);
  const entry = (name: string) => {
    const packed = PACKED.find((task) => task.name === name);
    const correct = answered.get(name);
    return (
      <li key={name}>
        <button type="button" onClick={() => open({ name })}>
          {packed ? (
            <OwnTitle task={packed} />
          ) : (
            menu.exercises.find((exercise) => exercise.name === name)?.title
          )}{" "}
          {correct !== undefined && (
            <b
              class={correct ? "good" : "bad"}
              role="img"
              aria-label={correct ? texts.right : texts.wrong}
            >
              {correct ? "✓" : "✕"}
            </b>
          )}
        </button>
      </li>
    );
  };
  const choose = async (file: File | undefined) =>
    file && open({ name: file.name, text: await file.text() });
  return (
    <Dialog title={useWords().exercises} close={close}>
      <p class="soft">
        {texts.predict} {texts.name_first}
      </p>
      <Student />
      <div class="exercise-list">
        {PACKED.length > 0 && (
          <section>
            <h3>{texts.own}</h3>
            <ol>{PACKED.map(({ name }) => entry(name))}</ol>
          </section>
        )}
        {menu.chapters.map(({ title, exercises, further }, index) => (
          <section key={title}>
            <h3>
              {index + 1}. {title}
            </h3>
            <ol>{exercises.map(entry)}</ol>
            {further.length > 0 && (
              <details>
                <summary>
                  {texts.further} ({further.length})
                </summary>
                <ol>{further.map(entry)}</ol>
              </details>
            )}
          </section>
        ))}
      </div>
      <label hidden={IS_RECORDED}>
        {texts.file}{" "}
        <input
          type="file"
          accept=".toml,text/plain"
          onChange={(event) => choose(event.currentTarget.files?.[0])}
        />
      </label>
    </Dialog>
  );
}
