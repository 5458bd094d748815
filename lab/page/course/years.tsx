// A typical year of each design, with a mark for each outage.

import type { Year } from "../answers";
import { duration, useTexts, useWords } from "../words";
import type { Step } from "./answers";
import { useAnswer } from "./use-answer";
import { TEXTS } from "./words";

export function Years({ rows }: { rows: Step["estimates"] }) {
  const texts = useTexts(TEXTS);
  const month = new Intl.DateTimeFormat(useWords().code, { month: "short", timeZone: "UTC" });
  return (
    <figure class="years">
      {rows.map((row) => (
        <Strip key={row.label} {...row} />
      ))}
      <p class="months" aria-hidden="true">
        {Array.from({ length: 12 }, (_, index) => (
          <span key={index}>{month.format(Date.UTC(2001, index))}</span>
        ))}
      </p>
      <figcaption>{texts.one_year}</figcaption>
    </figure>
  );
}

function Strip({ label, cluster: { subject } }: Step["estimates"][number]) {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const { answer, problem } = useAnswer<Year>({ ask: "year", language: words.code, subject }, true);
  const outages = Object.values(answer?.outages ?? {})[0] ?? [];
  const share = (seconds: number) => `${(100 * seconds) / (answer?.year_s ?? 1)}%`;
  const down = outages.reduce((sum, [from, until]) => sum + until - from, 0);
  return (
    <div>
      <p>
        <b>{label}</b>{" "}
        <span>
          {answer
            ? texts.outages(outages.length, duration(down, words))
            : (problem?.message ?? texts.computing)}
        </span>
      </p>
      <div class="year" aria-hidden="true">
        {outages.map(([from, until]) => (
          <i key={from} style={{ left: share(from), width: share(until - from) }} />
        ))}
      </div>
    </div>
  );
}
