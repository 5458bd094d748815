// All services of all designs with their confidence intervals, as a table and as a figure.
const requests = (design, service) => (failed(design, service)
  ? [make("br"), make("span", { class: hidesFailures(design, service) ? "down" : "soft" }, word("of_requests", upTime(failed(design, service))))] : []);
const comparison = () => {
  if (!designs.length) return null;
  const rows = services.map((service) => [label(service), ...designs.map((design) => {
    const u = lack(design, service);
    if (!u) return ["\u2013", Infinity];
    return [make("span", {}, downtime(u), make("br"),
      make("span", { class: "soft" }, range(u.low * YEAR_S, u.high * YEAR_S)), ...requests(design, service)), u.estimate];
  })]);
  const drawn = data.figure ? `data:image/svg+xml;charset=utf-8,${encodeURIComponent(data.figure)}` : null;
  return section("comparison", make("p", {}, word("comparison_text", percent(designs[0].confidence))),
    table([word("service"), ...designs.map(called)], rows),
    make("p", { class: "soft" }, word("figure_text")), figure(),
    shownServices.some(byRequests) ? make("p", { class: "soft" }, word("figure_requests")) : null,
    drawn ? make("p", { class: "screen" }, make("a", { href: drawn, download: "availability.svg" }, word("figure_file"))) : null);
};
// Estimates with their intervals on an axis of nines, better to the right.
const figure = () => {
  const shown = shownServices.flatMap((service) => designs.map((design) => [design, service])).filter(([d, s]) => lack(d, s));
  const values = shown.flatMap(([d, s]) => [marked(experienced(d, s)), 1 - (d.services[s].claimed ?? 1)]).filter((u) => u > 1e-15);
  if (!values.length) return null;
  const low = Math.max(0, Math.floor(-Math.log10(Math.max(...values)) + 1e-9));
  const high = Math.max(low + 1, Math.ceil(-Math.log10(Math.min(...values)) - 1e-9));
  const at = (u) => Math.min(100, Math.max(0, (100 * ((u > 0 ? -Math.log10(u) : Infinity) - low)) / (high - low)));
  const every = Math.ceil((high - low) / 8);
  const ticks = Array.from({ length: high - low + 1 }, (_, i) => low + i).filter((n) => (n - low) % every === 0);
  const scale = () => make("div", { class: "row scale", "aria-hidden": "true" }, make("div", {}), make("div", { class: "axis" }, ticks.map((n) =>
    make("span", { style: `left:${at(10 ** -n)}%` }, String(n), make("br"), make("small", {}, time(10 ** -n * YEAR_S, 2))))), make("div", {}));
  const row = (design, service) => {
    const u = experienced(design, service);
    const claimed = design.services[service].claimed;
    const [from, to, here] = [at(u.high), at(u.low), at(marked(u))];
    const colour = design.claim ? "var(--claim)" : `var(--design-${design.style % 7})`;
    return make("div", { class: "row" }, make("div", {}, called(design)),
      make("div", { class: "axis", style: `--steps:${high - low}` },
        claimed ? make("span", { class: "promise", style: `left:${at(1 - claimed)}%` }) : null,
        make("span", { class: "range", style: `left:${from}%;width:${Math.max(to - from, 0)}%;background:${colour}` }),
        make("span", { class: "point", style: `left:${here}%` }, marker(design))),
      make("div", { class: "value" }, hidesFailures(design, service) ? word("of_requests", upTime(u)) : upTime(u)));
  };
  return make("div", { class: "figure" }, scale(), shownServices.map((service) => make("div", { class: "group" }, make("h3", {}, label(service)),
    designs.filter((design) => lack(design, service)).map((design) => row(design, service)))), scale());
};
