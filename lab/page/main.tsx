import { render } from "preact";
import { App } from "./app";
import { keepFocus } from "./focus";
import { kept } from "./save";

const isDark = matchMedia("(prefers-color-scheme: dark)").matches;
document.documentElement.dataset.theme = kept.get("quorate-theme") ?? (isDark ? "dark" : "light");
keepFocus();
render(<App />, document.body);
