// Lays out the first page, whose texts the program has composed, and fits it to one A4 sheet.
// The printable height under the margins of @page, less a reserve, and the font sizes to try.
const PAPER = { heightMm: 266, usualPt: 8.5, sizesPt: [10.5, 10, 9.5, 9, 8.5, 8, 7.5] };

// A number stays on one line with its unit or its hyphenated word, and a short cell is not wrapped.
const unbroken = (text) => text.split(/(\d[\d,.]*(?:-[a-z]+| (?:ms|s|min|h|days?|years?|refuted|supported|conditional|undecided|[A-Z]{3}))\b)/)
  .map((part, i) => (i % 2 ? make("span", { class: "short" }, part) : part));
// A heading may wrap inside the name of a setting.
const breakable = (text) => text.split(/(?<=[._])(?=[a-z])/).map((part, i) => [i ? make("wbr") : null, part]);
const headContent = (cell) => [breakable(cell.text), cell.note ? make("div", { class: "note" }, cell.note) : null];
const cellContent = (cell) => [make("span", { class: cell.text.length <= 12 ? "value short" : "value" }, unbroken(cell.text)),
  cell.note ? [" ", make("span", { class: "note" }, unbroken(cell.note))] : null];
const sheetTable = ({ title, header, text_columns: textColumns, rows, foot, legend }, heading = "h2") => {
  const kind = (cell, i) => `${cell.tone} ${i < textColumns ? "words" : "number"}`;
  // The last cell of a short row belongs to no column, and takes the rest of the width.
  const line = (cells) => make("tr", {}, cells.map((cell, i) => {
    const span = i === cells.length - 1 ? header.length - i : 1;
    return make("td", span > 1 ? { class: `${cell.tone} words`, colspan: span } : { class: kind(cell, i) }, cellContent(cell));
  }));
  return make("div", { class: "block" }, make(heading, {}, title),
    make("div", { class: "scroll", tabindex: "0" }, make("table", {},
      make("thead", {}, make("tr", {}, header.map((cell, i) => make("th", { scope: "col", class: kind(cell, i) }, headContent(cell))))),
      make("tbody", {}, rows.map(line)), foot.length ? make("tfoot", {}, foot.map(line)) : null)),
    legend.length ? make("p", { class: "legend" }, legend.join(" ")) : null);
};
// The figure of a decision: a row for each design, and a bar from zero in each panel.
const sheetPanels = (names, panels) => make("div", { class: "block panels", style: `--panels:${panels.length}` },
  make("div", { class: "row" }, make("div"), panels.map(({ title }) => make("h2", {}, title))),
  names.map(({ text, tone }, design) => make("div", { class: `row ${tone}` },
    make("div", {}, text, tone === "chosen" ? make("small", {}, word("recommended")) : null),
    panels.map(({ bars }) => {
      const [label, length] = bars[design];
      const share = length / Math.max(...bars.map(([, other]) => other ?? 0));
      return make("div", { class: "reading" }, length ? make("span", { style: `--share:${share}` }) : null, label);
    }))));
// A flag is not wrapped at its hyphens.
const commandBlock = (command) => make("pre", {}, command.split(" ").map((part, i) => [i ? " " : "", part.startsWith("--") ? make("span", { class: "short" }, part) : part]));
// A command is for the engineer at the screen, not for the reader of the printout.
const sheetCommand = (remark, command) => [
  make("div", { class: "screen" }, make("p", {}, remark),
    commandBlock(command)),
  make("p", { class: "printed" }, word("not_evaluated"))];
const sheetList = ({ title, items, remark, command }) => make("div", { class: "block" }, make("h2", {}, title),
  items.length ? make("ul", {}, items.map((item) => make("li", {}, cellContent(item)))) : null,
  command ? sheetCommand(remark, command) : remark ? make("p", { class: items.length ? "legend" : null }, remark) : null);
// Without a title from the user or from a claims file, the data have only the names of the designs.
const sheetTitle = () => {
  const named = data.designs?.length ? data.designs : [...new Set(Object.values(data.names ?? {}).flat())].sort().map((name) => ({ name }));
  if (!named.length || data.title !== named.map((design) => design.name).join(", ")) return data.title;
  const source = Object.keys(summary().names).length && designs[0].settings?.files?.[0];
  if (source) return word("title_of_sizes", source.replace(/^.*[/\\]|\.toml$/g, ""));
  const competing = named.filter((design) => !design.claim);
  return competing.length === 1 ? word("title_of_one", competing[0].name) : word("title_of_several", competing.length);
};
const longDate = (date, timeZone) => date.toLocaleDateString(state.language === "en" ? "en-GB" : state.language, { dateStyle: "long", timeZone });
// A page that must be the same on every day has no date of its own.
const dateText = () => (root.dataset.date ? longDate(new Date(root.dataset.date), "UTC") : word("opened", longDate(new Date())));
// A capacity plan counts days. Where their start is known, the answer also gives the dates.
const withDates = (text) => {
  const plan = data.more?.some((entry) => entry.kind === "capacity") ? null : data.capacity;
  const start = plan && (plan.series_end ?? root.dataset.date);
  if (!start) return text;
  const date = (days) => new Date(Date.parse(start) + (Number(days.replaceAll(",", "")) + (plan.after_days ?? 0)) * 86400e3);
  return text.replace(/(?:by|on) day ([1-9](?:,?\d)*)|([1-9](?:,?\d)*)일차/g, (match, en, ko) => `${match} (${longDate(date(en ?? ko), "UTC")})`);
};

const sheetHeader = (kind) => make("header", {}, make("div", {}, make("div", { class: "kicker" }, kind), make("h1", {}, sheetTitle())),
  make("time", { datetime: root.dataset.date }, dateText()));
const cautionList = (cautions) => (cautions.length ? make("ul", { class: "cautions" }, cautions.map((text) => make("li", {}, make("strong", {}, word("caution")), " ", text))) : null);
const diagrams = (drawn) => make("div", { class: "diagrams" }, drawn.map(({ title, svg: image }) => make("figure", { class: "diagram" }, make("figcaption", {}, title), svgImage(image))));

const sheet = () => {
  const { tables, chart, panels, doubts, diagrams: drawn, assumptions, cautions } = summary();
  // Beside the doubts, there is no room for a list that is only a command.
  const commands = summary().lists.filter((list) => doubts && list.command);
  const lists = [...summary().lists.filter((list) => !commands.includes(list)), ...(doubts ? [doubts] : [])];
  const [headline, ...answers] = summary().answers.map((answer) => ({ ...answer, text: withDates(answer.text) }));
  // Plain sentences form a paragraph; one with a verdict stands alone.
  const paragraphs = answers.reduce((merged, answer) => {
    if (answer.tone === "plain" && merged.at(-1)?.tone === "plain") merged.at(-1).text += ` ${answer.text}`; else merged.push({ ...answer });
    return merged;
  }, []);
  return make("article", { class: "sheet" },
    sheetHeader(data.study ? word("study") : word("report")),
    make("div", { class: `answer ${headline.tone}` }, make("p", { class: "headline" }, unbroken(headline.text)), paragraphs.map((paragraph) => make("p", { class: paragraph.tone }, unbroken(paragraph.text)))),
    panels.length ? sheetPanels(tables[0].header.slice(1), panels) : null,
    tables.map((table, i) => [sheetTable(table), i === 0 && chart && !panels.length ? sheetChart(chart) : null]),
    drawn.length ? make("div", { class: panels.length ? "block chart" : "block" }, make("h2", {}, word("diagrams")), diagrams(drawn)) : null,
    lists.length ? make("div", { class: lists.length === 2 && !lists[1].items.length ? "lists uneven" : "lists" }, lists.map(sheetList)) : null,
    make("div", { class: "screen" }, commands.map(sheetList)),
    make("div", { class: "block" }, make("h2", {}, word("assumptions")), make("dl", {}, assumptions.map(([term, text]) => [make("dt", {}, term), make("dd", {}, unbroken(text))]))),
    cautionList(cautions));
};

// Measures a copy at the width of the paper. What does not fit at the smallest size that is still
// readable continues on a second sheet; nothing is cut off. In a compact layout, the notes of
// all cells stand beside their numbers instead of under them. The chart, or beside a decision the diagram, is
// left off the paper before the font becomes smaller than usual.
const fitToPaper = (page) => {
  const copy = page.cloneNode(true);
  const paper = make("div", { class: "paper", "aria-hidden": "true" }, copy);
  document.body.append(paper);
  const fits = ({ size, isCompact, isBare = false }) => {
    copy.classList.toggle("bare", isBare);
    copy.classList.toggle("compact", isCompact);
    copy.style.fontSize = `${size}pt`;
    const isTooWide = [...copy.querySelectorAll(".scroll")].some((table) => table.scrollWidth > table.clientWidth + 1);
    return !isTooWide && copy.offsetHeight <= (PAPER.heightMm * 96) / 25.4;
  };
  const layouts = PAPER.sizesPt.flatMap((size) => [false, true].map((isCompact) => ({ size, isCompact })));
  // The roomy layout is easier to read, and worth a smaller font down to the usual size of print.
  const roomy = layouts.filter((layout) => !layout.isCompact && layout.size >= PAPER.usualPt);
  const bare = (candidates) => (page.querySelector(".chart") ? candidates.map((layout) => ({ ...layout, isBare: true })) : candidates);
  const usual = layouts.filter((layout) => layout.size >= PAPER.usualPt);
  const { size, isCompact = false, isBare = !size } = [...roomy, ...usual, ...bare(roomy), ...bare(layouts)].find(fits) ?? {};
  paper.remove();
  page.classList.toggle("compact", isCompact);
  page.classList.toggle("bare", isBare);
  page.style.setProperty("--print-size", `${size ?? PAPER.sizesPt.at(-1)}pt`);
  return size;
};
const allAssumptions = () => summary().all_assumptions.map(({ title, items, remark }) => [make("h3", {}, title),
  remark ? make("p", { class: "soft" }, remark) : null, make("ul", { class: remark ? "columns" : null }, items.map((item) => make("li", {}, item.text)))]);
const appendix = () => (summary().appendix.length ? section("appendix", summary().appendix.map((table) => sheetTable(table, "h3")),
  data.study ? [make("p", { class: "soft" }, word("study_rows")), allAssumptions()] : null) : null);
