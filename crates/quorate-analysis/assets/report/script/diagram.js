// The diagram of a design: a column for each server, and a bar for each system that runs on it.
// `columns` and `rows` limit the servers and bars; `row`, `font` and `gap` are sizes in SVG units.
// Text is compressed by up to the factor `squeeze` before it is truncated.
const DIAGRAM = { columns: 6, rows: 7, row: 14, font: 9, gap: 3, squeeze: 1.4 };

// One column for each server; in a large design, one for each kind of server.
const columnsOf = (nodes, width) => {
  const sites = [...new Set(nodes.map((kind) => kind.site))];
  const sorted = sites.flatMap((site) => nodes.filter((kind) => kind.site === site));
  const total = nodes.reduce((sum, kind) => sum + kind.count, 0);
  return total > Math.min(DIAGRAM.columns, width / 26) ? sorted : sorted.flatMap((kind) => Array(kind.count).fill({ ...kind, count: 1 }));
};
// Runs of neighbouring columns with the same key, as [key, first, last].
const runsOf = (columns, key) => columns.reduce((runs, column, i) => {
  const last = runs.at(-1);
  if (last && last[0] === key(column)) last[2] = i; else runs.push([key(column), i, i]);
  return runs;
}, []);
// The systems, then the other processes. Where there are too many, those on the same servers share a bar.
const barsOf = (columns) => {
  const on = (field) => [...new Set(columns.flatMap((column) => column[field]))].map((name) => ({ name, runs: (column) => column[field].includes(name) }));
  const [systems, processes] = [on("systems"), on("processes")];
  const isCrowded = systems.length + processes.length > DIAGRAM.rows;
  const processesByBar = new Map();
  for (const process of processes) {
    const key = isCrowded ? columns.map(process.runs).join() : process.name;
    processesByBar.set(key, [...(processesByBar.get(key) ?? []), process]);
  }
  const merged = [...processesByBar.values()].map((group) => {
    const shortest = group.reduce((a, b) => (b.name.length < a.name.length ? b : a));
    return { ...shortest, name: group.length > 1 ? word("and_more", shortest.name, group.length - 1) : shortest.name, isProcess: true };
  });
  return [...systems, ...merged];
};

const diagram = ({ title, nodes, shared }, width) => {
  const { row, font, gap } = DIAGRAM;
  const allColumns = columnsOf(nodes, width);
  const columns = allColumns.slice(0, DIAGRAM.columns + 2);
  const allBars = barsOf(columns);
  const shown = allBars.slice(0, DIAGRAM.rows);
  const hasSites = columns.some((column) => column.site !== null);
  // A column that stands for several servers is wider.
  const weights = columns.map((column) => Math.min(column.count, 1.4));
  const units = (i) => weights.slice(0, i).reduce((sum, weight) => sum + weight, 0);
  const step = Math.min(width / units(columns.length), columns.length === 1 ? 120 : 76);
  const inset = hasSites ? 2 * gap : gap;
  const left = (i) => (width - step * units(columns.length)) / 2 + units(i) * step + inset / 2;
  const right = (i) => left(i) + weights[i] * step - inset;
  const top = hasSites ? row + 1 : 1;
  const barsTop = top + 2 * row + 2;
  const bottom = barsTop + shown.length * row + 1;
  // An estimate: characters from Hangul (U+1100) on count as full-width.
  const textWidth = (s) => [...s].reduce((sum, c) => sum + (c > "\u10ff" ? 1 : 0.54) * font, 0);
  // Text is centred, kept inside the picture, and cut where it would be unreadable when squeezed.
  const text = (content, from, to, y, room = to - from, kind = "") => {
    let cut = textWidth(content) > DIAGRAM.squeeze * room ? content.replace(/^site[_-]| with .*/, "") : content;
    while (textWidth(cut) > DIAGRAM.squeeze * room && cut.length > 2) cut = `${cut.slice(0, -2)}\u2026`;
    const half = Math.min(textWidth(cut), room) / 2;
    const squeezed = textWidth(cut) > room ? { textLength: room, lengthAdjust: "spacingAndGlyphs" } : {};
    return svg("text", { x: Math.min(Math.max((from + to) / 2, half), width - half), y, class: kind, ...squeezed }, cut, svg("title", {}, content));
  };
  const box = (kind, from, to, y, height) => svg("rect", { class: kind, x: from, y, width: to - from, height, rx: 2.5 });
  const sites = runsOf(columns, (column) => column.site).filter(([site]) => site !== null).map(([site, first, last]) => [
    box("site", left(first) - 2, right(last) + 2, 0.5, bottom + 2), text(site, left(first), right(last), row - 3, undefined, "dim")]);
  const servers = columns.map((column, i) => {
    const x = (left(i) + right(i)) / 2;
    const icon = svg("path", { class: "icon", d: `M${x - 6} ${top + 3.5}h12v4.5h-12zm0 4.5h12v4.5h-12zm2 -2.2h1.5m-1.5 4.5h1.5` });
    return [box(column.witness ? "server witness" : "server", left(i), right(i), top, bottom - top), icon];
  });
  const nameOf = (column) => (column.witness ? word("witness") : column.group === "server" ? word("server") : column.group);
  const names = runsOf(columns, (column) => `${column.site}/${nameOf(column)}/${column.count > 1 ? columns.indexOf(column) : ""}`).flatMap(([, first, last]) => {
    const column = columns[first];
    const name = column.count > 1 ? `${nameOf(column)} \u00d7${column.count}` : nameOf(column);
    // The icon already says "server", and a number fits the narrowest column.
    const isNumbered = columns.every((other) => other.group === "server" && other.count === 1 && !other.witness);
    const fits = isNumbered || textWidth(name) <= DIAGRAM.squeeze * (step - inset - 4);
    const spans = fits ? Array.from({ length: last - first + 1 }, (_, i) => [first + i, first + i]) : [[first, last]];
    return spans.map(([a, b]) => text(isNumbered ? String(a + 1) : name, left(a) + 2, right(b) - 2, top + 2 * row - 4, undefined, "dim"));
  });
  const systems = shown.map((bar, i) => {
    const runs = runsOf(columns, bar.runs).filter(([isThere]) => isThere);
    const [, first, last] = runs.reduce((a, b) => (b[2] - b[1] > a[2] - a[1] ? b : a));
    const y = barsTop + i * row;
    return [runs.map(([, a, b]) => box(bar.isProcess ? "process" : "system", left(a) + 2, right(b) - 2, y, row - 2)),
      text(bar.name, left(first), right(last), y + row - 5, right(last) - left(first) - 5)];
  });
  const link = bottom + 7;
  const links = shared ? [svg("path", { class: "icon link", d: `${columns.map((_, i) => `M${(left(i) + right(i)) / 2} ${bottom}V${link}`).join("")}M${left(0) + 3} ${link}H${right(columns.length - 1) - 3}` })] : [];
  const omitted = allColumns.slice(columns.length).reduce((sum, kind) => sum + kind.count, 0);
  const notes = [shared, omitted ? word("more_servers", omitted) : "", allBars.length > shown.length ? word("more_systems", allBars.length - shown.length) : ""].filter(Boolean);
  const description = nodes.map((kind) => `${nameOf(kind)} \u00d7${kind.count}: ${[...kind.systems, ...kind.processes].join(", ")}`).join("; ");
  const picture = svg("svg", { viewBox: `0 0 ${width} ${(shared ? link : bottom) + 4}`, role: "img", "aria-label": description }, sites, links, servers, names, systems);
  return make("figure", { class: "diagram", style: `--width:${width}` }, make("figcaption", {}, title), picture, notes.length ? make("div", { class: "soft" }, notes.join("; ")) : null);
};
const diagrams = (layouts) => {
  const width = Math.min(260, Math.floor(690 / layouts.length) - 10);
  return make("div", { class: "diagrams" }, layouts.map((layout) => diagram(layout, width)));
};
