// The downtime of each design as a bar, stacked by groups of causes.

import { duration, useTexts, useWords } from "../words";
import type { ByCause } from "./types";
import { TEXTS } from "./words";

const letter = (index: number) => String.fromCharCode("A".charCodeAt(0) + index);

export function Causes({ causes: { title, subtitle, groups, bars, note } }: { causes: ByCause }) {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const longest = Math.max(...bars.map(({ seconds }) => seconds.reduce((sum, part) => sum + part)));
  return (
    <figure class="causes">
      <figcaption>
        <b>{title}</b> <span class="soft">{subtitle}</span>
      </figcaption>
      {bars.map(({ design, total, is_recommended, seconds }) => {
        const parts = groups
          .map(([group, name], index) => ({ group, name, index, length: seconds[index] ?? 0 }))
          .filter(({ length }) => length > 0)
          .map((part) => ({ ...part, says: `${part.name}: ${duration(part.length, words)}` }));
        return (
          <div key={design} data-recommended={is_recommended}>
            {design}: {total} {is_recommended && `· ${texts.recommended}`}
            <p role="img" aria-label={parts.map(({ says }) => says).join("; ")}>
              {parts.map(({ group, index, length, says }) => (
                <i
                  key={group}
                  data-group={group}
                  title={says}
                  style={{ width: `${(100 * length) / longest}%` }}
                >
                  <span>{letter(index)}</span>
                </i>
              ))}
            </p>
          </div>
        );
      })}
      <ul>
        {groups.map(([group, name], index) => (
          <li key={group}>
            <i data-group={group}>{letter(index)}</i> {name}
          </li>
        ))}
      </ul>
      {note && <p class="soft">{note}</p>}
    </figure>
  );
}
