// The design being edited. Its text is the only state: the drawing is the engine's view of it.

import { useEffect, useRef, useState } from "preact/hooks";
import type { Problem, Subject } from "../answers";
import { ask, problemOf } from "../engine";
import { kept } from "../save";
import { useWords } from "../words";
import type { Drawing, Edit, Source } from "./types";

const STORAGE = "quorate-design";
const MAX_VERSIONS = 50;
/** Typed text is read after a pause of this length. */
const TYPING_MS = 250;

export interface Draft {
  /** The text in the editor. */
  source: Source | undefined;
  /** The last valid text, and its drawing. */
  valid: { source: Source; drawing: Drawing } | undefined;
  /** What is wrong with the text. */
  problem: Problem | undefined;
  /** Why the last edit was not made. */
  refusal: string | undefined;
  canUndo: boolean;
  open(subject: Subject): void;
  type(text: string): void;
  edit(edit: Edit): Promise<void>;
  refuse(reason: string): void;
  undo(): void;
}

/** The sources stored under a key; a damaged entry counts as none. */
export function storedSources<T extends Source>(key: string): T[] {
  try {
    const stored = JSON.parse(kept.get(key) ?? "[]") as T[];
    return stored.filter(({ name, text }) => typeof name === "string" && typeof text === "string");
  } catch {
    return [];
  }
}

/**
 * The history of Undo, which outlasts a visit to another view. It is changed in place, because
 * queued edits must see the result of those before them.
 */
const versions = storedSources(STORAGE);

function sliderOf(edit: Edit | undefined): string | undefined {
  if (edit?.do === "set-amount") {
    return edit.amount;
  }
  return edit?.do === "set" ? edit.slider : undefined;
}

export function useDraft(start: Subject | undefined): Draft {
  const language = useWords().code;
  const [source, setSource] = useState(versions.at(-1));
  const [valid, setValid] = useState<Draft["valid"]>();
  const [problem, setProblem] = useState<Problem>();
  const [refusal, refuse] = useState<string>();
  const queue = useRef(Promise.resolve());
  const lastEdit = useRef<Edit | undefined>(undefined);
  const lastGesture = useRef<string | undefined>(undefined);

  const enqueue = (job: () => Promise<void>): Promise<void> => {
    queue.current = queue.current.then(job).catch((error) => refuse(problemOf(error).message));
    return queue.current;
  };
  /** Consecutive changes by one gesture, such as a slider's drag, are undone together. */
  const record = (next: Source, gesture?: string) => {
    if (gesture && gesture === lastGesture.current) {
      versions.pop();
    }
    lastGesture.current = gesture;
    versions.push(next);
    versions.splice(0, versions.length - MAX_VERSIONS);
    kept.set(STORAGE, JSON.stringify([next]));
    refuse(undefined);
    setSource(next);
  };
  const show = (source: Source, drawing: Drawing) => {
    setValid({ source, drawing });
    setProblem(undefined);
  };
  const read = (source: Source) =>
    enqueue(async () => {
      if (source === versions.at(-1)) {
        await ask<Drawing>({ ask: "design", language, subject: source }).then(
          (drawing) => show(source, drawing),
          (error) => setProblem(problemOf(error)),
        );
      }
    });
  const open = (subject: Subject) => {
    if ("text" in subject) {
      const source = { name: subject.name, text: subject.text };
      record(source);
      read(source);
      return;
    }
    enqueue(async () => {
      const drawing = await ask<Drawing>({ ask: "design", language, subject });
      const source = {
        name: "design" in subject ? subject.design : drawing.name,
        text: drawing.text,
      };
      record(source);
      show(source, drawing);
    });
  };
  const type = (text: string) => {
    const typed = { name: source?.name ?? "design", text };
    record(typed, "typing");
    setTimeout(() => read(typed), TYPING_MS);
  };
  const edit = (edit: Edit) => {
    lastEdit.current = edit;
    return enqueue(async () => {
      const subject = versions.at(-1);
      const isSuperseded =
        edit !== lastEdit.current &&
        sliderOf(edit) &&
        sliderOf(edit) === sliderOf(lastEdit.current);
      if (!subject || isSuperseded) {
        return;
      }
      const drawing = await ask<Drawing>({ ask: "edit", language, subject, edit });
      // Text that was typed in the meantime wins.
      if (subject === versions.at(-1)) {
        // A stack is named after its parts, and so is its file.
        const isRenamed =
          edit.do === "set-part" && drawing.architecture.stack?.name === drawing.title;
        const edited = { name: isRenamed ? drawing.title : subject.name, text: drawing.text };
        record(edited, sliderOf(edit));
        show(edited, drawing);
      }
    });
  };
  const undo = () => {
    const [previous] = versions.length > 1 ? versions.splice(-2) : [];
    if (previous) {
      open(previous);
    }
  };

  useEffect(() => {
    if (start || !source) {
      open(start ?? { template: "galera" });
    }
  }, [start]);
  useEffect(() => {
    if (source) {
      read(source);
    }
  }, [language]);

  return {
    source,
    valid,
    problem,
    refusal,
    canUndo: versions.length > 1,
    open,
    type,
    edit,
    refuse,
    undo,
  };
}
