// Service level objectives, tolerance of lost nodes, and how the results were computed.
const objectives = () => {
  const found = results("slo").filter((slo) => Object.keys(slo.services).length);
  return found.length ? section("objectives", found.flatMap(objectivesOf)) : null;
};
const objectivesOf = (slo) => {
  // A latency objective has an error budget of its own.
  const all = Object.entries(slo.services).flatMap(([name, o]) => [[name, o], ...(o.latency ? [[name, { ...o.latency, target: o.latency.share }]] : [])]);
  const rows = all.flatMap(([name, o]) => [["month", o.month], ["year", o.year]].filter(([, p]) => p).map(([key, p]) => {
    const breach = o.over_ranges?.[`${key}_breach_probability`] ?? p.breach_probability;
    const target = o.under_s ? word("of_requests_under", share(o.target), time(o.under_s, 3))
      : o.measure === "requests" ? word("of_requests", share(o.target)) : word("of_time", share(o.target));
    return [label(name), [target, o.target], word(key), [breach.estimate === null ? "\u2013" : breach.estimate > 0 ? percent(breach.estimate) : `< ${percent(breach.high)}`, breach.estimate],
      [percent(p.budget_used.estimate), p.budget_used.estimate], [time(p.p95_s.estimate), p.p95_s.estimate], [time(p.p99_s.estimate), p.p99_s.estimate]];
  }));
  const odds = Object.entries(slo.services).filter(([, o]) => o.forecast && Number.isFinite(o.target_probability))
    .map(([name, o]) => [label(name), [spread(o.forecast), o.forecast.median], [likelihood(o.target_probability), o.target_probability]]);
  return [make("p", { class: "soft" }, slo.scenario), odds.length ? [table(["service", "forecast", "meets_target"].map((key) => word(key)), odds), make("p", { class: "soft" }, word("objectives_over_ranges"))] : null,
    table(["service", "target", "period", "broken", "used", "bad_one", "worst_one"].map((key) => word(key)), rows)];
};
const survives = () => {
  const explored = results("explore").filter((one) => one.survivability.length);
  return explored.length ? section("survives", make("p", {}, word("survives_text")), explored.flatMap(survivalOf)) : null;
};
const survivalOf = (explore) => {
  const found = explore.survivability;
  const ways = [...new Set(found.map((row) => row.how))];
  const names = Object.keys(explore.start ?? found[0].services);
  const rows = names.flatMap((service) => Array.from({ length: explore.lost }, (_, i) => i + 1).map((lost) => [label(service), [String(lost), lost], ...ways.map((how) => {
    const sets = found.filter((row) => row.how === how && row.lost.length === lost);
    if (!sets.length) return ["\u2013", -1];
    const up = sets.filter((row) => ["up", "degraded"].includes(row.services[service])).length;
    const tone = up === sets.length ? "up" : up === 0 ? "down" : "between";
    return [make("span", { class: tone }, word("up_of", up, sets.length)), up / sets.length];
  })]));
  return [make("p", { class: "soft" }, explore.scenario), table([word("service"), word("lost"), ...ways.map(known)], rows), explore.harm ? harmOf(explore.harm) : null];
};
const harmOf = (harm) => {
  const titles = { lost_writes: "harm_lost_writes", split_brain: "harm_split_brain", outage: "harm_outage" };
  const findings = harm.findings.map((one) => [word(titles[one.harm], label(one.subject)), one.faults[state.language],
    one.not_modelled.length ? word("harm_uncertain", one.reason[state.language], one.not_modelled.join(", ")) : one.reason[state.language]]);
  const kinds = (key, isMeant, more = () => "") => {
    const names = harm.faults.filter(isMeant).map((one) => one.name[state.language] + more(one));
    return names.length ? make("p", { class: "soft" }, word(key, names.join(", "))) : null;
  };
  return [findings.length ? table(["harm", "harm_faults", "harm_reason"].map((key) => word(key)), findings) : null,
    kinds("harm_tried", (one) => one.tried && !one.unknown && !one.skipped),
    kinds("harm_partly_tried", (one) => one.tried + one.unknown && one.skipped),
    kinds("harm_not_tried", (one) => !one.tried && !one.unknown),
    kinds("harm_unknown", (one) => one.not_modelled.length, (one) => ` (${one.not_modelled.map(label).join(", ")})`)];
};
const method = () => {
  if (data.study) return null;
  const others = ["advise", "reasons", "explore", "slo", "plan", "load", "solve-for"].flatMap(results);
  const list = [...designs, ...others.filter((x) => x.engine)];
  const rows = list.map((x) => [x.scenario, (strings["engine_" + x.engine] ? word("engine_" + x.engine) : x.engine), [String(x.seed ?? ""), Number(x.seed ?? 0)], [x.replications ? digits(x.replications, 12) : "\u2013", x.replications ?? 0], [x.simulated_years ? digits(x.simulated_years, 6) : "\u2013", x.simulated_years ?? 0], x.fingerprint ?? ""]);
  const notes = summary().notes;
  return section("method", make("p", {}, word("method_text")),
    rows.length ? table(["design", "engine", "seed", "replications", "years", "fingerprint"].map((key) => word(key)), rows) : null,
    allAssumptions(),
    notes.length ? make("h3", {}, word("notes")) : null, notes.length ? make("ul", {}, notes.map((text) => make("li", {}, text))) : null,
    make("div", { class: "whole" }, make("h3", {}, word("reproduce")), make("p", {}, word("reproduce_text")),
      data.old ? make("p", {}, word("reproduce_old")) : null, make("pre", {}, data.commands.join("\n"))));
};
