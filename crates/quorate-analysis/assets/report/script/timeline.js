// A timeline that can be stepped through: an outage, or the counterexample to a claim.
const player = (lines) => {
  // The first time is the initial state.
  const times = [...new Set(lines.map((line) => line.t_s))];
  const nodes = [...new Set(lines.flatMap((line) => line.nodes ?? []))].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const names = [...new Set(lines.filter((line) => line.what === "service").map((line) => line.name))];
  const until = (t) => {
    const now = { signals: {}, services: {} };
    for (const line of lines) {
      if (line.t_s > t) break;
      if (line.what === "signal") now.signals[line.name] = line.nodes;
      if (line.what === "service") now.services[line.name] = line.state;
    }
    return now;
  };
  let at = times.length > 1 ? 1 : 0;
  let timer = null;
  const board = make("div", { class: "board" });
  const events = make("ol", { class: "events" });
  const position = make("span", { class: "soft", "aria-live": "polite" });
  const words = (line) => {
    if (line.what === "signal") return `${line.name}: ${(line.nodes ?? []).join(", ") || word("no_nodes")}`;
    if (line.what === "service") return `\u21d2 ${label(line.name)}: ${known(line.state)}`;
    if (line.what === "fault") return (state.language === "ko" && line.name_ko) || capitalised(line.name);
    return line.text;
  };
  const tone = (line) => (line.what !== "service" ? line.what : line.state === "up" ? "up" : "down");
  const colour = (s) => (s === "up" ? "var(--good)" : s === "down" ? "var(--bad)" : "var(--open)");
  const lanes = () => {
    const [width, left, height] = [720, 130, 26];
    const span = Math.max(times.length - 1, 1);
    const x = (i) => left + ((width - left - 10) * i) / span;
    const picture = svg("svg", { class: "lanes", viewBox: `0 0 ${width} ${names.length * height + 24}`, role: "img" });
    names.forEach((name, row) => {
      picture.append(svg("text", { x: 0, y: row * height + 17 }, name.length > 18 ? name.slice(0, 17) + "\u2026" : name));
      times.forEach((t, i) => {
        if (i === span) return;
        const s = until(t).services[name];
        picture.append(svg("rect", { x: x(i), y: row * height + 4, width: Math.max(x(i + 1) - x(i), 1), height: height - 8, fill: colour(s), opacity: s === "up" ? 0.35 : 0.9 }));
      });
    });
    const y = names.length * height;
    picture.append(svg("line", { x1: x(at), x2: x(at), y1: 0, y2: y, stroke: "currentColor", "stroke-width": 2 }));
    const text = svg("text", { x: Math.min(x(at), width - 60), y: y + 16, class: "dim", "text-anchor": "middle" }, clock(times[at]));
    picture.append(text);
    return picture;
  };
  const draw = () => {
    const now = until(times[at]);
    const up = now.signals["node.up"] ?? nodes;
    board.replaceChildren(lanes(), make("div", { class: "nodes" }, nodes.map((node) => make("div", { class: up.includes(node) ? "node" : "node off" },
      make("strong", {}, node), make("br"),
      make("span", { class: "soft" }, Object.entries(now.signals).filter(([name, members]) => name !== "node.up" && members.includes(node)).map(([name]) => name).join(" ") || "\u2013")))));
    [...events.children].forEach((li) => {
      const isNow = Number(li.dataset.t) === times[at];
      if (isNow) li.setAttribute("aria-current", "step"); else li.removeAttribute("aria-current");
    });
    const current = events.querySelector("[aria-current]");
    if (current && timer !== null) events.scrollTop = current.offsetTop - events.offsetTop - 40;
    position.textContent = word("step", at + 1, times.length);
  };
  const go = (to) => { at = Math.min(Math.max(to, 0), times.length - 1); draw(); };
  const playing = make("button", { type: "button", on: { click: () => {
    if (timer !== null) { clearInterval(timer); timer = null; } else {
      if (at === times.length - 1) at = 0;
      timer = setInterval(() => { if (at === times.length - 1) { clearInterval(timer); timer = null; playing.textContent = word("play"); } else go(at + 1); }, 700);
    }
    playing.textContent = word(timer === null ? "play" : "pause");
  } } }, word("play"));
  events.append(...lines.filter((line) => line.t_s > times[0] || line.what !== "signal").map((line) => make("li", { "data-t": line.t_s, class: tone(line) }, make("span", { class: "clock" }, clock(line.t_s)), make("span", {}, words(line)))));
  draw();
  return make("div", { class: "player" }, make("div", { class: "steps" },
    make("button", { type: "button", on: { click: () => go(at - 1) } }, word("previous")),
    make("button", { type: "button", on: { click: () => go(at + 1) } }, word("next")), playing, position), board, events);
};
// The changes of an outage with its root cause, reasons and incidents, in the order of time.
const outageLines = ({ outage: { timeline }, root_cause: cause, reasons = [], events = [] }) => {
  const start = timeline[0].t_s;
  const said = (what, t_s, text) => ({ what, t_s: Math.max(t_s, start), text });
  const reason = ({ t_s, part, says, says_ko: korean, nodes }) => {
    const text = (state.language === "ko" && korean) || says;
    const isNamed = nodes.every((node) => text.split(/[ ,:]/).includes(node));
    return said("reason", t_s, `${word("down_because")} (${part}): ${text}${isNamed ? "" : ` [${nodes.join(", ")}]`}`);
  };
  const rootText = () => (cause.t_s < start ? word("root_earlier", phrase(cause.cause), time(start - cause.t_s)) : word("root_cause", phrase(cause.cause)));
  // The sort is stable: at one time, the cause comes before the changes and their reasons.
  return [...(cause ? [said("incident", cause.t_s, rootText())] : []), ...timeline, ...reasons.map(reason),
    ...events.map((event) => said("incident", event.t_s, `${event.part}: ${event.text[state.language]}`))].sort((a, b) => a.t_s - b.t_s);
};
const outage = () => {
  const told = results("explain").filter((one) => one.outage?.timeline?.length);
  return told.length ? section("outage", told.flatMap((one) => [
    make("p", {}, word("outage_text", one.outage.number, quoted(one.service), time(one.outage.lasted_s), one.scenario)), player(outageLines(one))])) : null;
};
