import { save } from "../save";
import { useShell } from "../shell";
import { useTexts } from "../words";
import { first } from "./results";
import { TEXTS } from "./words";

/** The student's name and score, and the button that saves the answers. */
export function Student() {
  const texts = useTexts(TEXTS);
  const { results, setResults } = useShell();
  const answered = first(results);
  const right = [...answered.values()].filter(Boolean).length;
  return (
    <p class="buttons">
      <label>
        {texts.your_name}{" "}
        <input
          value={results.student}
          onInput={(event) => setResults({ ...results, student: event.currentTarget.value })}
        />
      </label>
      {answered.size > 0 && (
        <>
          <span>{texts.score(right, answered.size)}</span>
          <button
            type="button"
            disabled={!results.student.trim()}
            onClick={() => save(`${results.student}.json`, JSON.stringify(results, null, 2))}
          >
            {texts.save}
          </button>
        </>
      )}
    </p>
  );
}
