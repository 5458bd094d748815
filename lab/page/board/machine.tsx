// A machine's card, with a row for each daemon, and the panel of its actions.

import type { Topology, Wait } from "../answers";
import { Icon } from "../icons";
import { has, type Moment } from "../story";
import { duration, useWords } from "../words";
import type { Do } from "./board";
import { type Countdown, Timer } from "./countdown";
import { Addresses, FenceDevice, Utilisation } from "./devices";
import { isCut, label, pauseOf, remedy, restore } from "./gray";
import { Inject } from "./inject";
import { cardWidth, daemonsOn } from "./layout";
import type { Ledger } from "./ledger";
import { usePermit } from "./permit";
import { Strip } from "./strip";

interface Props {
  topology: Topology;
  node: number;
  moment: Moment;
  waits: readonly Wait[];
  countdown: Countdown | undefined;
  /** The writes of each system of which it stores a copy. */
  ledgers: Ledger[];
  now: number;
  /** The part of a split network. */
  part: string | undefined;
  isChosen: boolean;
  isLocked: boolean;
  choose(): void;
  act: Do;
}

/** Each daemon on a machine, with its role. */
function Daemons({ topology, moment, node }: Pick<Props, "topology" | "moment" | "node">) {
  return (
    <ul class="daemons">
      {daemonsOn(topology, node).map(([index, { name }]) => {
        const role = moment.roles[index]?.[node];
        return (
          <li key={index} class={`${role?.tone ?? ""} ${role?.leads ? "leads" : ""}`}>
            <span class="daemon">{name}</span> <span class="role">{role?.says}</span>
          </li>
        );
      })}
    </ul>
  );
}

export function Machine(props: Props) {
  const { topology, node, moment, waits, now, part, isChosen, isLocked, choose, act } = props;
  const { countdown, ledgers } = props;
  const words = useWords();
  const name = topology.nodes[node] ?? "";
  const isOn = has(moment, "node.up", node);
  const isFrozen = has(moment, "node.frozen", node);
  const wait = waits.find((wait) => wait.node === node);
  const isHeldUp = Object.values(moment.services).some((seen) => seen.why?.nodes.includes(node));
  const pause = pauseOf(moment, node, null);
  // Cables show the network faults, and the state shows a pause while it lasts.
  const faults = moment.gray.filter(
    (fault) => !fault.direction && fault.on.includes(node) && !(isFrozen && fault === pause),
  );
  const state = !isOn
    ? wait?.part === "node"
      ? words.starting
      : words.off
    : isFrozen
      ? pause
        ? words.gray.states.pause
        : words.frozen
      : isHeldUp
        ? words.held_up
        : words.on;
  const power = { do: isOn ? "power_off" : "start", nodes: [name] };
  const mayPower = usePermit()(power);
  const look = !isOn ? "off" : isFrozen ? "frozen" : isHeldUp ? "blocked" : "";
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the name in it is a button that does the same.
    // biome-ignore lint/a11y/useKeyWithClickEvents: see above.
    <div
      onClick={(event) => isLocked || (event.target as Element).closest("button") || choose()}
      class={`machine ${look} ${isChosen ? "chosen" : ""}`}
      style={{ "--least": `${cardWidth(topology, node)}em` }}
      data-box={node}
    >
      <div class="head">
        <button
          type="button"
          class="name"
          disabled={isLocked}
          aria-expanded={isChosen}
          title={words.details(name)}
          onClick={choose}
        >
          {name}
        </button>
        <button
          type="button"
          class="power"
          disabled={isLocked || !mayPower}
          aria-pressed={isOn}
          aria-label={isOn ? words.switch_off(name) : words.switch_on(name)}
          title={isOn ? words.switch_off(name) : words.switch_on(name)}
          onClick={() => act(power)}
        >
          <Icon name="power" />
        </button>
        <p class="condition">
          {isOn && part && <span class="part">{part}</span>} <span>{state}</span>{" "}
          <Utilisation moment={moment} node={node} />{" "}
          {wait && wait !== countdown?.wait && (
            <span class="wait" title={wait.says}>
              <Icon name="wait" />
              {duration(wait.until_s - now, words)}
            </span>
          )}
        </p>
      </div>
      <Daemons topology={topology} moment={moment} node={node} />
      {ledgers.map((ledger) => (
        <Strip key={`${ledger.log.part} ${ledger.log.shard}`} ledger={ledger} node={node} />
      ))}
      {countdown?.nodes.includes(node) && <Timer countdown={countdown} node={node} now={now} />}
      <Addresses topology={topology} moment={moment} node={node} />
      <FenceDevice topology={topology} moment={moment} node={node} />
      {faults.map((fault) => (
        <p key={JSON.stringify(fault)} class="gray">
          {label(fault, words)}
        </p>
      ))}
    </div>
  );
}

/** Everything else that can happen to a machine. */
export function Details({
  topology,
  node,
  moment,
  act,
}: Pick<Props, "topology" | "node" | "moment" | "act">) {
  const words = useWords();
  const name = topology.nodes[node] ?? "";
  const nodes = [name];
  const isOn = has(moment, "node.up", node);
  const isFrozen = has(moment, "node.frozen", node);
  const hasCarrier = has(moment, "net.carrier", node);
  const processes = topology.processes.filter((process) => process.nodes.includes(node));
  const people = topology.protocols.filter(
    (protocol) => protocol.nodes.includes(node) && protocol.actions.length > 0,
  );
  const permit = usePermit();
  const button = (text: string, ...steps: Parameters<Do>) => (
    <button key={text} type="button" disabled={!permit(...steps)} onClick={() => act(...steps)}>
      {text}
    </button>
  );
  const resume = (process: string | null) => {
    const pause = pauseOf(moment, node, process);
    const thaw = { do: "thaw", nodes, ...(process && { process }) };
    return button(words.thaw, pause ? remedy(topology, pause) : thaw);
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
        {topology.nodes.map((other, place) => {
          if (place === node) {
            return null;
          }
          return isCut(moment, node, place)
            ? button(words.reconnect_to(other), ...restore(topology, moment, node, place))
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
      <Inject key={node} topology={topology} moment={moment} node={node} act={act} />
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
