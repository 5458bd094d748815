import type { Diagnostic } from "./answers";
import { type Code, useWords } from "./words";

/** The warnings and notes that the command line prints. Notes are folded away. */
export function Diagnostics({ all, isFolded }: { all: Diagnostic[]; isFolded?: boolean }) {
  const words = useWords();
  if (all.length === 0) {
    return null;
  }
  const texts = (list: Diagnostic[]) => [
    ...new Set(list.map((diagnostic) => diagnostic.text[words.code as Code])),
  ];
  const isNote = (diagnostic: Diagnostic) => isFolded || diagnostic.severity === "note";
  const warnings = texts(all.filter((diagnostic) => !isNote(diagnostic)));
  const notes = texts(all.filter(isNote));
  return (
    <div class="diagnostics">
      {warnings.map((text) => (
        <p key={text} class="warning">
          <b>{words.warning}:</b> {text}
        </p>
      ))}
      {notes.length > 0 && (
        <details>
          <summary>{words.notes(notes.length)}</summary>
          <ul>
            {notes.map((text) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
        </details>
      )}
    </div>
  );
}
