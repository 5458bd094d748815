// The controls for an answer: buttons, check boxes or a field.

import { useState } from "preact/hooks";
import { useTexts } from "../words";
import type { Asked } from "./answers";
import { TEXTS } from "./words";

export function Form({ asked, answer }: { asked: Asked; answer(said: string): void }) {
  const texts = useTexts(TEXTS);
  const [typed, setTyped] = useState("");
  const [checked, setChecked] = useState<string[]>([]);
  const { choices, ask } = asked;
  const isSet = ask.what === "nodes";
  if (choices.length > 0 && !isSet) {
    return (
      <p class={`buttons choices ${ask.what === "state" ? "words" : ""}`}>
        {choices.map(({ said, label }) => (
          <button key={said} type="button" onClick={() => answer(said)}>
            {label}
          </button>
        ))}
      </p>
    );
  }
  const none = choices.at(-1)?.said;
  const toggle = (said: string) => {
    const others = checked.filter((choice) => choice !== said && choice !== none && said !== none);
    setChecked(checked.includes(said) ? others : [...others, said]);
  };
  const given = isSet ? checked.join(", ") : typed.trim();
  const submit = (event: Event) => {
    event.preventDefault();
    answer(given);
  };
  return (
    <form onSubmit={submit}>
      <p class="soft">{isSet ? texts.select_all : asked.help}</p>
      <p class="buttons">
        {choices.map(({ said, label }) => (
          <label key={said}>
            <input type="checkbox" checked={checked.includes(said)} onChange={() => toggle(said)} />{" "}
            {label}
          </label>
        ))}
        {!isSet && (
          <label>
            <span class="hidden">{texts.answer}</span>
            <input
              inputMode="decimal"
              size={6}
              value={typed}
              onInput={(event) => setTyped(event.currentTarget.value)}
            />{" "}
            {texts.units[ask.what]}
          </label>
        )}
        <button type="submit" class="main" disabled={!given}>
          {texts.submit}
        </button>
      </p>
    </form>
  );
}
