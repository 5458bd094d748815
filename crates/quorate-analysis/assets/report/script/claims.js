// The claims of a document, each with its verdict and its counterexample.
const VERDICTS = ["supported", "refuted", "depends", "undecided", "unbound"];
const claims = () => {
  const allClaims = results("claims").flatMap((result) => result.claims);
  if (!allClaims.length) return null;
  const list = make("div");
  const claimItem = (claim) => {
    const inside = make("div", { class: "inside" });
    const item = make("details", { class: "claim" }, make("summary", {}, make("span", {}, claim.id),
      make("span", { class: `badge ${claim.verdict}` }, word(claim.verdict)), make("span", { class: "text" }, claim.text)), inside);
    // The content is built when it is opened or printed.
    const open = () => {
      if (inside.childElementCount) return;
      const line = (key, text) => (text ? make("p", {}, make("strong", {}, word(key)), ": ", text) : null);
      inside.append(...[line("because", claim.reason?.[state.language] ?? claim.because),
        // A reason includes these two.
        ...(claim.reason ? [] : [line("condition", claim.condition), line("decided_by", claim.decided_by)]),
        claim.holds?.length ? make("p", { class: "soft" }, `${word("tested")}: `, make("code", {}, claim.holds.join("  |  "))) : null,
        [claim.source, claim.section].filter((text) => text).length ? make("p", { class: "soft" }, [claim.source, claim.section].filter((text) => text).join(", ")) : null].filter((element) => element));
      const example = claim.counterexample;
      if (example) {
        inside.append(make("h3", {}, word("counterexample")));
        if (example.timeline?.length) inside.append(player(example.timeline));
        inside.append(make("p", { class: "soft" }, word("plays_it")), make("pre", {}, example.command ?? example.script));
      }
    };
    item.addEventListener("toggle", () => item.open && open());
    return item;
  };
  const fill = () => list.replaceChildren(...allClaims.filter((claim) => state.verdict === null || claim.verdict === state.verdict).map(claimItem));
  const filters = make("div", { class: "steps filters", role: "group" });
  const button = (verdict, count) => make("button", { type: "button", "aria-pressed": String(state.verdict === verdict), on: { click: () => { state.verdict = verdict; buttons(); fill(); } } }, `${verdict === null ? word("all") : word(verdict)} ${count}`);
  const buttons = () => filters.replaceChildren(button(null, allClaims.length), ...VERDICTS.map((verdict) => [verdict, allClaims.filter((claim) => claim.verdict === verdict).length]).filter(([, count]) => count).map(([verdict, count]) => button(verdict, count)));
  buttons();
  fill();
  return section("claims", filters, list);
};
