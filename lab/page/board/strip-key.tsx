// The legend of the strips, and the choice among them where the cards have no room for all.

import { useState } from "preact/hooks";
import { useTexts } from "../words";
import type { Ledger } from "./ledger";
import { nameOf, WriteBox } from "./strip";
import { TEXTS } from "./words";

const IN_LEGEND = ["has", "alone", "lacks", "diverged", "lost"] as const;
const MOST_STRIPS_ON_A_CARD = 2;

interface Choice {
  all: Ledger[];
  shown: Ledger;
  choose(index: number): void;
}

/** Undefined if all strips are shown. Until the user chooses, one with lost writes comes first. */
export function useStripChoice(all: Ledger[]): Choice | undefined {
  const [chosen, choose] = useState(-1);
  const nodes = all.flatMap(({ log }) => log.nodes);
  const isFull = (node: number) =>
    nodes.filter((other) => other === node).length > MOST_STRIPS_ON_A_CARD;
  const shown = all[chosen] ?? all.find(({ lost }) => lost.length > 0) ?? all[0];
  return shown && nodes.some(isFull) ? { all, shown, choose } : undefined;
}

export function StripKey({ choice }: { choice: Choice | undefined }) {
  const texts = useTexts(TEXTS).writes;
  return (
    <ul class="key">
      <li>{texts.legend}</li>
      {IN_LEGEND.map((holding) => (
        <li key={holding}>
          <span aria-hidden="true">
            <WriteBox holding={holding} label="7" />
            {holding === "lost" && <WriteBox holding="gone" label="7" />}
          </span>{" "}
          {texts.states[holding]}
        </li>
      ))}
      {choice && (
        <li>
          <label>
            {texts.shown}{" "}
            <select
              value={choice.all.indexOf(choice.shown)}
              onChange={(event) => choice.choose(event.currentTarget.selectedIndex)}
            >
              {choice.all.map((ledger, index) => (
                <option key={index} value={index}>
                  {nameOf(ledger, texts)}
                </option>
              ))}
            </select>
          </label>
        </li>
      )}
    </ul>
  );
}
