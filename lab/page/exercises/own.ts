// Teachers' own exercises: packed into the page, or opened from a file.

import type { Subject } from "../answers";
import type { Task } from "../situation";

function packed(): Task[] {
  try {
    const all = JSON.parse(
      document.getElementById("quorate-exercises")?.textContent ?? "[]",
    ) as Task[];
    return all.filter(({ name, text }) => typeof name === "string" && typeof text === "string");
  } catch {
    return [];
  }
}

export const PACKED = packed();

/** Adds the file of a packed exercise, which a link may only name. */
export function withText(task: Task): Task {
  return { ...PACKED.find(({ name }) => name === task.name), ...task };
}

/** The exercise in an opened file, unless that is a scenario. Saved answers name the file. */
export function taskIn(subject: Subject): Task | undefined {
  const isExercise = "text" in subject && /^\s*(ask\s*[=.]|\[ask\]|lesson\s*=)/m.test(subject.text);
  return isExercise ? { name: `${subject.name}.toml`, text: subject.text } : undefined;
}
