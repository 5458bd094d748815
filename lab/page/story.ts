// Accumulates the engine's frames, which hold only changes, into full snapshots of the cluster.

import type {
  Diagnostic,
  GrayFault,
  Harm,
  Messages,
  Played,
  Role,
  Sample,
  Seen,
  Side,
  Wait,
  WriteLog,
} from "./answers";
import { joinStages } from "./waits";

type Nodes = ReadonlySet<number>;

/** A gray failure with the nodes that it affects now. */
export interface Active extends GrayFault {
  on: number[];
}

/** The state of the cluster from second `t` until the next moment. */
export interface Moment {
  t: number;
  /** Descriptions of the faults injected at `t`. */
  faults: string[];
  signals: Readonly<Record<string, Nodes>>;
  /** For each machine those that it has a path to. */
  reach: readonly Nodes[];
  /** The same without gray failures, also for the clients; empty if the network has none. */
  wired: Readonly<Record<string, Nodes>>;
  gray: readonly Active[];
  services: Readonly<Record<string, Seen>>;
  /** The services whose status changed at `t`. */
  changed: readonly string[];
  /** By index in `Topology.daemons`, then by machine. */
  roles: Readonly<Record<number, Record<number, Role>>>;
  /** By index in `Topology.quorums`: at least one side, the strongest first. */
  votes: Readonly<Record<number, Side[]>>;
  /** By the name of the protocol. */
  messages: Readonly<Record<string, Messages>>;
  /** By service: the machines that answer its clients; none while it is down. */
  serving: Readonly<Record<string, number[]>>;
  /** By service with a path: who passes its requests to whom. */
  calls: Readonly<Record<string, [number, number][]>>;
  harm: Harm;
  /** By machine; empty without a demand. */
  utilisation: readonly number[];
}

export interface Story {
  moments: readonly Moment[];
  /** The timers that ran, in order of expiry. */
  waits: readonly Wait[];
  /** Empty if no part of the design tracks writes. */
  writes: readonly WriteLog[];
  /** Was it cut off because something repeats for ever? */
  goesOn: boolean;
  /** The warnings about the script. */
  diagnostics: Diagnostic[];
  /** By service. */
  load: Readonly<Record<string, Sample[]>>;
  /** The override with which `quorate replay` shows the same. */
  set: string | undefined;
}

/** The most changes that are shown after the last fault. */
const MAX_FRAMES_AFTER_FAULT = 400;

/** Seconds of calm at the end of a story. */
const IDLE_TAIL_S = 60;

/** Accumulates the engine's frames. The result lasts at least until the second `atLeast`. */
export function story(played: Played, atLeast: number): Story {
  const moments: Moment[] = [];
  let before: Moment = {
    t: 0,
    faults: [],
    signals: {},
    reach: [],
    wired: {},
    gray: [],
    services: {},
    changed: [],
    roles: {},
    votes: {},
    messages: {},
    serving: {},
    calls: {},
    harm: { losses: null, lost_s: null, losing: 0, split_brain: null },
    utilisation: [],
  };
  const affected: Record<string, number[]> = {};
  const lastFault = played.frames.findLastIndex((frame) => frame.faults.length > 0);
  const lastNeeded = played.frames.findLastIndex((frame) => frame.t_s <= atLeast);
  const end = Math.max(lastFault + MAX_FRAMES_AFTER_FAULT, lastNeeded) + 1;
  for (const frame of played.frames.slice(0, end)) {
    const signals = updated(before.signals, frame.signals);
    Object.assign(affected, frame.gray);
    const gray = (played.gray ?? []).map((fault, index) => {
      // A restart ends a refusal.
      const hasSignal = (signal: string, node: number) =>
        signals[`proc.${fault.process}${signal}`]?.has(node);
      const holds = (node: number) =>
        fault.kind !== "refuse" || (hasSignal("", node) && !hasSignal(".accepting", node));
      return { ...fault, on: (affected[index] ?? []).filter(holds) };
    });
    const reach = [...before.reach];
    for (const [node, others] of Object.entries(frame.reach)) {
      reach[Number(node)] = new Set(others);
    }
    before = {
      t: frame.t_s,
      faults: frame.faults.map((fault) => played.faults[fault] ?? ""),
      signals,
      reach,
      wired: updated(before.wired, frame.wired),
      gray: gray.filter((fault) => fault.on.length > 0),
      services: { ...before.services, ...frame.services },
      changed: Object.keys(frame.services),
      roles: { ...before.roles, ...frame.roles },
      votes: { ...before.votes, ...frame.votes },
      messages: { ...before.messages, ...frame.messages },
      serving: { ...before.serving, ...frame.serving },
      calls: { ...before.calls, ...frame.calls },
      harm: frame.harm ?? harmAt(before, frame.t_s),
      utilisation: frame.utilisation ?? before.utilisation,
    };
    moments.push(before);
  }
  // End with some idle time, which shows that the cluster is stable.
  const t = Math.min(
    Math.max(before.t + IDLE_TAIL_S, atLeast),
    played.frames[end]?.t_s ?? played.until_s,
  );
  moments.push({ ...before, t, faults: [], changed: [], harm: harmAt(before, t) });
  const repeats = before.gray.some(
    ({ kind, loss }) => kind === "flap" || kind === "pauses" || loss,
  );
  return {
    moments,
    waits: joinStages(played.waits),
    writes: played.writes ?? [],
    goesOn: repeats || played.frames.length > end,
    diagnostics: played.diagnostics ?? [],
    load: played.load ?? {},
    set: played.set,
  };
}

/** The harm at a time between this moment and the next. */
export function harmAt({ harm, t }: Moment, now: number): Harm {
  return harm.lost_s === null ? harm : { ...harm, lost_s: harm.lost_s + harm.losing * (now - t) };
}

function updated(old: Moment["signals"], changes: Record<string, number[]> = {}) {
  const sets = { ...old };
  for (const [name, nodes] of Object.entries(changes)) {
    sets[name] = new Set(nodes);
  }
  return sets;
}

/** The index of the last moment at or before `now`, by binary search. */
export function momentIndexAt(moments: readonly Moment[], now: number): number {
  let [low, high] = [0, moments.length - 1];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if ((moments[middle]?.t ?? Number.POSITIVE_INFINITY) <= now + 1e-9) {
      low = middle;
    } else {
      high = middle - 1;
    }
  }
  return low;
}

/** Is this machine in the signal? */
export function has(moment: Moment, signal: string, node: number): boolean {
  return moment.signals[signal]?.has(node) ?? false;
}
