// The strip of recent writes on a card, and the sentence about lost writes.

import type { Topology } from "../answers";
import { duration, useTexts, useWords } from "../words";
import { type Holding, labelOf, SIGNS, secondsOf } from "./boxes";
import type { Ledger } from "./ledger";
import { TEXTS } from "./words";

type Texts = typeof TEXTS.en.writes;

/** The holdings whose amount a card states. */
const COUNTED = ["lost", "diverged", "lacks", "alone"] as const;
/** Earlier losses are only counted. */
const MOST_LOSSES = 2;

/** What tells a strip from the others; empty if it is the only kind. */
export function nameOf({ log, shards, isAmongOthers }: Ledger, texts: Texts): string {
  const shard = log.shard !== null && texts.shard(log.shard + 1, shards);
  return [isAmongOthers && log.part, shard].filter(Boolean).join(" ");
}

export function WriteBox({ holding, label }: { holding: Holding; label: string }) {
  return (
    <span class="write" data-holding={holding}>
      {SIGNS[holding] && <span class="sign">{SIGNS[holding]}</span>}
      {label}
    </span>
  );
}

export function Strip({ ledger, node }: { ledger: Ledger; node: number }) {
  const words = useWords();
  const texts = useTexts(TEXTS).writes;
  const place = ledger.log.nodes.indexOf(node);
  const boxes = ledger.boxes.map((box) => ({
    label: labelOf(box),
    holding: box.holdings[place] ?? "has",
  }));
  const spoken = boxes.map(({ label, holding }) => texts.box(label, texts.states[holding]));
  const amountOf = (holding: Holding) =>
    ledger.stretches
      .filter(({ holdings }) => holdings[place] === holding)
      .reduce((sum, { from_s, until_s }) => sum + until_s - from_s, 0);
  return (
    <div class="strip">
      <p class="amounts">
        <span>{nameOf(ledger, texts) || texts.title}</span>
        {COUNTED.filter(amountOf).map((holding) => (
          <b key={holding} data-holding={holding}>
            {texts.amounts[holding](duration(amountOf(holding), words))}
          </b>
        ))}
      </p>
      <p class="boxes" role="img" aria-label={spoken.join("; ") || texts.none}>
        {boxes.length === 0 && <span class="soft">{texts.none}</span>}
        {boxes.map((box, index) => (
          <WriteBox key={index} {...box} />
        ))}
      </p>
    </div>
  );
}

/** Names the lost writes, also after their boxes have left the strips. */
export function LostWrites({ topology, ledgers }: { topology: Topology; ledgers: Ledger[] }) {
  const words = useWords();
  const texts = useTexts(TEXTS).writes;
  const losses = ledgers
    .flatMap((ledger) => ledger.lost.map((span) => ({ span, name: nameOf(ledger, texts) })))
    .sort((a, b) => a.span.from_s - b.span.from_s);
  if (losses.length === 0) {
    return null;
  }
  const sentences = losses.slice(-MOST_LOSSES).map(({ span, name }) => {
    const amount = duration(span.until_s - span.from_s, words);
    const sentence = texts.loss(amount, labelOf(secondsOf(span)), topology.nodes[span.by ?? -1]);
    return name ? `(${name}) ${sentence}` : sentence;
  });
  return (
    <p class="lost-writes">
      <span aria-hidden="true">{SIGNS.lost} </span>
      {sentences.join(" ")}
      {losses.length > MOST_LOSSES && ` ${texts.earlier(losses.length - MOST_LOSSES)}`}
    </p>
  );
}
