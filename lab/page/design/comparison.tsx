// Pinned designs side by side, below the recommendation and the table of `quorate compare`.

import { duration, useTexts, useWords } from "../words";
import { Decision } from "./decision";
import type { Outcome } from "./estimates";
import { Result } from "./result";
import type { Drawing, Source } from "./types";
import { useComparison } from "./use-comparison";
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
  const sound = columns.filter(({ outcome }) => !outcome.problem).map(({ pin }) => pin);
  const decided = useComparison(sound);
  const compared = decided.stage === "refined" && !decided.isStale ? decided.compared : undefined;
  const title = (pin: Pin) => compared?.names[sound.indexOf(pin)] ?? pin.title;
  const sliders = columns.flatMap(({ pin }) => pin.drawing.sliders);
  const differing = ({ drawing }: Pin) =>
    drawing.sliders.filter((slider) =>
      sliders.some(({ id, value }) => id === slider.id && value !== slider.value),
    );
  return (
    <section class="comparison" id="comparison">
      <h2>{words.side_by_side}</h2>
      {columns.length === 1 && <p>{texts.change_it}</p>}
      {sound.length > 1 && <Decision decided={decided} name="comparison" />}
      {compared && <p class="soft">{texts.separate_estimates}</p>}
      <div class="columns">
        {columns.map(({ pin, outcome, isPinned }) => (
          <article key={pin.title}>
            <header class="buttons">
              <h3>{title(pin)}</h3>
              {!isPinned && compared && <span class="soft">{pin.title}</span>}
              {isPinned && (
                <>
                  <button type="button" onClick={() => open(pin)}>
                    {texts.open}
                  </button>
                  <button
                    type="button"
                    aria-label={words.remove(title(pin))}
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
