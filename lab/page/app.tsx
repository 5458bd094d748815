// The page: the language, the address and the current view.

import { useEffect, useState } from "preact/hooks";
import type { Problem as Failure, Menu } from "./answers";
import { Course } from "./course/course";
import { Design } from "./design/design";
import { ask, latest } from "./engine";
import { HAS_COURSE } from "./exercises/recorded";
import { keep, type Results, results as storedResults } from "./exercises/results";
import { Problem } from "./problem";
import { Sandbox } from "./sandbox/sandbox";
import { kept } from "./save";
import { type Route, Shell } from "./shell";
import { linked } from "./situation";
import { type Code, LANGUAGES, Language } from "./words";

function firstLanguage(): Code {
  const code = kept.get("quorate-language") ?? navigator.language.slice(0, 2);
  return code in LANGUAGES ? (code as Code) : "en";
}

async function routeOf(hash: string): Promise<Route> {
  const view = hash.slice(1) || (HAS_COURSE ? "course" : "");
  if (view === "course" || view === "design") {
    return { view };
  }
  const lesson = /^course=(\d+)(?:\.(\d+))?$/.exec(view);
  if (lesson) {
    return { view: "course", lesson: [Number(lesson[1]), Number(lesson[2] ?? 0)] };
  }
  return { view: "sandbox", ...(await linked(hash)) };
}

export function App() {
  const [language, setLanguage] = useState(firstLanguage);
  const [route, setRoute] = useState<Route>();
  const [menu, setMenu] = useState<Menu>();
  const [problem, setProblem] = useState<Failure>();
  const [results, showResults] = useState(storedResults);
  const setResults = (results: Results) => {
    keep(results);
    showResults(results);
  };
  const navigate = (route: Route) => {
    history.pushState(null, "", route.view === "sandbox" ? "#" : `#${route.view}`);
    setRoute(route);
  };

  useEffect(() => {
    const follow = () => routeOf(location.hash).then(setRoute);
    follow();
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  useEffect(() => {
    document.documentElement.lang = language;
    kept.set("quorate-language", language);
  }, [language]);
  useEffect(() => latest(ask<Menu>({ ask: "menu", language }), setMenu, setProblem), [language]);

  return (
    <Language.Provider value={LANGUAGES[language]}>
      {problem && <Problem problem={problem} />}
      {route && (
        <Shell.Provider value={{ route, navigate, menu, results, setResults, setLanguage }}>
          {route.view === "course" && <Course />}
          {route.view === "sandbox" && <Sandbox />}
          {route.view === "design" && <Design />}
        </Shell.Provider>
      )}
    </Language.Provider>
  );
}
