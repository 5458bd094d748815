import { createContext } from "preact";
import { useContext } from "preact/hooks";
import { en, type Words } from "./en";
import { ko } from "./ko";

export type { Words };

export const LANGUAGES = { en, ko };
export type Code = keyof typeof LANGUAGES;

export const Language = createContext<Words>(en);

/** The texts of the selected language. */
export function useWords(): Words {
  return useContext(Language);
}

/** A time in two or three digits, in the unit that suits it. */
export function duration(seconds: number, words: Words): string {
  const { ms, s, min, h, d, y } = words.durations;
  if (seconds === 0) {
    return `0 ${s}`;
  }
  const steps: [number, number, string][] = [
    [1, 0.001, ms],
    [120, 1, s],
    [7200, 60, min],
    [172_800, 3600, h],
    [31_557_600, 86_400, d],
    [Number.POSITIVE_INFINITY, 31_557_600, y],
  ];
  for (const [below, unit, name] of steps) {
    if (seconds < below) {
      return `${digits(seconds / unit)} ${name}`;
    }
  }
  return "∞";
}

/** Three digits at most, with no more than one decimal place. */
export function digits(number: number): string {
  return number < 9.95 ? String(Math.round(number * 10) / 10) : String(Math.round(number));
}

/** Minutes and seconds from the beginning. */
export function clock(seconds: number): string {
  const tenths = Math.round(seconds * 10);
  const [h, min, s] = [
    Math.floor(tenths / 36_000),
    Math.floor(tenths / 600) % 60,
    (tenths % 600) / 10,
  ];
  const rest = `${String(min).padStart(2, "0")}:${s.toFixed(1).padStart(4, "0")}`;
  return h > 0 ? `${h}:${rest}` : rest;
}

/** A view's texts in the current language. */
export function useTexts<T>(texts: Record<Code, T>): T {
  return texts[useWords().code as Code];
}
