// How the results were computed.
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
