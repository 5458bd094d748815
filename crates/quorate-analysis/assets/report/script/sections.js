// Lays out the sections that the program has composed: the blocks of `report::document`.
const columnTitle = (text) => {
  const design = designs.find(({ scenario }) => scenario === text);
  return design ? designLabel(design) : capitalised(text);
};
const blockTable = ({ header, rows, bars }) => {
  // A column is aligned as numbers if all its cells are short figures.
  const isFigure = (text = "") => text.length <= 20 && /^([-+<>~? ]*(\d|$))/.test(text);
  const kinds = header.map((_, column) => (column && rows.every((row) => isFigure(row[column]?.[0])) ? "number" : "words"));
  const cell = (tag, row, column) => {
    const [text, note] = row[column] ?? ["", ""];
    return make(tag, { class: kinds[column], scope: tag === "th" ? "col" : null },
      make("span", { class: text.length <= 12 ? "value short" : "value" }, tag === "th" ? columnTitle(text) : column ? text : label(text)), note ? make("div", { class: "note" }, note) : null);
  };
  const line = (tag, row, bar) => make("tr", {}, header.map((_, column) => cell(tag, row, column)), bars.length ? make("td", { class: "bar" }, bar) : null);
  const bar = (share) => make("div", { class: "track" }, make("div", { class: "fill", style: `width:${Math.max(0, Math.min(100, 100 * share))}%` }));
  return make("div", { class: "scroll", tabindex: "0" }, make("table", {},
    make("thead", {}, line("th", header)), make("tbody", {}, rows.map((row, index) => line("td", row, bar(bars[index]))))));
};
const block = (content) => {
  if ("rows" in content) return blockTable(content);
  if ("heading" in content) return make("h3", {}, content.heading);
  return "verbatim" in content ? make("pre", {}, content.verbatim) : make("p", {}, content.paragraph);
};
// The details of all results of a kind. A study has none.
const detailsOf = (kind, title) => () => {
  const blocks = sections()?.details[kind] ?? [];
  return blocks.length ? section(title, blocks.map(block)) : null;
};

const picker = () => (services.length < 2 ? null : make("label", { class: "screen" }, word("service"), " ",
  make("select", { id: "service", on: { change: (event) => { state.service = event.target.value; draw("service"); } } },
    services.map((service) => make("option", { value: service, selected: service === state.service ? "" : null }, label(service))))));
const rootCauses = () => {
  if (!designs.length) return null;
  const blocks = new Map(Object.entries(sections().causes)).get(state.service) ?? [];
  return section("why", picker(), make("p", {}, word("why_text", quoted(state.service))), blocks.map(block));
};
