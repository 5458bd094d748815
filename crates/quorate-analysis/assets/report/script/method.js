// How the results were computed.
const method = () => {
  if (data.study) return null;
  const notes = summary().notes;
  return section("method", make("p", {}, word("method_text")),
    sections().methods.map(block),
    allAssumptions(),
    notes.length ? make("h3", {}, word("notes")) : null, notes.length ? make("ul", {}, notes.map((text) => make("li", {}, text))) : null,
    make("div", { class: "whole" }, make("h3", {}, word("reproduce")), make("p", {}, word("reproduce_text")),
      data.old ? make("p", {}, word("reproduce_old")) : null, make("pre", {}, data.commands.join("\n"))));
};
