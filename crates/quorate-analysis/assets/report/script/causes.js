// Root causes, the effect of each change, and what the downtime is sensitive to.

// Results of earlier releases have no root causes, only the conditions that were false.
const causesOf = (service) => service.root_causes?.map((cause) => {
  const main = cause.mechanisms[0];
  const mechanism = main && main.kind !== "unknown" ? word("mechanism", percent(main.share / cause.share), phrase(main.mechanism)) : null;
  return { name: capitalised(phrase(cause.cause)), mechanism, share: cause.share };
}) ?? service.attribution.map((one) => ({ name: capitalised(phrase(one.cause)), share: one.share }));
const bars = (shares) => shares.map(({ name, mechanism, share }) => make("div", { class: "bar" },
  make("div", { class: "cause" }, name, mechanism ? make("div", { class: "soft" }, mechanism) : null),
  make("div", { class: "track" }, make("div", { class: "fill", style: `width:${Math.max(0, Math.min(100, 100 * share))}%` })),
  make("div", { class: "share" }, percent(share))));
// The rows multiply and add up to the downtime.
const RISKS = 8;
const RATES = { measured: "rate_measured", assumed: "rate_assumed", user: "rate_user" };
const riskTable = (service) => {
  const risks = (service.expected ?? service).risks ?? [];
  if (!risks.length) return null;
  const sum = (list, of) => list.reduce((total, risk) => total + of(risk), 0);
  const yearly = (risk) => risk.downtime_s_per_year.estimate;
  const row = (name, often, down, ...rest) => [name, [digits(often), often], [time(down / often), down / often], [time(down), down], ...rest];
  const rows = risks.slice(0, RISKS).map((risk) => row(capitalised(phrase(risk.cause)), risk.per_year, yearly(risk),
    range(risk.downtime_s_per_year.low, risk.downtime_s_per_year.high), word(RATES[risk.rate_basis])));
  const others = risks.slice(RISKS);
  if (others.length) rows.push(row(word("other_risks", others.length), sum(others, (risk) => risk.per_year), sum(others, yearly), "", ""));
  const common = sum(risks.filter((risk) => risk.is_common_to_all_nodes), yearly);
  return [table(["risk", "times_a_year", "down_each", "down_yearly", "interval", "rate"].map((key) => word(key)), rows),
    common > 0 ? make("p", { class: "soft" }, word("risk_floor", time(common), percent(common / sum(risks, yearly)))) : null];
};
const picker = () => (services.length < 2 ? null : make("label", { class: "screen" }, word("service"), " ",
  make("select", { id: "service", on: { change: (event) => { state.service = event.target.value; draw("service"); } } },
    services.map((service) => make("option", { value: service, selected: service === state.service ? "" : null }, label(service))))));
const why = () => {
  if (!designs.length) return null;
  const shown = designs.filter((design) => !design.claim && lack(design, state.service));
  // Results of earlier releases have causes only for the central values.
  const isCentral = hasForecasts && shown.some((design) => !design.services[state.service].expected);
  return section("why", picker(), make("p", {}, word("why_text", quoted(state.service)), isCentral ? ` ${word("at_central_values")}` : null), shown.map((design) => {
    const service = design.services[state.service];
    const causes = causesOf(service.expected ?? service).filter((one) => one.share >= 0.001).slice(0, 5);
    const down = service.expected ? time(service.forecast.mean * YEAR_S) : downtime(service.unavailability);
    const lost = (service.expected ? [] : service.nodes_down).filter((one) => one.share >= 0.005)
      .map((one) => word(one.nodes === 3 ? "with_many_down" : "with_down", percent(one.share), one.nodes));
    return make("div", { class: "whole" }, make("h3", {}, called(design), ": ", word("down_a_year", down)),
      causes.length ? bars(causes) : make("p", { class: "soft" }, word("no_downtime")),
      riskTable(service),
      lost.length ? make("p", { class: "soft" }, word("nodes_down", lost.join(", "))) : null);
  }));
};

// Changes that help are kept apart from those that do harm or have no significant effect.
const changesOf = (advise) => {
  const isByRequests = advise.ranked_by === "requests";
  const saving = (change) => (isByRequests ? change.saved_failed_share : change.saved_minutes_per_year);
  const harmed = (change) => Object.entries(change.services ?? {})
    .filter(([service, effect]) => {
      const { high, estimate } = effect.saved_minutes_per_year;
      return high !== null && high < 0 && -estimate > 0.01 * (advise.baseline[service]?.downtime_minutes_per_year.estimate ?? 0);
    }).map(([service]) => label(service));
  const tried = advise.changes.filter(saving);
  const harmful = tried.filter((change) => saving(change).high < 0 || harmed(change).length);
  const helpful = tried.filter((change) => saving(change).low > 0 && !harmful.includes(change));
  const neutral = tried.filter((change) => !helpful.includes(change) && !harmful.includes(change));
  const title = (change) => make("span", {}, capitalised(phrase(change.text)), " ", make("code", { class: "soft" }, change.id));
  const hasOdds = helpful.some((change) => change.over_ranges);
  const row = (change) => {
    const { estimate, low, high } = saving(change);
    const [shown, interval] = isByRequests ? [percent(estimate), word("from_to", percent(low), percent(high))] : [time(estimate * 60), range(low * 60, high * 60)];
    const cost = change.cost_per_year ?? Infinity;
    const helps = change.over_ranges?.probability_helps;
    return [title(change), ...(hasOdds ? [helps === undefined ? ["\u2013", 0] : [likelihood(helps), helps]] : []), [make("span", {}, shown, make("br"), make("span", { class: "soft" }, interval)), estimate], [Number.isFinite(cost) ? digits(cost) : "\u2013", cost]];
  };
  const list = (key, changes, after) => (changes.length ? [make("h3", {}, word(key)), make("ul", { class: "soft" }, changes.map((change) => make("li", {}, title(change), after(change))))] : null);
  const where = (change) => (harmed(change).length ? ` (${word("harms", harmed(change).join(", "))})` : null);
  return [make("p", {}, word("change_text", advise.scenario, quoted(advise.service)), hasOdds ? ` ${word("at_central_values")}` : null),
    helpful.length ? table([word("change"), ...(hasOdds ? [word("helps")] : []), word(isByRequests ? "saves_requests" : "saves"), word("costs", advise.currency ?? "")], helpful.map(row)) : null,
    list("harmful", harmful, where), list("no_effect", neutral, () => null),
    list("not_tried", advise.changes.filter((change) => !change.applies), (change) => `: ${change.because}`)];
};
const change = () => {
  const parts = results("advise").flatMap(changesOf);
  return parts.length ? section("changes", ...parts) : null;
};

const reasonsOf = (found) => {
  if (!found.importance?.length) return [];
  const plain = (x) => (Math.abs(x) < 0.005 ? "0" : x.toFixed(2).replace("-", "\u2212"));
  const times = found.sensitivity.filter((one) => Math.abs(one.elasticity.estimate) >= 0.005).map((one) => [phrase(one.parameter), make("code", {}, one.value), [`${one.elasticity.estimate > 0 ? "+" : "\u2212"}${Math.abs(one.elasticity.estimate).toFixed(2)}`, one.elasticity.estimate],
    word("from_to", plain(one.elasticity.low), plain(one.elasticity.high))]);
  const signed = (minutes) => `${minutes > 0 ? "+" : "\u2212"}${time(Math.abs(minutes) * 60)}`;
  const flips = (found.flips ?? []).slice(0, 12).map(({ parameter, value, to, minutes_per_year: more }) => [
    phrase(parameter), `${value} \u2192 ${to}`,
    [make("span", { class: more.high < 0 ? "up" : "down" }, signed(more.estimate)), more.estimate],
    word("from_to", signed(more.low), signed(more.high))]);
  const waited = (found.waited_for ?? []).filter(({ share }) => share.estimate >= 0.0005).slice(0, 8)
    .map((one) => ({ name: one.part ? capitalised(phrase(one.words)) : word("not_over"), share: one.share.estimate }));
  return [
    riskTable(found),
    found.expected ? make("p", { class: "soft" }, word("central_below")) : null,
    waited.length ? make("p", {}, word("waited_text", quoted(found.service), found.scenario)) : null,
    waited.length ? bars(waited) : null,
    make("p", {}, word("matters_text", quoted(found.service), found.scenario)),
    bars(found.importance.slice(0, 8).map((one) => ({ name: one.component, share: one.fussell_vesely.estimate }))),
    times.length ? make("p", {}, word("times_text")) : null,
    times.length ? table([word("parameter"), word("now"), word("elasticity"), word("interval")], times) : null,
    flips.length ? make("p", {}, word("flips_text")) : null,
    flips.length ? table([word("option"), word("turned"), word("more_downtime"), word("interval")], flips) : null];
};
const matters = () => {
  const parts = results("reasons").flatMap(reasonsOf);
  return parts.length ? section("matters", ...parts) : null;
};
