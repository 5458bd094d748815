// Keyboard focus, which a browser drops when the focused element is removed or disabled.

import { useLayoutEffect } from "preact/hooks";

/** Moves lost focus to the nearest ancestor that still exists, so that Tab continues from there. */
export function keepFocus(): void {
  let path: HTMLElement[] = [];
  addEventListener("focusin", (event) => {
    path = event.composedPath().filter((target) => target instanceof HTMLElement);
  });
  const isUsable = (element: HTMLElement) =>
    element.isConnected && !element.closest(":disabled, [inert]");
  const observer = new MutationObserver(() => {
    const [focused] = path;
    if (!focused || isUsable(focused)) {
      return;
    }
    const ancestor = path.find(isUsable);
    const heir = ancestor === document.body ? document.querySelector("main") : ancestor;
    if (heir && heir.tabIndex < 0) {
      heir.tabIndex = -1;
    }
    heir?.focus({ preventScroll: true });
  });
  observer.observe(document.body, {
    subtree: true,
    childList: true,
    attributeFilter: ["disabled", "inert"],
  });
}

/** When the calling panel closes, returns the focus to the element that opened it. */
export function useFocusReturn(): void {
  useLayoutEffect(() => {
    const opener = document.activeElement;
    // A modal dialog blocks focus until it has left the document.
    return () =>
      queueMicrotask(() => opener instanceof HTMLElement && opener.focus({ preventScroll: true }));
  }, []);
}
