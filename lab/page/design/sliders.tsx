// Sliders for MTBF, MTTR and timeouts, which stop at round durations.

import { useState } from "preact/hooks";
import { duration, useTexts, useWords } from "../words";
import type { Draft } from "./draft";
import type { Slider } from "./types";
import { TEXTS } from "./words";

const times = (unit: number, counts: number[]): number[] => counts.map((count) => count * unit);
const ROUND_SECONDS = [
  ...[0.01, 0.02, 0.05, 0.1, 0.2, 0.3, 0.5, 1, 1.5, 2, 3, 4, 5, 7, 10, 15, 20, 30, 45],
  ...times(60, [1, 1.5, 2, 3, 5, 10, 15, 20, 30]),
  ...times(3600, [1, 2, 3, 4, 6, 8, 12]),
  ...times(86_400, [1, 2, 3, 7, 14, 30, 60, 90, 180]),
  ...times(365.25 * 86_400, [1, 2, 3, 5, 10, 20, 50, 100]),
];

export function Sliders({ sliders, draft }: { sliders: Slider[]; draft: Draft }) {
  const texts = useTexts(TEXTS);
  return (
    <>
      {[...new Set(sliders.map(({ section }) => section))].map((name) => (
        <fieldset key={name} class="sliders">
          <legend>{texts.sections[name]}</legend>
          {sliders
            .filter(({ section }) => section === name)
            .map((slider) => (
              <Duration key={slider.id} slider={slider} draft={draft} />
            ))}
        </fieldset>
      ))}
    </>
  );
}

function Duration({ slider, draft }: { slider: Slider; draft: Draft }) {
  const words = useWords();
  /** The value under the pointer, until the engine has applied or refused it. */
  const [pending, setPending] = useState<number>();
  const { id, label, help, min, max } = slider;
  const value = pending ?? slider.value;
  const stops = [min, ...ROUND_SECONDS.filter((stop) => stop > min && stop < max), max];
  const set = async (value: number) => {
    setPending(value);
    await draft.edit({ do: "set", slider: id, value });
    setPending((latest) => (latest === value ? undefined : latest));
  };
  const distances = stops.map((stop) => Math.abs(stop - value));
  return (
    <label title={help}>
      <span>{label}</span> <b>{duration(value, words)}</b>
      <input
        type="range"
        name={id}
        aria-valuetext={duration(value, words)}
        max={stops.length - 1}
        value={distances.indexOf(Math.min(...distances))}
        onInput={(event) => set(stops[event.currentTarget.valueAsNumber] ?? value)}
      />
    </label>
  );
}
