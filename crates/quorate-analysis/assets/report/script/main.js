// Draws the whole page, again whenever its language or its theme changes.
const figures = document.getElementById("figures");
const figuresLanguage = state.language;
const studyFigures = () => (figures ? section("figures", state.language === figuresLanguage ? null : make("p", { class: "soft" }, word("figures_untranslated")), figures) : null);
const controls = () => {
  const isDark = root.dataset.theme === "dark";
  const button = (id, text, click, more = {}) => make("button", { type: "button", id, on: { click }, ...more }, text);
  return [
    ...Object.entries(strings.language).filter(([code]) => code !== state.language)
      .map(([code, name]) => button("language", name, () => { state.language = code; draw("language"); }, { lang: code })),
    button("theme", isDark ? word("light") : word("dark"), () => { root.dataset.theme = isDark ? "light" : "dark"; draw("theme"); }),
    button("print", word("print"), () => window.print())];
};
// `focused` is the id of the control that caused the redraw, which keeps the keyboard focus.
const draw = (focused) => {
  root.lang = state.language;
  if (sheetTitle() !== data.title) document.title = sheetTitle();
  const first = sheet();
  const parts = [comparison, rootCauses, detailsOf("advise", "changes"), detailsOf("reasons", "matters"), studyFigures, appendix,
    detailsOf("slo", "objectives"), claims, detailsOf("explore", "survives"), outage, method];
  const details = make("div", { class: "details" }, parts.map((part) => part()));
  const pages = record() ? recordPages() : [first];
  document.getElementById("main").replaceChildren(...pages, record() ? recordAppendix(first, details) : details);
  document.getElementById("controls").replaceChildren(...controls());
  const sizes = pages.map(fitToPaper);
  if (sizes.every(Boolean)) for (const page of pages) page.style.setProperty("--print-size", `${Math.min(...sizes)}pt`);
  root.dataset.fits = sizes.every(Boolean) ? Math.min(...sizes) : "no";
  if (focused) document.getElementById(focused)?.focus({ preventScroll: true });
  root.dataset.drawn = String(1 + details.childElementCount);
};
const dark = window.matchMedia("(prefers-color-scheme: dark)");
root.dataset.theme = dark.matches ? "dark" : "light";
dark.addEventListener("change", () => { root.dataset.theme = dark.matches ? "dark" : "light"; draw(); });
// Paper shows every claim with its reason.
window.addEventListener("beforeprint", () => document.querySelectorAll("details.claim").forEach((d) => { d.open = true; d.dispatchEvent(new Event("toggle")); }));
draw();
