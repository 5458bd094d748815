// The largest rows of the risk table as bars. Each plays its incident in the sandbox.

import { useState } from "preact/hooks";
import { ask, problemOf } from "../engine";
import { useShell } from "../shell";
import { duration, useTexts, useWords } from "../words";
import type { Risk, Source } from "./types";
import { TEXTS } from "./words";

const SHOWN = 6;

export function Risks({ risks, source }: { risks: Risk[]; source: Source }) {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const { navigate } = useShell();
  const [refusal, refuse] = useState<string>();
  const play = ({ risk }: Risk) => {
    const subject = { name: source.name, text: source.text };
    ask<{ faults: string }>({ ask: "incident", language: words.code, subject, risk }).then(
      ({ faults }) =>
        navigate({ view: "sandbox", place: { subject, script: faults, acts: [], runs: true } }),
      (error) => refuse(problemOf(error).message),
    );
  };
  const down = ({ downtime_s_per_year: [mean] }: Risk) => mean;
  const largest = Math.max(...risks.map(down));
  const total = (rows: Risk[]) => rows.reduce((sum, risk) => sum + down(risk), 0);
  const rest = total(risks.slice(SHOWN));
  return (
    <section class="risks">
      <h3>{texts.risks}</h3>
      <p class="soft">{texts.risks_help(duration(total(risks), words))}</p>
      {risks.slice(0, SHOWN).map((risk) => (
        <button
          key={risk.cause}
          type="button"
          title={texts.risk_range(
            ...(risk.downtime_s_per_year.slice(1).map((end) => duration(end, words)) as [
              string,
              string,
            ]),
          )}
          style={{ "--share": down(risk) / largest }}
          onClick={() => play(risk)}
        >
          <span>{risk.cause}</span> <b>{duration(down(risk), words)}</b>
        </button>
      ))}
      {rest > 0 && (
        <p class="soft">{texts.other_risks(risks.length - SHOWN, duration(rest, words))}</p>
      )}
      {refusal && (
        <p class="bad" role="status">
          {refusal}
        </p>
      )}
    </section>
  );
}
