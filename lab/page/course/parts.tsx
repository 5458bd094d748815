// Small pieces of a lesson: headings, definitions and tables.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Interval, Studied } from "../answers";
import { duration, useTexts, useWords } from "../words";
import type { Step, Term } from "./answers";
import { useAnswer } from "./use-answer";
import { TEXTS } from "./words";

/** Takes the focus when it appears, so that it is in view and is read aloud. */
export function Focused({ kind, children }: { kind: string; children: ComponentChildren }) {
  const element = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    element.current?.focus({ preventScroll: true });
    element.current?.scrollIntoView({ block: "nearest" });
  }, []);
  return (
    <div class={kind} ref={element} tabIndex={-1}>
      {children}
    </div>
  );
}

export function Title({ children }: { children: string }) {
  return (
    <Focused kind="lesson-title">
      <h2>{children}</h2>
    </Focused>
  );
}

export function Points({ points }: { points: string[] }) {
  return (
    <ul class="lesson-points">
      {points.map((point) => (
        <li key={point}>{point}</li>
      ))}
    </ul>
  );
}

export function Terms({ terms }: { terms: Term[] }) {
  return (
    <dl class="lesson-terms">
      {terms.map(({ term, means }) => (
        <div key={term}>
          <dt>{term}:</dt> <dd>{means}</dd>
        </div>
      ))}
    </dl>
  );
}

function Table({ columns, children }: { columns: string[]; children: ComponentChildren }) {
  return (
    <table class="lesson-table">
      <thead>
        <tr>
          {columns.map((column) => (
            <th key={column}>{column}</th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  );
}

export function Majorities({ rows }: { rows: [number, number][] }) {
  return (
    <Table columns={useTexts(TEXTS).majority_columns}>
      {rows.map(([total, needed]) => (
        <tr key={total}>
          <th>
            {total}{" "}
            {Array.from({ length: total }, (_, vote) => (
              <i key={vote} data-needed={vote < needed} />
            ))}
          </th>
          <td>{needed}</td>
          <td>{total - needed}</td>
        </tr>
      ))}
    </Table>
  );
}

export function Estimates({ rows }: { rows: Step["estimates"] }) {
  return (
    <Table columns={useTexts(TEXTS).estimate_columns}>
      {rows.map((row, index) => (
        <Estimate key={index} {...row} />
      ))}
    </Table>
  );
}

/** One number only if both ends of the interval read the same. */
function range([, ...ends]: Interval, format: (value: number) => string): string {
  return [...new Set(ends.map((end) => (end === null ? "?" : format(end))))].join(" – ");
}

function Estimate({ label, cluster: { subject } }: Step["estimates"][number]) {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const { answer, problem } = useAnswer<Studied>({ ask: "study", language: words.code, subject });
  const service = answer?.services[0];
  return (
    <tr>
      <th>{label}</th>
      {service ? (
        <>
          <td>{range(service.nines, (nines) => nines.toFixed(2))}</td>
          <td>{range(service.downtime_s_per_year, (seconds) => duration(seconds, words))}</td>
        </>
      ) : (
        <td colSpan={2}>{problem?.message ?? texts.computing}</td>
      )}
    </tr>
  );
}
