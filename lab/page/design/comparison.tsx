// Pinned designs side by side, each compared with the first in a sentence.

import { useLayoutEffect, useState } from "preact/hooks";
import { ask, latest } from "../engine";
import { duration, useTexts, useWords } from "../words";
import type { Outcome } from "./estimates";
import { Result } from "./result";
import type { Drawing, Source } from "./types";
import { TEXTS } from "./words";

export interface Pin extends Source {
  title: string;
  /** For the summary of its layout and settings. */
  drawing: Drawing;
}

export interface Column {
  pin: Pin;
  outcome: Outcome;
  isPinned: boolean;
}

interface Props {
  columns: Column[];
  open(pin: Pin): void;
  remove(pin: Pin): void;
}

export function Comparison({ columns, open, remove }: Props) {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const [first, ...others] = columns;
  const sliders = columns.flatMap(({ pin }) => pin.drawing.sliders);
  const differing = ({ drawing }: Pin) =>
    drawing.sliders.filter((own) =>
      sliders.some(({ id, value }) => id === own.id && value !== own.value),
    );
  return (
    <section class="comparison" id="comparison">
      <h2>{words.side_by_side}</h2>
      {others.length === 0 && <p>{texts.change_it}</p>}
      {first && others.map((other) => <Sentence key={other.pin.title} pair={[first, other]} />)}
      <div class="columns">
        {columns.map(({ pin, outcome, isPinned }) => (
          <article key={pin.title}>
            <header class="buttons">
              <h3>{pin.title}</h3>
              {isPinned && (
                <>
                  <button type="button" onClick={() => open(pin)}>
                    {texts.open}
                  </button>
                  <button
                    type="button"
                    aria-label={words.remove(pin.title)}
                    onClick={() => remove(pin)}
                  >
                    ✕
                  </button>
                </>
              )}
            </header>
            <Placement drawing={pin.drawing} />
            {differing(pin).map(({ id, label, value }) => (
              <p key={id}>
                {label}: <b>{duration(value, words)}</b>
              </p>
            ))}
            <Result outcome={outcome} />
          </article>
        ))}
      </div>
    </section>
  );
}

function Placement({ drawing: { machines } }: { drawing: Drawing }) {
  return (
    <p class="buttons placement">
      {[...new Set(machines.map(({ site }) => site))].sort().map((name) => (
        <span key={name}>
          {name && `${name}: `}
          {machines
            .filter(({ site }) => site === name)
            .map((machine) => machine.name)
            .join(", ")}
        </span>
      ))}
    </p>
  );
}

function Sentence({ pair }: { pair: [Column, Column] }) {
  const words = useWords();
  const [says, setSays] = useState<string>();
  useLayoutEffect(
    () => {
      setSays(undefined);
      const designs = pair.flatMap(({ pin, outcome: { estimate } }) =>
        estimate ? [{ name: pin.title, estimate }] : [],
      );
      if (designs.length < 2) {
        return;
      }
      return latest(
        ask<{ says: string }>({ ask: "compare", language: words.code, designs }),
        ({ says }) => setSays(says),
        ({ message }) => setSays(message),
      );
    },
    pair.map(({ outcome }) => outcome.estimate),
  );
  return pair.some(({ outcome }) => outcome.problem) ? null : (
    <p class="sentence">{says ?? words.studying}</p>
  );
}
