// A timeline that can be stepped through: an outage, or the counterexample to a claim.
const player = (lines) => {
  // The first time is the initial state.
  const times = [...new Set(lines.map((line) => line.t_s))];
  const nodes = [...new Set(lines.flatMap((line) => line.nodes ?? []))].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const names = [...new Set(lines.filter((line) => line.what === "service").map((line) => line.name))];
  const stateAt = (t) => {
    const now = { signals: {}, services: {} };
    for (const line of lines) {
      if (line.t_s > t) break;
      if (line.what === "signal") now.signals[line.name] = line.nodes;
      if (line.what === "service") now.services[line.name] = line.state;
    }
    return now;
  };
  let stepIndex = times.length > 1 ? 1 : 0;
  let timer = null;
  const board = make("div", { class: "board" });
  const events = make("ol", { class: "events" });
  const position = make("span", { class: "soft", "aria-live": "polite" });
  const lineText = (line) => {
    if (line.what === "signal") return `${line.name}: ${(line.nodes ?? []).join(", ") || word("no_nodes")}`;
    if (line.what === "service") return `\u21d2 ${label(line.name)}: ${stateWord(line.state)}`;
    if (line.what === "fault") return (state.language === "ko" && line.name_ko) || capitalised(line.name);
    return line.text;
  };
  const tone = (line) => (line.what !== "service" ? line.what : line.state === "up" ? "up" : "down");
  const colour = (serviceState) => (serviceState === "up" ? "var(--good)" : serviceState === "down" ? "var(--bad)" : "var(--open)");
  const lanes = () => {
    const [width, left, height] = [720, 130, 26];
    const span = Math.max(times.length - 1, 1);
    const x = (i) => left + ((width - left - 10) * i) / span;
    const picture = svg("svg", { class: "lanes", viewBox: `0 0 ${width} ${names.length * height + 24}`, role: "img" });
    names.forEach((name, row) => {
      picture.append(svg("text", { x: 0, y: row * height + 17 }, name.length > 18 ? name.slice(0, 17) + "\u2026" : name));
      times.forEach((t, i) => {
        if (i === span) return;
        const serviceState = stateAt(t).services[name];
        picture.append(svg("rect", { x: x(i), y: row * height + 4, width: Math.max(x(i + 1) - x(i), 1), height: height - 8, fill: colour(serviceState), opacity: serviceState === "up" ? 0.35 : 0.9 }));
      });
    });
    const y = names.length * height;
    picture.append(svg("line", { x1: x(stepIndex), x2: x(stepIndex), y1: 0, y2: y, stroke: "currentColor", "stroke-width": 2 }));
    const text = svg("text", { x: Math.min(x(stepIndex), width - 60), y: y + 16, class: "dim", "text-anchor": "middle" }, clock(times[stepIndex]));
    picture.append(text);
    return picture;
  };
  const draw = () => {
    const now = stateAt(times[stepIndex]);
    const up = now.signals["node.up"] ?? nodes;
    board.replaceChildren(lanes(), make("div", { class: "nodes" }, nodes.map((node) => make("div", { class: up.includes(node) ? "node" : "node off" },
      make("strong", {}, node), make("br"),
      make("span", { class: "soft" }, Object.entries(now.signals).filter(([name, members]) => name !== "node.up" && members.includes(node)).map(([name]) => name).join(" ") || "\u2013")))));
    [...events.children].forEach((li) => {
      const isNow = Number(li.dataset.t) === times[stepIndex];
      if (isNow) li.setAttribute("aria-current", "step"); else li.removeAttribute("aria-current");
    });
    const current = events.querySelector("[aria-current]");
    if (current && timer !== null) events.scrollTop = current.offsetTop - events.offsetTop - 40;
    position.textContent = word("step", stepIndex + 1, times.length);
  };
  const go = (to) => { stepIndex = Math.min(Math.max(to, 0), times.length - 1); draw(); };
  const playButton = make("button", { type: "button", on: { click: () => {
    if (timer !== null) { clearInterval(timer); timer = null; } else {
      if (stepIndex === times.length - 1) stepIndex = 0;
      timer = setInterval(() => { if (stepIndex === times.length - 1) { clearInterval(timer); timer = null; playButton.textContent = word("play"); } else go(stepIndex + 1); }, 700);
    }
    playButton.textContent = word(timer === null ? "play" : "pause");
  } } }, word("play"));
  events.append(...lines.filter((line) => line.t_s > times[0] || line.what !== "signal").map((line) => make("li", { "data-t": line.t_s, class: tone(line) }, make("span", { class: "clock" }, clock(line.t_s)), make("span", {}, lineText(line)))));
  draw();
  return make("div", { class: "player" }, make("div", { class: "steps" },
    make("button", { type: "button", on: { click: () => go(stepIndex - 1) } }, word("previous")),
    make("button", { type: "button", on: { click: () => go(stepIndex + 1) } }, word("next")), playButton, position), board, events);
};
// The changes of an outage with its root cause, reasons and incidents, in the order of time.
const outageLines = ({ outage: { timeline }, root_cause: cause, reasons = [], events = [] }) => {
  const start = timeline[0].t_s;
  const textLine = (what, t_s, text) => ({ what, t_s: Math.max(t_s, start), text });
  const reason = ({ t_s, part, says, says_ko: korean, nodes }) => {
    const text = (state.language === "ko" && korean) || says;
    const isNamed = nodes.every((node) => text.split(/[ ,:]/).includes(node));
    return textLine("reason", t_s, `${word("down_because")} (${part}): ${text}${isNamed ? "" : ` [${nodes.join(", ")}]`}`);
  };
  const rootText = () => (cause.t_s < start ? word("root_earlier", phrase(cause.cause), time(start - cause.t_s)) : word("root_cause", phrase(cause.cause)));
  // The sort is stable: at one time, the cause comes before the changes and their reasons.
  return [...(cause ? [textLine("incident", cause.t_s, rootText())] : []), ...timeline, ...reasons.map(reason),
    ...events.map((event) => textLine("incident", event.t_s, `${event.part}: ${event.text[state.language]}`))].sort((a, b) => a.t_s - b.t_s);
};
const outage = () => {
  const explained = results("explain").filter((result) => result.outage?.timeline?.length);
  return explained.length ? section("outage", explained.flatMap((result) => [
    make("p", {}, word("outage_text", result.outage.number, quoted(result.service), time(result.outage.lasted_s), result.scenario)), player(outageLines(result))])) : null;
};
