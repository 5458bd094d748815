// Lays out the first page, whose texts the program has composed, and fits it to one A4 sheet.
// The printable height under the margins of @page, less a reserve, and the font sizes to try.
const PAPER = { heightMm: 266, sizesPt: [10.5, 10, 9.5, 9, 8.5, 8, 7.5] };

// A number stays on one line with its unit or its hyphenated word, and a short cell is not wrapped.
const unbroken = (text) => text.split(/(\d[\d,.]*(?:-[a-z]+| (?:ms|s|min|h|days?|years?|[A-Z]{3}))\b)/)
  .map((part, i) => (i % 2 ? make("span", { class: "short" }, part) : part));
// A heading may wrap inside the name of a setting.
const breakable = (text) => text.split(/(?<=[._])(?=[a-z])/).map((part, i) => [i ? make("wbr") : null, part]);
const headContent = (cell) => [breakable(cell.text), cell.note ? make("div", { class: "note" }, cell.note) : null];
const cellContent = (cell) => [make("span", { class: cell.text.length <= 12 ? "value short" : "value" }, unbroken(cell.text)),
  cell.note ? [" ", make("span", { class: "note" }, unbroken(cell.note))] : null];
const sheetTable = ({ title, header, text_columns: texts, rows, foot, legend }, heading = "h2") => {
  const kind = (cell, i) => `${cell.tone} ${i < texts ? "words" : "number"}`;
  // A short row ends in an empty cell that takes the rest of its width.
  const line = (cells) => make("tr", {}, cells.map((cell, i) => make("td", { class: kind(cell, i) }, cellContent(cell))),
    cells.length < header.length ? make("td", { colspan: header.length - cells.length }) : null);
  return make("div", { class: "block" }, make(heading, {}, title),
    make("div", { class: "scroll", tabindex: "0" }, make("table", {},
      make("thead", {}, make("tr", {}, header.map((cell, i) => make("th", { scope: "col", class: kind(cell, i) }, headContent(cell))))),
      make("tbody", {}, rows.map(line)), foot.length ? make("tfoot", {}, foot.map(line)) : null)),
    legend.length ? make("p", { class: "legend" }, legend.join(" ")) : null);
};
const sheetList = ({ title, items, remark, command }) => make("div", { class: "block" }, make("h2", {}, title),
  items.length ? make("ul", {}, items.map((item) => make("li", {}, cellContent(item)))) : null,
  remark ? make("p", { class: items.length ? "legend" : null }, remark) : null, command ? make("pre", {}, command.split(" ").map((part, i) => [i ? " " : "", part.startsWith("--") ? make("span", { class: "short" }, part) : part])) : null);
// A page that must be the same on every day has no date of its own.
const dateText = () => {
  const fixed = root.dataset.date;
  const format = { dateStyle: "long", timeZone: fixed ? "UTC" : undefined };
  const text = (fixed ? new Date(fixed) : new Date()).toLocaleDateString(state.language === "en" ? "en-GB" : state.language, format);
  return fixed ? text : word("opened", text);
};

const sheet = () => {
  const { answers: [headline, ...answers], tables, diagrams: drawn, lists, assumptions, cautions } = summary();
  // Plain sentences form a paragraph; one with a verdict stands alone.
  const paragraphs = answers.reduce((all, answer) => {
    if (answer.tone === "plain" && all.at(-1)?.tone === "plain") all.at(-1).text += ` ${answer.text}`; else all.push({ ...answer });
    return all;
  }, []);
  return make("article", { class: "sheet" },
    make("header", {}, make("div", {}, make("div", { class: "kicker" }, data.study ? word("study") : word("report")), make("h1", {}, data.title)),
      make("time", { datetime: root.dataset.date }, dateText())),
    make("div", { class: `answer ${headline.tone}` }, make("p", { class: "headline" }, unbroken(headline.text)), paragraphs.map((one) => make("p", { class: one.tone }, unbroken(one.text)))),
    tables.map((one) => sheetTable(one)),
    drawn.length ? make("div", { class: "block" }, make("h2", {}, word("diagrams")), diagrams(drawn)) : null,
    lists.length ? make("div", { class: lists.length === 2 && !lists[1].items.length ? "lists uneven" : "lists" }, lists.map(sheetList)) : null,
    make("div", { class: "block" }, make("h2", {}, word("assumptions")), make("dl", {}, assumptions.map(([term, text]) => [make("dt", {}, term), make("dd", {}, unbroken(text))]))),
    cautions.length ? make("ul", { class: "cautions" }, cautions.map((text) => make("li", {}, make("strong", {}, word("caution")), " ", text))) : null);
};

// Measures a copy at the width of the paper. What does not fit at the smallest size that is still
// readable continues on a second sheet; nothing is cut off.
const fitToPaper = (page) => {
  const copy = page.cloneNode(true);
  const paper = make("div", { class: "paper", "aria-hidden": "true" }, copy);
  document.body.append(paper);
  const fits = (size) => {
    copy.style.fontSize = `${size}pt`;
    const isTooWide = [...copy.querySelectorAll(".scroll")].some((one) => one.scrollWidth > one.clientWidth + 1);
    return !isTooWide && copy.offsetHeight <= (PAPER.heightMm * 96) / 25.4;
  };
  const size = PAPER.sizesPt.find(fits);
  paper.remove();
  page.style.setProperty("--print-size", `${size ?? PAPER.sizesPt.at(-1)}pt`);
  root.dataset.fits = size ?? "no";
};
const appendix = () => (summary().appendix.length ? section("appendix", summary().appendix.map((one) => sheetTable(one, "h3")),
  data.study ? make("p", { class: "soft" }, word("study_rows")) : null) : null);
