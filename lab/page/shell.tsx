// What all views share: navigation, the header, the engine's menu and the student's answers.

import { type ComponentChildren, createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Menu } from "./answers";
import { HAS_COURSE, IS_RECORDED } from "./exercises/recorded";
import type { Results } from "./exercises/results";
import { Icon } from "./icons";
import { kept } from "./save";
import type { Place, Task } from "./situation";
import { type Code, useWords } from "./words";

const VIEWS = ["course", "sandbox", "design"] as const;
/** Without an engine, the sandbox shows only exercises. */
const RECORDED_VIEWS = HAS_COURSE ? (["course", "sandbox"] as const) : (["sandbox"] as const);

/** A view, and what it is to open. */
export interface Route {
  view: (typeof VIEWS)[number];
  place?: Place | "broken";
  task?: Task;
  lesson?: [chapter: number, page: number];
}

interface Shared {
  route: Route;
  navigate(route: Route): void;
  menu: Menu | undefined;
  results: Results;
  setResults(results: Results): void;
  setLanguage(code: Code): void;
}

export const Shell = createContext<Shared | undefined>(undefined);

export function useShell(): Shared {
  const shared = useContext(Shell);
  if (!shared) {
    throw new Error("a view was rendered outside App");
  }
  return shared;
}

/** `children` is the view's title, and `tools` are its buttons. */
export function Header({
  children,
  tools,
}: {
  children?: ComponentChildren;
  tools?: ComponentChildren;
}) {
  const words = useWords();
  const { route, navigate, setLanguage } = useShell();
  const other = words.code === "en" ? "ko" : "en";
  const views = IS_RECORDED ? RECORDED_VIEWS.filter((view) => view !== route.view) : VIEWS;
  return (
    <header class="top">
      <div class="buttons views">
        {views.map((view) => (
          <button
            key={view}
            type="button"
            aria-current={view === route.view}
            onClick={() => view === route.view || navigate({ view })}
          >
            {IS_RECORDED && view === "sandbox" ? words.exercises : words.views[view]}
          </button>
        ))}
      </div>
      {children}
      <nav>
        {tools}
        <button type="button" lang={other} onClick={() => setLanguage(other)}>
          {words.language}
        </button>
        <button type="button" aria-label={words.theme} title={words.theme} onClick={toggleTheme}>
          <Icon name="theme" />
        </button>
      </nav>
    </header>
  );
}

function toggleTheme(): void {
  const root = document.documentElement;
  root.dataset.theme = root.dataset.theme === "dark" ? "light" : "dark";
  kept.set("quorate-theme", root.dataset.theme);
}
