// The controls that begin and end gray failures.

import { useState } from "preact/hooks";
import type { GrayKind, Topology } from "../answers";
import type { Act } from "../situation";
import type { Active, Moment } from "../story";
import { duration, useWords, type Words } from "../words";
import type { Do } from "./board";
import { label, nameOfEnd, remedy, USERS } from "./gray";
import { usePermit } from "./permit";

/** The engine's limit for gray network faults. */
const MAX_NETWORK_NODES = 64;
const ARROWS = { both: "↔", outgoing: "→", incoming: "←" };

type Key = keyof Words["gray"]["keys"];
type Values = Partial<Record<Key, string>>;

const OF_PROCESS: Values = { process: "", spread: "" };

/** The settings of each kind, with their defaults. */
const SETTINGS: Record<GrayKind, Values> = {
  cut: { peer: "", direction: "outgoing" },
  degrade: { peer: "", direction: "both", loss: "30%", delay: "0s" },
  flap: { peer: "", down: "5s", up: "30s" },
  disk_slow: { latency: "0.5s" },
  disk_stalled: {},
  disk_full: {},
  pause: { process: "", length: "10s" },
  pauses: { process: "", length: "5s", every: "120s" },
  fail_start: OF_PROCESS,
  crash_loop: OF_PROCESS,
  refuse: OF_PROCESS,
  expire: OF_PROCESS,
  misconfigure: OF_PROCESS,
};

interface Props {
  topology: Topology;
  moment: Moment;
  act: Do;
}

/** The step of a script that the form describes. */
function step(topology: Topology, name: string, kind: GrayKind, values: Values): Act["fields"] {
  const { peer, direction, process, spread, ...amounts } = values;
  const [verb = kind, state] = kind.startsWith("disk") ? kind.split("_") : [];
  const what = {
    do: kind === "pauses" ? "pause" : verb,
    ...(state && { state }),
    ...(process && { process }),
    ...amounts,
  };
  if (peer) {
    const link = direction === "incoming" ? [peer, name] : [name, peer];
    return { ...what, link, ...(direction && { one_way: direction !== "both" }) };
  }
  const hosts = topology.processes.find((entry) => spread && entry.name === process)?.nodes ?? [];
  return {
    ...what,
    nodes: [...new Set([name, ...hosts.map((host) => nameOfEnd(topology, host))])],
    ...(direction && { direction }),
    ...(spread === "staged" && { stagger: "1min" }),
  };
}

/** Offers only values that the engine accepts, because an invalid script has no board. */
export function Inject({ topology, moment, node, act }: Props & { node: number }) {
  const words = useWords();
  const { gray } = words;
  const name = nameOfEnd(topology, node);
  const permit = usePermit();
  // The resources of a cluster manager have no such signal, and no gray failures.
  const processes = topology.processes
    .filter((process) => process.nodes.includes(node) && `proc.${process.name}` in moment.signals)
    .map((process) => [process.name, process.name]);
  const kinds = (Object.keys(SETTINGS) as GrayKind[])
    .filter((kind) => !("peer" in SETTINGS[kind]) || topology.nodes.length <= MAX_NETWORK_NODES)
    .filter((kind) => SETTINGS[kind] !== OF_PROCESS || processes.length > 0)
    .filter((kind) => permit(step(topology, name, kind, {})));
  const [wanted, setKind] = useState<GrayKind>();
  const [chosen, setChosen] = useState<Values>({});
  const kind = kinds.find((offered) => offered === wanted) ?? kinds[0];
  if (!kind) {
    return null;
  }

  const times = (...all: number[]) => all.map((time) => [`${time}s`, duration(time, words)]);
  const peers = topology.nodes.filter((other) => other !== name).map((other) => [other, other]);
  const options: Record<Key, string[][]> = {
    peer: [["", gray.everyone], [USERS, words.users], ...peers],
    direction: Object.entries(gray.directions).filter(([way]) => kind !== "cut" || way !== "both"),
    loss: [0, 1, 5, 10, 20, 30, 60, 90].map((share) => [`${share}%`, `${share}%`]),
    delay: times(...(chosen.loss === "0%" ? [] : [0]), 0.05, 0.2, 1, 5),
    down: times(1, 2, 5, 10, 30, 60),
    up: times(5, 10, 30, 60, 300),
    latency: times(0.05, 0.5, 2, 10, 60),
    length: times(0.5, 1, 2, 5, 10, 20, 45),
    every: times(60, 120, 600),
    process: SETTINGS[kind] === OF_PROCESS ? processes : [["", gray.whole_node], ...processes],
    spread: [["", name], ...Object.entries(gray.spreads)],
  };
  const keys = Object.keys(SETTINGS[kind]) as Key[];
  const values: Values = {};
  for (const key of keys) {
    const preferred = chosen[key] ?? SETTINGS[kind][key];
    values[key] =
      (options[key].find(([value]) => value === preferred) ?? options[key][0])?.[0] ?? "";
  }
  const select = (title: string, all: string[][], value = "", set: (value: string) => void) => (
    <label key={title}>
      {title}
      <select value={value} onChange={(event) => set(event.currentTarget.value)}>
        {all.map(([value, text]) => (
          <option key={value} value={value}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
  return (
    <div class="inject">
      <h3>{gray.title}</h3>
      {select(
        gray.kind,
        kinds.map((kind) => [kind, gray.kinds[kind]]),
        kind,
        (kind) => {
          setKind(kind as GrayKind);
          setChosen({});
        },
      )}
      {keys.map((key) =>
        select(gray.keys[key], options[key], values[key], (value) =>
          setChosen({ ...chosen, [key]: value }),
        ),
      )}
      <button
        type="button"
        disabled={!permit(step(topology, name, kind, values))}
        onClick={() => act(step(topology, name, kind, values))}
      >
        {gray.inject}
      </button>
    </div>
  );
}

/** The gray failures in effect, each with a button that ends it. */
export function ActiveFaults({ topology, moment, act }: Props) {
  const words = useWords();
  const permit = usePermit();
  if (moment.gray.length === 0) {
    return null;
  }
  const place = ({ on, direction, peer }: Active) => {
    const near = on.map((node) => topology.nodes[node]).join(", ");
    const far =
      peer === null ? words.gray.everyone : peer === USERS ? words.users : topology.nodes[peer];
    return direction ? `${near} ${ARROWS[direction]} ${far}` : near;
  };
  return (
    <ul class="gray-faults" aria-label={words.gray.title}>
      {moment.gray.map((fault) => (
        <li key={JSON.stringify(fault)}>
          <b>{place(fault)}</b> {label(fault, words)}{" "}
          <button
            type="button"
            disabled={!permit(remedy(topology, fault))}
            onClick={() => act(remedy(topology, fault))}
          >
            {words.gray.end}
          </button>
        </li>
      ))}
    </ul>
  );
}
