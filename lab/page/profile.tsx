// The choice of a failure profile.

import { useShell } from "./shell";
import { useWords } from "./words";

export function Profile({ value, choose }: { value: string; choose(profile: string): void }) {
  const words = useWords();
  // A scenario may also name a file.
  const profiles = new Set([...(useShell().menu?.profiles ?? []), value]);
  return (
    <label class="profile">
      {words.profile}{" "}
      <select value={value} onChange={(event) => choose(event.currentTarget.value)}>
        {[...profiles].map((name) => (
          <option key={name} value={name}>
            {name === "none" ? words.no_profile : name}
          </option>
        ))}
      </select>
    </label>
  );
}
