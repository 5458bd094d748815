// The engine's requests and responses (src/lab/request.rs). A machine is its index in `nodes`.

import type { CourseQuestion } from "./course/answers";
import type { DesignQuestion, Summary } from "./design/types";

/** Where a cluster comes from. */
export type Subject =
  | { template: string; nodes?: number }
  | { design: string }
  | { exercise: string; variation: number }
  | { text: string; name: string };

/** A request to the engine. */
export type Question = { language: string; profile?: string } & (
  | CourseQuestion
  | DesignQuestion
  | { ask: "menu" }
  | { ask: "open"; subject: Subject }
  | { ask: "play"; subject: Subject; faults: string; until_s: number; busiest_hour: boolean }
  | { ask: "year"; subject: Subject }
  | { ask: "study"; subject: Subject; set?: Record<string, string>; effort?: "quick" }
  | { ask: "exercise"; name: string; text?: string; variation?: number; student?: string }
  | {
      ask: "answer";
      name: string;
      text?: string;
      variation?: number;
      student?: string;
      said: string;
    }
);

export interface Menu {
  templates: { template: string; about: string; nodes: number; range: [number, number] }[];
  designs: { design: string; about: string }[];
  profiles: string[];
  default_profile: string;
  exercises: { name: string; title: string }[];
  /** With the names of their core exercises, and of the others. */
  chapters: { title: string; exercises: string[]; further: string[] }[];
}

/** A warning or a note about a design or a result. */
export interface Diagnostic {
  code: string;
  severity: "note" | "warning";
  services: string[];
  text: { en: string; ko: string };
}

export type Tone = "good" | "bad" | "busy" | "plain";

/** One row of a machine's card. */
export interface Daemon {
  /** Short, e.g. `etcd`, `Patroni`, `keepalived`. */
  name: string;
  nodes: number[];
  /** Its entry in `Topology.protocols`; null for a process that only runs or does not. */
  protocol: string | null;
  /** Its entry in `Topology.processes`, if it can be killed. */
  process: string | null;
}

/** A daemon's role on one machine, in that daemon's terminology. */
export interface Role {
  says: string;
  tone: Tone;
  /** A leader, primary or MASTER. */
  leads: boolean;
}

/** A machine's votes, or those of a witness or quorum device. */
export interface Voter {
  /** Null for a witness that is no machine of the scenario. */
  node: number | null;
  /** What it is, if it is no ordinary member: a witness, a quorum device, absent nodes. */
  says: string | null;
  votes: number;
}

/** Running voters that reach each other. With dynamic quorums, each side has its own total. */
export interface Side {
  /** The machines on this side; empty if no voter runs. */
  nodes: number[];
  /** Every voter in `total`, and whether this side has its votes. */
  voters: (Voter & { counts: boolean })[];
  votes: number;
  total: number;
  needed: number;
  /** Use this, not `votes >= needed`: where they differ, `note` says why. */
  quorate: boolean;
  /** The tie-break or special rule that decides. */
  note: string | null;
}

/** Who sends what to whom, as pairs `[from, to]`. It arrives only if `Moment.reach` has the path. */
export interface Messages {
  heartbeats: [number, number][];
  vote_requests: [number, number][];
}

/** The harm to data so far. Null means unknown, never zero. */
export interface Harm {
  /** How often acknowledged writes were lost; null if no part of the design tracks writes. */
  losses: number | null;
  /** The seconds' worth of acknowledged writes that were lost. */
  lost_s: number | null;
  /** How fast `lost_s` grows, per second, while a replaced primary still acknowledges writes. */
  losing: number;
  /** Is there a split brain now? */
  split_brain: boolean | null;
}

/** A cluster with all names that are needed to draw it. */
export interface Topology {
  name: string;
  about: string;
  nodes: string[];
  components: { name: string; kind: "power" | "switch" | "site"; nodes: number[] }[];
  processes: { name: string; nodes: number[] }[];
  protocols: {
    name: string;
    system: string;
    nodes: number[];
    actions: { name: string; says: string }[];
  }[];
  daemons: Daemon[];
  /** One for each vote meter; empty if nothing in the design votes. */
  quorums: { name: string; protocol: string | null }[];
  /** Racks and other groups of machines that fail together, apart from `components`. */
  domains: { name: string; kind: string; nodes: number[] }[];
  /** Virtual IPs, each with the signal of the nodes that hold it. */
  addresses: { protocol: string; signal: string }[];
  /** Nodes with a fence device, and the signals of those being fenced and fenced. */
  fences: { nodes: number[]; during: string; after: string }[];
  /** `label` is the display name. */
  services: { name: string; label: string; needs: string }[];
  text: string;
  diagnostics: Diagnostic[];
}

export type State = "up" | "degraded" | "read_only" | "down";

export interface Seen {
  state: State;
  success: number;
  /** `is_rule`: a protocol rule blocks the service; otherwise it may be about to recover. */
  why: { part: string; says: string; nodes: number[]; is_rule: boolean } | null;
}

/** A running timer whose expiry changes the state. */
export interface Wait {
  from_s: number;
  until_s: number;
  node: number | null;
  part: string;
  says: string;
  /** The daemon's own name for it. */
  name?: string;
  /** The machines that run it while they work, if not just `node`. */
  runs_on?: number[];
  /** The index of the wait that is the next stage of the same timer of the daemon. */
  continues_in?: number;
}

/** The writes that one machine acknowledged in an interval, and that share one fate. */
export interface Span {
  from_s: number;
  until_s: number;
  by: number | null;
  /** The machines that have them. */
  on: number[];
  lost: boolean;
}

/** Writes that are still being acknowledged. Each reaches a machine after its lag. */
export interface Stream {
  from_s: number;
  by: number | null;
  to: { node: number; lag_s: number }[];
  lost: boolean;
}

/** From `t_s` on, the first `keep` spans stay, `spans` follow them, and `streams` are all there are. */
export interface WriteChange {
  t_s: number;
  keep: number;
  spans: Span[];
  streams: Stream[];
}

/** The writes to one replicated system, or to one of its shards. */
export interface WriteLog {
  part: string;
  /** From 0; null if there is only one. */
  shard: number | null;
  /** The machines that store a copy. */
  nodes: number[];
  changes: WriteChange[];
}

/** One end of a link. */
export type End = number | "clients";

export type GrayKind =
  | "cut"
  | "degrade"
  | "flap"
  | "disk_slow"
  | "disk_stalled"
  | "disk_full"
  | "pause"
  | "pauses"
  | "fail_start"
  | "crash_loop"
  | "refuse"
  | "expire"
  | "misconfigure";

/** A gray failure of the scenario or the script (src/lab/gray.rs). */
export interface GrayFault {
  kind: GrayKind;
  nodes: number[];
  process: string | null;
  /** As `nodes` see it; null unless it is a network fault. */
  direction: "both" | "outgoing" | "incoming" | null;
  /** Null stands for all other nodes and the clients. */
  peer: End | null;
  loss?: number;
  /** Of a packet or a disk write. */
  delay_s?: number;
}

/** The changes at one instant. */
export interface Frame {
  t_s: number;
  faults: number[];
  signals: Record<string, number[]>;
  reach: Record<string, number[]>;
  /** The affected nodes, by the index of the fault in `Played.gray`. */
  gray?: Record<string, number[]>;
  /** The nodes that each end would reach without gray failures. */
  wired?: Record<string, number[]>;
  services: Record<string, Seen>;
  roles?: Record<number, Record<number, Role>>;
  votes?: Record<number, Side[]>;
  messages?: Record<string, Messages>;
  serving?: Record<string, number[]>;
  /** By service with a path: who passes its requests to whom. */
  calls?: Record<string, [number, number][]>;
  harm?: Harm;
  /** By machine. */
  utilisation?: number[];
}

/** A demand at one instant. */
export interface Sample {
  t_s: number;
  requests_per_s: number;
  goodput_per_s: number;
  /** Of its busiest node; above 1 in an overload. */
  utilisation: number;
  queue: number;
}

export interface Played {
  until_s: number;
  faults: string[];
  frames: Frame[];
  waits: Wait[];
  writes?: WriteLog[];
  gray?: GrayFault[];
  /** By service. */
  load?: Record<string, Sample[]>;
  /** The override that makes the day begin at its busiest hour. */
  set?: string;
  diagnostics?: Diagnostic[];
}

/** An estimate and its interval; null where there is no bound. */
export type Interval = [number | null, number | null, number | null];

/** By service, the start and end of each outage. */
export interface Year {
  year_s: number;
  outages: Record<string, [number, number][]>;
}

export interface Studied {
  profile: string | null;
  summary: Summary;
  engine: string;
  years: number;
  confidence: number;
  services: {
    name: string;
    /** The display name, or else `name`. */
    label: string;
    nines: Interval;
    downtime_s_per_year: Interval;
    /** The mean and the central 90% over uncertain inputs, which the terminal leads with. */
    forecast: { nines: Interval; downtime_s_per_year: Interval } | null;
    outages_per_year: Interval;
    failover_s: [number, number, number] | null;
    failover_steps: [number, number][];
    /** `p50_s` is null if the failovers are too few to describe what a fault does. */
    failovers: { faults: number; count: number; p50_s: number | null } | null;
    because: string | null;
    main_cause: string | null;
    root_cause: { kind: string; share: number; says: string } | null;
  }[];
  diagnostics: Diagnostic[];
}

/** The error of a failed request. */
export interface Problem {
  message: string;
  place?: {
    file: string;
    line: number;
    column: number;
    text: string;
    label: string;
    help: string | null;
  };
}
