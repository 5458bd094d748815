// All services of all designs with their confidence intervals, as a table and as a figure.
const requests = (design, service) => (failed(design, service)
  ? [make("br"), make("span", { class: hidesFailures(design, service) ? "down" : "soft" }, word("of_requests", upTime(failed(design, service))))] : []);
const comparison = () => {
  if (!designs.length) return null;
  const rows = services.map((service) => [label(service), ...designs.map((design) => {
    const u = lack(design, service);
    if (!u) return ["\u2013", Infinity];
    const forecast = design.services[service].forecast;
    const interval = forecast?.mean_interval;
    const lines = forecast ? [spread(forecast), interval ? word("expected", time(forecast.mean * YEAR_S)) : word("central", downtime(u))] : [downtime(u)];
    const [low, high] = interval ?? [u.low, u.high];
    return [make("span", {}, lines[0], [...lines.slice(1), range(low * YEAR_S, high * YEAR_S)].map((line) => [make("br"), make("span", { class: "soft" }, line)]),
      ...requests(design, service)), forecast?.mean ?? u.estimate];
  })]);
  const drawn = data.figure ? `data:image/svg+xml;charset=utf-8,${encodeURIComponent(data.figure)}` : null;
  const groups = shownServices.map((service) => [label(service), designs.filter((design) => lack(design, service)).map((design) => [design, service, called(design)])]);
  const [topic, text] = hasForecasts ? ["forecasts", "forecasts_text"] : ["comparison", "comparison_text"];
  return section(topic, make("p", {}, word(text, percent(designs[0].confidence))),
    table([word("service"), ...designs.map(called)], rows),
    make("p", { class: "soft" }, word("figure_text"), hasForecasts ? ` ${chartLegend()}` : null), figure(groups),
    shownServices.some(byRequests) ? make("p", { class: "soft" }, word("figure_requests")) : null,
    drawn ? make("p", { class: "screen" }, make("a", { href: drawn, download: "availability.svg" }, word("figure_file"))) : null);
};
// The expected value with its interval. Results of earlier releases have only the central estimate.
const expectedShare = (design, service) => {
  const forecast = judgedForecast(design, service);
  const [low, high] = forecast?.mean_interval ?? [];
  return high ? { estimate: forecast.mean, low, high } : experienced(design, service);
};
const chartLegend = () => word(designs.some((design) => Object.values(design.services).some(({ forecast }) => forecast && !forecast.mean_interval)) ? "chart_legend_central" : "chart_legend");
// Forecasts, or else estimates with their intervals, on an axis of nines, better to the right.
// `groups` has a heading and its rows; a row is a design, a service and what to call it.
const figure = (groups) => {
  const shown = groups.flatMap(([, rows]) => rows);
  const extent = (d, s) => { const f = judgedForecast(d, s); return f ? [Math.max(f.low, 1e-4 * f.median), f.high] : []; };
  const values = shown.flatMap(([d, s]) => [marked(expectedShare(d, s)), ...extent(d, s), 1 - (d.services[s].claimed ?? 1)]).filter((u) => u > 1e-15);
  if (!values.length) return null;
  const low = Math.max(0, Math.floor(-Math.log10(Math.max(...values)) + 1e-9));
  const high = Math.max(low + 1, Math.ceil(-Math.log10(Math.min(...values)) - 1e-6));
  const at = (u) => Math.min(100, Math.max(0, (100 * ((u > 0 ? -Math.log10(u) : Infinity) - low)) / (high - low)));
  const every = Math.ceil((high - low) / 8);
  const ticks = Array.from({ length: high - low + 1 }, (_, i) => low + i).filter((n) => (n - low) % every === 0);
  const scale = () => make("div", { class: "row scale", "aria-hidden": "true" }, make("div", {}), make("div", { class: "axis" }, ticks.map((n) =>
    make("span", { style: `left:${at(10 ** -n)}%` }, String(n), make("br"), make("small", {}, time(10 ** -n * YEAR_S, 2))))), make("div", {}));
  const row = ([design, service, name]) => {
    const [u, forecast] = [expectedShare(design, service), judgedForecast(design, service)];
    const claimed = design.services[service].claimed;
    const colour = design.claim ? "var(--claim)" : `var(--design-${design.style % 7})`;
    const bar = (kind, ends) => make("span", { class: kind, style: `left:${at(ends.high)}%;width:${Math.max(at(ends.low) - at(ends.high), 0)}%;background:${colour}` });
    const value = forecast ? word("nines", word("from_to", nines(forecast.high), nines(forecast.low))) : upTime(u);
    return make("div", { class: "row" }, make("div", {}, name),
      make("div", { class: "axis", style: `--steps:${high - low}` },
        claimed ? make("span", { class: "promise", style: `left:${at(1 - claimed)}%` }) : null,
        forecast ? bar("forecast", forecast) : null, bar("range", u),
        make("span", { class: "point", style: `left:${at(marked(u))}%` }, marker(design))),
      make("div", { class: "value" }, hidesFailures(design, service) ? word(forecast ? "by_requests" : "of_requests", value) : value));
  };
  return make("div", { class: "figure" }, scale(),
    groups.map(([heading, rows]) => make("div", { class: "group" }, heading ? make("h3", {}, heading) : null, rows.map(row))), scale());
};
// The chart of the first page.
const sheetChart = ({ title, bars }) => make("div", { class: "block chart" }, make("h2", {}, title),
  figure([[null, bars.map(([index, service]) => [designs[index], service, designs.length > 1 ? called(designs[index]) : label(service)])]]),
  make("p", { class: "legend" }, chartLegend(), bars.some(([index, service]) => designs[index].services[service].claimed) ? ` ${word("chart_claim")}` : null));
