// The scenario's text with line numbers, and an error shown at its line.

import { useRef } from "preact/hooks";
import { Problem } from "../problem";
import { useTexts } from "../words";
import type { Draft } from "./draft";
import type { Source } from "./types";
import { TEXTS } from "./words";

/** A file name that needs no quoting in a shell. */
export function fileName({ name }: Source): string {
  return `${name.replace(/[^\p{L}\p{N}_]+/gu, "-").replace(/^-/, "") || "design"}.toml`;
}

export function Editor({ source, draft }: { source: Source; draft: Draft }) {
  const texts = useTexts(TEXTS);
  const field = useRef<HTMLTextAreaElement>(null);
  const lines = source.text.split(/\r?\n/);
  const { problem } = draft;
  // An error may lie in a file that the scenario extends.
  const place = problem?.place?.file === source.name ? problem.place : undefined;
  const goTo = (line: number, column: number) => {
    const offset = lines
      .slice(0, line - 1)
      .reduce((sum, text) => sum + text.length + 1, column - 1);
    field.current?.setSelectionRange(offset, offset);
    field.current?.focus();
  };
  return (
    <section class="editor">
      <h2>{texts.text}</h2>
      <div class="code">
        {/* An invisible copy gives the field its size and carries the numbers and the mark. */}
        <div>
          <ol aria-hidden="true">
            {lines.map((line, index) => (
              <li key={index} class={index + 1 === place?.line ? "faulty" : ""}>
                {line}
              </li>
            ))}
          </ol>
          <textarea
            ref={field}
            aria-label={texts.text}
            aria-invalid={problem !== undefined}
            spellcheck={false}
            autocapitalize="off"
            value={source.text}
            onInput={(event) => draft.type(event.currentTarget.value)}
          />
        </div>
      </div>
      {problem ? (
        <Problem problem={problem} />
      ) : (
        <p class="soft">
          {texts.run} <code>quorate run {fileName(source)}</code>
        </p>
      )}
      {place && (
        <button type="button" onClick={() => goTo(place.line, place.column)}>
          {texts.go_to_line(place.line)}
        </button>
      )}
    </section>
  );
}
