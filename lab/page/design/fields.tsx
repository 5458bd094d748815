// The demand, the target and the price of downtime.

import { useTexts } from "../words";
import type { Draft } from "./draft";
import type { Field } from "./types";
import { TEXTS } from "./words";

/** Examples, which also show the unit that a bare number gets. */
const EXAMPLES = {
  peak: "2000/s",
  rate: "",
  per_server: "",
  target: "99.95%",
  downtime_cost: "5000/h",
};

export function Fields({ fields, draft }: { fields: Field[]; draft: Draft }) {
  const texts = useTexts(TEXTS);
  return (
    <fieldset class="sliders fields">
      <legend>{texts.requirements}</legend>
      {fields.map(({ id, kind, tier, value }) => (
        <label key={id}>
          <span>
            {texts.fields[kind]}
            {tier && ` (${tier})`}
          </span>
          <input
            key={value}
            defaultValue={value}
            placeholder={EXAMPLES[kind] && texts.example(EXAMPLES[kind])}
            onChange={(event) =>
              draft.edit({ do: "write", field: id, value: event.currentTarget.value })
            }
          />
        </label>
      ))}
    </fieldset>
  );
}
