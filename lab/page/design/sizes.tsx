// The current design at each size, beside the sliders that decide most.

import { useTexts } from "../words";
import { Decision } from "./decision";
import type { Draft } from "./draft";
import { fileName } from "./editor";
import { Amounts, Duration } from "./sliders";
import type { Drawing, Slider, Source } from "./types";
import { useComparison } from "./use-comparison";
import { TEXTS } from "./words";

interface Props {
  source: Source;
  drawing: Drawing;
  /** The group that is resized, and its MTBF and MTTR. */
  group: string;
  sliders: Slider[];
  draft: Draft;
  close(): void;
}

export function Sizes({ source, drawing, group, sliders, draft, close }: Props) {
  const texts = useTexts(TEXTS);
  const path = group === drawing.machines[0]?.group ? "nodes" : `node.${group}.count`;
  const decided = useComparison([source], { path, unpriced: drawing.unpriced });
  const option = path === "nodes" ? "--nodes " : `--set witness=false --set ${path}=`;
  // A target takes the place of the example price, so only a stated one has a known choice.
  const price = drawing.amounts.find(({ amount, is_assumed }) => amount === "price" && !is_assumed);
  return (
    <section class="comparison sizes">
      <header class="buttons">
        <h2>{texts.sizes_of(group)}</h2>
        <button type="button" onClick={close}>
          {texts.close}
        </button>
      </header>
      <div class="sliders" inert={source !== draft.source}>
        <Amounts drawing={drawing} draft={draft} />
        {sliders.map((slider) => (
          <Duration key={slider.id} slider={slider} draft={draft} />
        ))}
      </div>
      <Decision
        decided={decided}
        name={fileName(source).replace(/\.toml$/, "")}
        price={price?.value}
      />
      {decided.stage === "refined" && !decided.isStale && (
        <p class="soft">
          {texts.run}{" "}
          <code>
            quorate compare {fileName(source)} {option + decided.compared.values.join()}
          </code>
        </p>
      )}
    </section>
  );
}
