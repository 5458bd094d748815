// Lays out the two pages of a decision record, whose texts and figures the program has composed.
const record = () => data.record?.[state.language];
const answerTable = ({ header, rows, legend, chosen }) => {
  const line = (tag, cells) => make("tr", {}, cells.map((text, i) =>
    make(tag, { class: `${i ? "number" : "words"}${i === chosen ? " chosen" : ""}`, scope: tag === "th" ? "col" : null },
      tag === "th" && i === chosen ? make("small", {}, word("recommended")) : null, unbroken(text))));
  return make("div", { class: "block" },
    make("div", { class: "scroll", tabindex: "0" }, make("table", {}, make("thead", {}, line("th", header)), make("tbody", {}, rows.map((row) => line("td", row))))),
    legend.length ? make("p", { class: "legend" }, legend.join(" ")) : null);
};
const failureTable = ({ title, header, rows, legend }) => make("div", { class: "block failures" }, make("h2", {}, title),
  rows.length ? make("div", { class: "scroll", tabindex: "0" }, make("table", {},
    make("thead", {}, make("tr", {}, header.map((text) => make("th", { scope: "col" }, text)))),
    rows.map(({ cells, command }) => make("tbody", {}, make("tr", {}, cells.map((text) => make("td", {}, unbroken(text)))),
      make("tr", {}, make("td", { colspan: header.length }, commandBlock(command))))))) : null,
  make("p", { class: "legend" }, legend.join(" ")));
const recordFigure = (image) => (image ? make("div", { class: "block scroll plot", tabindex: "0" }, svgImage(image)) : null);
const answerPage = ({ kind, answer, warnings, causes, chosen }) => {
  const [headline, ...rest] = answer.verdict;
  const { panels, tables } = summary();
  return make("article", { class: "sheet record" }, sheetHeader(kind),
    make("div", { class: `answer ${answer.tone === "undecided" ? "open" : answer.tone}` }, make("p", { class: "headline" }, unbroken(headline)), rest.length ? make("p", {}, unbroken(rest.join(" "))) : null),
    answer.table ? answerTable(answer.table) : null,
    make("dl", { class: "block" }, answer.facts.map(({ label: term, text }, i) => [make("dt", {}, term === answer.facts[i - 1]?.label ? "" : term), make("dd", {}, unbroken(text))])),
    cautionList(warnings),
    // The lab cannot draw figures.
    recordFigure(causes) ?? (panels.length ? sheetPanels(tables[0].header.slice(1), panels) : null),
    chosen?.diagram ? make("div", { class: "block" }, make("h2", {}, chosen.diagram_title), make("div", { class: "diagram" }, svgImage(chosen.diagram))) : null);
};
const drillPage = ({ failures, lists }) => make("article", { class: "sheet record" }, failures ? failureTable(failures) : null,
  lists.map(({ title, items }) => make("div", { class: "block" }, make("h2", {}, title), make("ul", {}, items.map((text) => make("li", {}, unbroken(text)))))),
  make("div", { class: "block" }, make("h2", {}, word("reproduce")), data.commands.map(commandBlock)));
const recordPages = () => [answerPage(record()), ...(record().chosen ? [drillPage(record().chosen)] : [])];
// It starts open only if it has the answers of other commands, and is printed only while it is open.
const hasOtherAnswers = Object.keys(data.names ?? {}).length > 0;
const recordAppendix = (...parts) => make("details", { id: "appendix", open: (document.getElementById("appendix")?.open ?? hasOtherAnswers) ? "" : null },
  make("summary", {}, record().appendix_title), recordFigure(record().claim), parts);
