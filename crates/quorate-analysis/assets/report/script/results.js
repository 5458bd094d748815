// The saved results that the details are drawn from. A study has none.
// All results of a kind, each with the name that tells it apart.
const results = (kind) => [data[kind], ...(data.more ?? []).filter((entry) => entry.kind === kind).map((entry) => entry.result)]
  .filter((result) => result).map((result, i) => ({ ...result, scenario: data.names[kind]?.[i] ?? result.scenario }));
// A static model does not compete, and has no colour.
let colours = 0;
const designs = (data.designs ?? []).map(({ name, by_requests, claim, kind, result, place, style }) => {
  const saved = results(kind)[result];
  const run = place === null ? saved : saved.designs[place];
  return { ...run, scenario: name, by_requests, claim, style: claim ? null : (style ?? colours++) };
});
const services = [...new Set(designs.flatMap((design) => Object.keys(design.services)))];
// The services that the command selected; all are shown if it selected none.
const asked = new Set(designs.flatMap((design) => design.settings?.service ?? []));
const shownServices = services.filter((service) => asked.size === 0 || asked.has(service));
state.service = data.service ?? data.summary.en.service ?? shownServices[0] ?? null;
// The colour and the marker of a design, the same as in the figures that commands draw.
const CROSS = "M1 4.3 4.3 1 7 3.7 9.7 1 13 4.3 10.3 7 13 9.7 9.7 13 7 10.3 4.3 13 1 9.7 3.7 7z";
const SHAPES = ["M7 1a6 6 0 1 0 .01 0z", "M2 2h10v10H2z", "M7 .5 13 12H1z", "M7 0l7 7-7 7-7-7z", "M7 13.5 1 2h12z", "M5 1h4v4h4v4H9v4H5V9H1V5h4z"];
const designColour = (design) => (design.claim ? "var(--claim)" : `var(--design-${design.style % 7})`);
const marker = (design) => {
  const picture = svg("svg", { viewBox: "0 0 14 14", class: "marker", "aria-hidden": "true" });
  const shape = design.claim ? CROSS : SHAPES[design.style % SHAPES.length];
  picture.append(svg("path", { d: shape, fill: designColour(design) }));
  return picture;
};
const designLabel = (design) => make("span", { class: "design" }, marker(design), design.scenario);
