// Keyboard shortcuts of the board, and the dialog that lists them.

import { useLayoutEffect, useState } from "preact/hooks";
import { usePermit } from "../board/permit";
import { Dialog } from "../dialog";
import { IS_RECORDED } from "../exercises/recorded";
import { has } from "../story";
import { useTexts, useWords } from "../words";
import type { Simulation } from "./simulation";
import { TEXTS } from "./words";

/** Does the focused element use this key itself? */
function isTaken({ target, key }: KeyboardEvent): boolean {
  const within = (selector: string) =>
    target instanceof Element && target.closest(selector) !== null;
  if (within(".time-axis")) {
    return false;
  }
  return (
    within("dialog, textarea, select, input:not([type=checkbox])") ||
    (key === " " && within("button, summary, input, [role=button]"))
  );
}

export function Shortcuts({ simulation, isLocked }: { simulation: Simulation; isLocked: boolean }) {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const permit = usePermit();
  const [isOpen, setOpen] = useState(false);
  const { topology, moment, clock } = simulation;
  const actions: Record<string, () => void> = {
    " ": simulation.togglePlay,
    ArrowLeft: () => clock.step(-1),
    ArrowRight: () => clock.step(1),
    ...(IS_RECORDED ? {} : { "Ctrl+z": () => simulation.undo(1) }),
    Escape: () => simulation.selectNode(undefined),
    "?": () => setOpen(true),
  };
  topology?.nodes.slice(0, 9).forEach((name, node) => {
    const step = {
      do: moment && has(moment, "node.up", node) ? "power_off" : "start",
      nodes: [name],
    };
    actions[node + 1] = () => permit(step) && simulation.act(step);
  });
  useLayoutEffect(() => {
    const press = (event: KeyboardEvent) => {
      const action = actions[`${event.ctrlKey || event.metaKey ? "Ctrl+" : ""}${event.key}`];
      if (action && !isLocked && !event.altKey && !event.defaultPrevented && !isTaken(event)) {
        event.preventDefault();
        action();
      }
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  });
  const listed = {
    Space: `${words.play}, ${words.pause}`,
    "←": words.back,
    "→": words.next,
    "1 … 9": texts.power,
    ...(IS_RECORDED ? {} : { "Ctrl+Z": words.undo }),
    Esc: words.close,
    "?": texts.shortcuts,
  };
  return (
    <>
      <button
        type="button"
        class="help"
        aria-label={texts.shortcuts}
        title={texts.shortcuts}
        onClick={() => setOpen(true)}
      >
        ?
      </button>
      {isOpen && (
        <Dialog title={texts.shortcuts} close={() => setOpen(false)}>
          {Object.entries(listed).map(([key, text]) => (
            <p key={key} class="shortcut">
              <kbd>{key}</kbd> {text}
            </p>
          ))}
        </Dialog>
      )}
    </>
  );
}
