// The recommendation, the table and the figure of causes of `quorate compare`, and its report.

import { Problem } from "../problem";
import { save } from "../save";
import { useTexts } from "../words";
import { Causes } from "./causes";
import { Facts, Table, Verdict } from "./summary";
import type { Compared, PricedChoice } from "./types";
import type { Decided } from "./use-comparison";
import { TEXTS } from "./words";

interface Props {
  decided: Decided & { isStale: boolean };
  /** That of the saved report. */
  name: string;
  /** The current price of an hour of downtime. */
  price?: number | undefined;
}

export function Decision({ decided, name, price }: Props) {
  const texts = useTexts(TEXTS);
  if (decided.stage === "failed") {
    return <Problem problem={decided.problem} />;
  }
  const stage = decided.isStale ? "stale" : decided.stage;
  return (
    <div class="decision" data-stage={stage}>
      {stage !== "refined" && (
        <p class="progress-note">
          <span role="status">{texts.comparing[stage]}</span>
          <progress aria-label={texts.progress} value={decided.done ?? 0} />
        </p>
      )}
      {decided.stage === "rough" && <Table summary={decided.summary} />}
      {decided.stage === "repriced" && <Repriced compared={decided.compared} price={price} />}
      {decided.stage === "refined" && <Answer compared={decided.compared} name={name} />}
    </div>
  );
}

function Answer({ compared, name }: { compared: Compared; name: string }) {
  const texts = useTexts(TEXTS);
  return (
    <div class="answer">
      <div>
        <Verdict summary={compared.summary} />
        <Table summary={compared.summary} />
        <Facts summary={compared.summary} />
        <button
          type="button"
          onClick={() => save(`${name}-report.html`, compared.report, "text/html")}
        >
          {texts.save_report}
        </button>
      </div>
      {compared.causes && <Causes causes={compared.causes} />}
    </div>
  );
}

/** Costs are linear in the price, so a design that wins at two prices wins between them. */
function choiceAt(choices: PricedChoice[], price: number): PricedChoice | undefined {
  const below = choices.findLast((choice) => choice.price <= price);
  const above = choices.find((choice) => choice.price >= price);
  if (!below || !above || below.recommended !== above.recommended) {
    return undefined;
  }
  const verdict = above.verdict.filter((sentence) => below.verdict.includes(sentence));
  return below === above ? above : { ...above, verdict, table: null };
}

/** The choice at the new price. What depends on the old one is left out. */
function Repriced({ compared, price }: { compared: Compared; price: number | undefined }) {
  const choice = price === undefined ? undefined : choiceAt(compared.choices, price);
  const { causes } = compared;
  const bars = causes?.bars.map((bar) => ({ ...bar, is_recommended: false })) ?? [];
  return (
    <div class="answer">
      <div>
        {choice?.verdict[0] && <Verdict summary={choice} />}
        {choice && <Table summary={choice} />}
      </div>
      {causes && <Causes causes={{ ...causes, title: "", bars }} />}
    </div>
  );
}
