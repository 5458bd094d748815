// One machine on the board: is it on, what does it say of itself, and what else can happen to it.

import type { Bench, Tone, Wait } from "../answers";
import { Icon } from "../icons";
import { has, type Moment } from "../story";
import { digits, useWords } from "../words";
import type { Do } from "./board";
import { isCut, label, pauseOf, remedy, restore } from "./gray";
import { Inject } from "./inject";
import type { Layout, Point } from "./layout";

const ORDER: Tone[] = ["bad", "busy", "good", "plain"];

interface Props {
  bench: Bench;
  node: number;
  moment: Moment;
  waits: readonly Wait[];
  now: number;
  place: Point;
  size: Layout["card"];
  /** The part of a split network. */
  part: string | undefined;
  isChosen: boolean;
  choose(): void;
  act: Do;
}

/** What a machine says of itself, the worst first. */
function beliefs(bench: Bench, moment: Moment, node: number) {
  const held = Object.entries(bench.labels).filter(([signal]) => has(moment, signal, node));
  const labels = held.map(([, label]) => label);
  return labels.sort((a, b) => ORDER.indexOf(a.tone) - ORDER.indexOf(b.tone));
}

export function Machine(props: Props) {
  const { bench, node, moment, waits, now, place, size, part, isChosen, choose, act } = props;
  const words = useWords();
  const name = bench.nodes[node] ?? "";
  const isOn = has(moment, "node.up", node);
  const isFrozen = has(moment, "node.frozen", node);
  const says = isOn ? beliefs(bench, moment, node) : [];
  const room = size.height > 110 ? 3 : 2;
  const wait = waits.find((wait) => wait.node === node);
  const isHeldUp = Object.values(moment.services).some((seen) => seen.why?.nodes.includes(node));
  const pause = pauseOf(moment, node, null);
  // Cables show the network faults, and the state shows a pause while it lasts.
  const faults = moment.gray.filter(
    (one) => !one.direction && one.on.includes(node) && !(isFrozen && one === pause),
  );
  const state = !isOn
    ? wait?.part === "node"
      ? words.starting
      : words.off
    : isFrozen
      ? pause
        ? words.gray.states.pause
        : words.frozen
      : undefined;
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the name in it is a button that does the same.
    // biome-ignore lint/a11y/useKeyWithClickEvents: see above.
    <div
      onClick={(event) => (event.target as Element).closest("button") || choose()}
      class={`machine ${isOn ? "" : "off"} ${isFrozen ? "frozen" : ""} ${isChosen ? "chosen" : ""}`}
      style={{ left: place.x, top: place.y, width: size.width, height: size.height }}
    >
      <div class="head">
        <button
          type="button"
          class="name"
          aria-expanded={isChosen}
          title={words.details(name)}
          onClick={choose}
        >
          {name}
        </button>
        <button
          type="button"
          class="power"
          aria-pressed={isOn}
          aria-label={isOn ? words.switch_off(name) : words.switch_on(name)}
          title={isOn ? words.switch_off(name) : words.switch_on(name)}
          onClick={() => act({ do: isOn ? "power_off" : "start", nodes: [name] })}
        >
          <Icon name="power" />
        </button>
      </div>
      <ul>
        {state && <li class={isOn ? "busy" : "plain"}>{state}</li>}
        {faults
          .map((fault) => label(fault, words))
          .map((text) => (
            <li key={text} class="gray" title={text}>
              {text}
            </li>
          ))}
        {isOn && isHeldUp && says[0]?.tone !== "bad" && <li class="bad">{words.held_up}</li>}
        {isOn && part && <li class="part">{part}</li>}
        {says.slice(0, Math.max(1, room - Number(Boolean(part)) - faults.length)).map((label) => (
          <li key={label.says} class={label.tone}>
            {label.says}
          </li>
        ))}
      </ul>
      {wait && (
        <p class="wait" title={wait.says}>
          <Icon name="wait" /> {digits(wait.until_s - now)} {words.durations.s}
        </p>
      )}
    </div>
  );
}

/** Everything else that can happen to a machine. */
export function Details({
  bench,
  node,
  moment,
  act,
}: Pick<Props, "bench" | "node" | "moment" | "act">) {
  const words = useWords();
  const name = bench.nodes[node] ?? "";
  const nodes = [name];
  const isOn = has(moment, "node.up", node);
  const isFrozen = has(moment, "node.frozen", node);
  const hasCarrier = has(moment, "net.carrier", node);
  const processes = bench.processes.filter((process) => process.nodes.includes(node));
  const people = bench.protocols.filter(
    (protocol) => protocol.nodes.includes(node) && protocol.actions.length > 0,
  );
  const button = (text: string, ...steps: Parameters<Do>) => (
    <button key={text} type="button" onClick={() => act(...steps)}>
      {text}
    </button>
  );
  const resume = (process: string | null) => {
    const pause = pauseOf(moment, node, process);
    const thaw = { do: "thaw", nodes, ...(process && { process }) };
    return button(words.thaw, pause ? remedy(bench, pause) : thaw);
  };
  return (
    <div class="details">
      <h3>{words.machine}</h3>
      <p class="buttons">
        {isOn ? (
          <>
            {button(words.power_off, { do: "power_off", nodes })}
            {button(words.stop, { do: "stop", nodes })}
            {button(words.crash, { do: "crash", nodes })}
            {isFrozen ? resume(null) : button(words.freeze, { do: "freeze", nodes })}
          </>
        ) : (
          button(words.start, { do: "start", nodes })
        )}
      </p>
      <h3>{words.cables}</h3>
      <p class="buttons">
        {hasCarrier
          ? button(words.pull, { do: "cut", nodes })
          : button(words.plug, { do: "heal", nodes })}
        {bench.nodes.map((other, place) => {
          if (place === node) {
            return null;
          }
          return isCut(moment, node, place)
            ? button(words.mend_to(other), ...restore(bench, moment, node, place))
            : button(words.cut_to(other), { do: "cut", link: [name, other] });
        })}
      </p>
      {isOn && processes.length > 0 && (
        <>
          <h3>{words.processes}</h3>
          <ul class="processes">
            {processes.map(({ name: process }) => {
              const signal = `proc.${process}`;
              const runs = !(signal in moment.signals) || has(moment, `${signal}.present`, node);
              const isFrozen = has(moment, `${signal}.frozen`, node);
              const state = !runs ? words.ended : isFrozen ? words.frozen : words.runs;
              return (
                <li key={process}>
                  <span>
                    {process} <span class="soft">{state}</span>
                  </span>
                  {runs ? (
                    <>
                      {button(words.kill, { do: "kill", nodes, process })}
                      {button(words.stop_process, { do: "stop", nodes, process })}
                      {isFrozen
                        ? resume(process)
                        : button(words.freeze, { do: "freeze", nodes, process })}
                    </>
                  ) : (
                    button(words.start_process, { do: "start", nodes, process })
                  )}
                </li>
              );
            })}
          </ul>
        </>
      )}
      <Inject key={node} bench={bench} moment={moment} node={node} act={act} />
      {people.map((protocol) => (
        <div key={protocol.name}>
          <h3>
            {words.somebody} <span class="soft">({protocol.system})</span>
          </h3>
          <p class="buttons">
            {protocol.actions.map((action) =>
              button(action.says, {
                do: "operator",
                protocol: protocol.name,
                action: action.name,
                nodes,
              }),
            )}
          </p>
        </div>
      ))}
    </div>
  );
}
