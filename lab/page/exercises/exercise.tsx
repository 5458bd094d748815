// Somebody says first what will happen, and then sees it.

import { useEffect, useState } from "preact/hooks";
import type { Asked, Bench, Judged, Menu } from "../answers";
import { Dialog } from "../dialog";
import { ask } from "../engine";
import { save } from "../save";
import { useWords } from "../words";
import { first, type Results } from "./results";

export interface Task {
  name: string;
  /** From 1 on. */
  variation: number;
}

interface ExercisesProps {
  menu: Menu;
  mine: Results;
  keep(results: Results): void;
  open(task: Task): void;
  close(): void;
}

export function Exercises({ menu, mine, keep, open, close }: ExercisesProps) {
  const words = useWords();
  const answered = first(mine);
  const right = [...answered.values()].filter(Boolean).length;
  const signs = { true: " ✓", false: " ✕", undefined: "" };
  return (
    <Dialog title={words.exercises} close={close}>
      <p class="soft">{words.say}</p>
      <p class="buttons">
        <label>
          {words.your_name}{" "}
          <input
            value={mine.student}
            onInput={(event) => keep({ ...mine, student: event.currentTarget.value })}
          />
        </label>
        {answered.size > 0 && (
          <>
            <span>{words.answered(right, answered.size)}</span>
            <button
              type="button"
              disabled={!mine.student.trim()}
              onClick={() => save(`${mine.student}.json`, JSON.stringify(mine, null, 2))}
            >
              {words.save_answers}
            </button>
          </>
        )}
      </p>
      <ol class="menu">
        {menu.exercises.map(({ name, title, own }) => (
          <li key={name}>
            <button type="button" onClick={() => open({ name, variation: own })}>
              <b>{title}</b>
              {signs[`${answered.get(name)}`]}
            </button>
          </li>
        ))}
      </ol>
    </Dialog>
  );
}

interface Props {
  task: Task;
  menu: Menu;
  bench: Bench;
  /** Remembers an answer. */
  answered(answer: Results["answers"][number]): void;
  /** Plays what the exercise does to the cluster. */
  reveal(faults: string): void;
  open(task: Task): void;
  end(): void;
}

export function Exercise({ task, menu, bench, answered, reveal, open, end }: Props) {
  const words = useWords();
  const [asked, setAsked] = useState<Asked>();
  const [judged, setJudged] = useState<Judged>();
  const [said, setSaid] = useState("");
  const [isHinted, setHinted] = useState(false);
  const { name, variation } = task;
  const language = words.code;
  useEffect(() => {
    setAsked(undefined);
    ask<Asked>({ ask: "exercise", language, name, variation }).then(setAsked);
  }, [name, variation, language]);
  if (!asked) {
    return null;
  }
  const judge = async (answer: string) => {
    setSaid(answer);
    const found = await ask<Judged>({ ask: "answer", language, name, variation, said: answer });
    setJudged(found);
    const { correct } = found;
    if (typeof correct === "boolean") {
      answered({ exercise: name, variation, said: answer, correct });
      reveal(asked.faults);
    }
  };
  const place = menu.exercises.findIndex((exercise) => exercise.name === name);
  const next = menu.exercises[place + 1];
  const variations = menu.exercises[place]?.variations ?? 1;
  const isOver = typeof judged?.correct === "boolean";
  return (
    <section class="exercise">
      <h2>{asked.title}</h2>
      <p>{asked.situation}</p>
      <p class="question">{plain(asked)}</p>
      {!isOver && <Answers asked={asked} bench={bench} said={said} say={setSaid} judge={judge} />}
      {!isOver && (
        <p>
          {isHinted ? (
            <em>{asked.hint}</em>
          ) : (
            <button type="button" onClick={() => setHinted(true)}>
              {words.hint}
            </button>
          )}
        </p>
      )}
      <div role="status">
        {judged && !isOver && <p class="bad">{words.not_understood}</p>}
        {judged && isOver && (
          <>
            <p class={`judged ${judged.correct ? "good" : "bad"}`}>
              {judged.correct ? `✓ ${words.right}` : `✕ ${words.wrong}`}{" "}
              {words.the_answer(judged.answer ?? "")}
            </p>
            {!judged.correct && <p class="soft">{words.said(said)}</p>}
            <p>{judged.explanation}</p>
            <p class="rule">
              <b>{words.rule}:</b> {judged.rule}
            </p>
          </>
        )}
      </div>
      <p class="buttons">
        {isOver && next && (
          <button
            type="button"
            class="main"
            onClick={() => open({ name: next.name, variation: next.own })}
          >
            {words.next_exercise}
          </button>
        )}
        {variations > 1 && (
          <button
            type="button"
            onClick={() => open({ name, variation: (variation % variations) + 1 })}
          >
            {words.other_numbers}
          </button>
        )}
        <button type="button" onClick={end}>
          {words.end_exercise}
        </button>
      </p>
    </section>
  );
}

/** The question without the words that somebody would have to type in a terminal. */
function plain({ question, ask }: Asked): string {
  const hasButtons = ["state", "nodes", "next"].includes(ask.what);
  return hasButtons ? question.replace(/\s*\([^()]*\)\s*$/, "") : question;
}

interface AnswersProps {
  asked: Asked;
  bench: Bench;
  said: string;
  say(answer: string): void;
  judge(answer: string): void;
}

/** Buttons where the answer is one of a few, else a field. */
function Answers({ asked, bench, said, say, judge }: AnswersProps) {
  const words = useWords();
  const { what } = asked.ask;
  const choice = (answer: string, text: string) => (
    <button key={answer} type="button" onClick={() => judge(answer)}>
      {text}
    </button>
  );
  if (what === "state") {
    const { up, read_only, down } = words.states;
    return (
      <p class="buttons">
        {choice("up", up)}
        {choice("read only", read_only)}
        {choice("down", down)}
      </p>
    );
  }
  if (what === "next") {
    return (
      <p class="buttons">
        {bench.nodes.map((node) => choice(node, node))}
        {choice("nobody", words.nobody)}
      </p>
    );
  }
  const submit = (event: Event) => {
    event.preventDefault();
    judge(said || (what === "nodes" ? "nobody" : ""));
  };
  if (what === "nodes") {
    const names = said.split(",").filter(Boolean);
    const turn = (node: string) =>
      say((names.includes(node) ? names.filter((name) => name !== node) : [...names, node]).join());
    return (
      <form class="buttons" onSubmit={submit}>
        {bench.nodes.map((node) => (
          <label key={node}>
            <input type="checkbox" checked={names.includes(node)} onChange={() => turn(node)} />{" "}
            {node}
          </label>
        ))}
        <button type="submit" class={names.length > 0 ? "main" : ""}>
          {names.length > 0 ? words.check : words.nobody}
        </button>
      </form>
    );
  }
  return (
    <form class="buttons" onSubmit={submit}>
      <label>
        <span class="hidden">{words.answer}</span>
        <input
          inputMode="decimal"
          size={6}
          value={said}
          onInput={(event) => say(event.currentTarget.value)}
        />{" "}
        {words.units[what]}
      </label>
      <button type="submit" class="main" disabled={!said.trim()}>
        {words.check}
      </button>
    </form>
  );
}
