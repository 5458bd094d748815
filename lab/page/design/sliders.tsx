// Sliders for durations, the price of downtime and the size of the data. They stop at round values.

import { useState } from "preact/hooks";
import { digits, duration, useTexts, useWords } from "../words";
import type { Draft } from "./draft";
import type { Amount, Drawing, Slider } from "./types";
import { TEXTS } from "./words";

const times = (unit: number, counts: number[]): number[] => counts.map((count) => count * unit);
const ROUND_SECONDS = [
  ...[0.01, 0.02, 0.05, 0.1, 0.2, 0.3, 0.5, 1, 1.5, 2, 3, 4, 5, 7, 10, 15, 20, 30, 45],
  ...times(60, [1, 1.5, 2, 3, 5, 10, 15, 20, 30]),
  ...times(3600, [1, 2, 3, 4, 6, 8, 12]),
  ...times(86_400, [1, 2, 3, 7, 14, 30, 60, 90, 180]),
  ...times(365.25 * 86_400, [1, 2, 3, 5, 10, 20, 50, 100]),
];

const decades = (from: number, count: number): number[] =>
  Array.from({ length: count }, (_, power) => times(from * 10 ** power, [1, 2, 3, 5, 7])).flat();
/** Of an hour of downtime. */
export const PRICES = [...decades(10, 5), 1e6];
const SIZES = [...decades(1e8, 6), 1e14];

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

export function Duration({ slider, draft }: { slider: Slider; draft: Draft }) {
  const words = useWords();
  const { id, min, max } = slider;
  return (
    <Stepped
      {...slider}
      stops={[min, ...ROUND_SECONDS.filter((stop) => stop > min && stop < max), max]}
      format={(seconds) => duration(seconds, words)}
      set={(value) => draft.edit({ do: "set", slider: id, value })}
    />
  );
}

function bytes(count: number): string {
  const units = ["B", "kB", "MB", "GB", "TB", "PB"];
  const power = Math.min(Math.max(Math.floor(Math.log10(count) / 3), 0), units.length - 1);
  return `${digits(count / 1000 ** power)} ${units[power]}`;
}

export function Amounts({ drawing, draft }: { drawing: Drawing; draft: Draft }) {
  const texts = useTexts(TEXTS);
  const language = useWords().code;
  const money = (price: number) => `${price.toLocaleString(language)} ${drawing.cost.currency}`;
  const slider = ({ amount, value, is_assumed }: Amount) => (
    <Stepped
      key={amount}
      id={amount}
      label={texts.amounts[amount] + (is_assumed ? ` (${texts.assumed})` : "")}
      value={value}
      stops={amount === "price" ? PRICES : SIZES}
      format={amount === "price" ? money : bytes}
      set={(value) => draft.edit({ do: "set-amount", amount, value })}
    />
  );
  return <>{drawing.amounts.map(slider)}</>;
}

interface SteppedProps {
  id: string;
  label: string;
  help?: string;
  value: number;
  stops: number[];
  format(value: number): string;
  set(value: number): Promise<void>;
}

function Stepped({ id, label, help, stops, format, ...props }: SteppedProps) {
  /** The value under the pointer, until the engine has applied or refused it. */
  const [pending, setPending] = useState<number>();
  const value = pending ?? props.value;
  const set = async (value: number) => {
    setPending(value);
    await props.set(value);
    setPending((latest) => (latest === value ? undefined : latest));
  };
  const distances = stops.map((stop) => Math.abs(stop - value));
  return (
    <label title={help}>
      <span>{label}</span> <b>{format(value)}</b>
      <input
        type="range"
        name={id}
        aria-valuetext={format(value)}
        max={stops.length - 1}
        value={distances.indexOf(Math.min(...distances))}
        onInput={(event) => set(stops[event.currentTarget.valueAsNumber] ?? value)}
      />
    </label>
  );
}
