// All services of all designs: the program's tables, and a chart on an axis of nines.
const comparison = () => {
  if (!designs.length) return null;
  const file = data.figure ? `data:image/svg+xml;charset=utf-8,${encodeURIComponent(data.figure)}` : null;
  const groups = shownServices.map((service) => ({
    heading: label(service),
    rows: designs.filter((design) => Object.hasOwn(design.services, service)).map((design) => chartRow(design, service, designLabel(design))),
  }));
  const rows = groups.flatMap((group) => group.rows);
  const hasForecasts = rows.some((row) => row.forecast);
  return section(hasForecasts ? "forecasts" : "comparison", sections().comparison.map(block),
    make("p", { class: "soft" }, word("figure_text"), hasForecasts ? ` ${word("chart_legend")}` : null), ninesChart(groups),
    rows.some((row) => row.isByRequests) ? make("p", { class: "soft" }, word("figure_requests")) : null,
    file ? make("p", { class: "screen" }, make("a", { href: file, download: "availability.svg" }, word("figure_file"))) : null);
};
const chartRow = (design, service, name) => ({ ...sections().chart[designs.indexOf(design)][service], design, name, isByRequests: design.by_requests.includes(service) });
// Without an observed outage, the marker shows the upper bound.
const marked = ({ estimate, high }) => (estimate > 0 ? estimate : high);
const ninesChart = (groups) => {
  // A forecast that reaches down to zero stretches the axis by four nines at most.
  const extent = ({ expected, forecast, claimed }) => [marked(expected), 1 - (claimed ?? 1), ...(forecast ? [Math.max(forecast.low, 1e-4 * forecast.median), forecast.high] : [])];
  const shares = groups.flatMap((group) => group.rows).flatMap(extent).filter((share) => share > 1e-15);
  if (!shares.length) return null;
  const low = Math.max(0, Math.floor(-Math.log10(Math.max(...shares)) + 1e-9));
  const high = Math.max(low + 1, Math.ceil(-Math.log10(Math.min(...shares)) - 1e-6));
  // The position of an unavailability on the axis from `low` to `high` nines, in percent.
  const left = (share) => Math.min(100, Math.max(0, (100 * ((share > 0 ? -Math.log10(share) : Infinity) - low)) / (high - low)));
  const tickStep = Math.ceil((high - low) / 8);
  const ticks = Array.from({ length: high - low + 1 }, (_, i) => low + i).filter((nines) => (nines - low) % tickStep === 0);
  const scale = () => make("div", { class: "row scale", "aria-hidden": "true" }, make("div"), make("div", { class: "axis" }, ticks.map((nines) =>
    make("span", { style: `left:${left(10 ** -nines)}%` }, String(nines), make("br"), make("small", {}, time(10 ** -nines * YEAR_S))))), make("div"));
  const row = ({ design, name, expected, forecast, claimed, text }) => {
    const bar = (kind, ends) => make("span", { class: kind, style: `left:${left(ends.high)}%;width:${Math.max(left(ends.low) - left(ends.high), 0)}%;background:${designColour(design)}` });
    return make("div", { class: "row" }, make("div", {}, name),
      make("div", { class: "axis", style: `--steps:${high - low}` },
        claimed ? make("span", { class: "promise", style: `left:${left(1 - claimed)}%` }) : null,
        forecast ? bar("forecast", forecast) : null, bar("range", expected),
        make("span", { class: "point", style: `left:${left(marked(expected))}%` }, marker(design))),
      make("div", { class: "value" }, text));
  };
  return make("div", { class: "figure" }, scale(),
    groups.map(({ heading, rows }) => make("div", { class: "group" }, heading ? make("h3", {}, heading) : null, rows.map(row))), scale());
};
// The chart of the first page.
const sheetChart = ({ title, bars }) => {
  const rows = bars.map(([index, service]) => chartRow(designs[index], service, designs.length > 1 ? designLabel(designs[index]) : label(service)));
  return make("div", { class: "block chart" }, make("h2", {}, title), ninesChart([{ rows }]),
    make("p", { class: "legend" }, word("chart_legend"), rows.some((row) => row.claimed) ? ` ${word("chart_claim")}` : null));
};
