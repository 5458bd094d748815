import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { useFocusReturn } from "./focus";
import { useWords } from "./words";

/** A window over the page; Escape closes it. */
export function Dialog(props: { title: string; close(): void; children: ComponentChildren }) {
  const words = useWords();
  const dialog = useRef<HTMLDialogElement>(null);
  useFocusReturn();
  useEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} aria-label={props.title} onClose={props.close}>
      <header>
        <h2>{props.title}</h2>
        <button type="button" onClick={props.close}>
          {words.close}
        </button>
      </header>
      {props.children}
    </dialog>
  );
}
