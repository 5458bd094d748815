// Requests and responses of the drawing board (src/lab/design/). Machines and sites go by name.

import type { Diagnostic, Interval, Subject } from "../answers";

export type DesignQuestion =
  | { ask: "design"; subject: Subject }
  | { ask: "edit"; subject: Subject; edit: Edit }
  | { ask: "estimate"; subject: Subject; stage: Estimated["stage"] }
  | { ask: "incident"; subject: Subject; risk: Risk["risk"] }
  | {
      ask: "compare";
      designs: { subject: Subject; file: string }[];
      sizes?: string;
      report?: boolean;
      rough?: boolean;
      prices?: number[];
    };

export type Tier = "entry" | "balancer" | "application" | "cache" | "database";

/** A scenario's text. The engine finds the files that it refers to by `name`. */
export interface Source {
  name: string;
  text: string;
}

export type Edit =
  | { do: "move"; machine: string; site: string }
  | { do: "set"; slider: string; value: number }
  | { do: "set-amount"; amount: Amount["amount"]; value: number }
  | { do: "set-part"; tier: Tier; part: string | null }
  | { do: "set-layout"; layout: "shared" | "tiered" }
  | { do: "set-profile"; profile: string }
  | { do: "write"; field: string; value: string }
  | { do: `${"add" | "remove"}-${"machine" | "witness" | "site"}` };

/** An edit that is sent back unchanged, unless `why_not` rules it out. */
export interface Offer {
  edit: Edit;
  label: string;
  why_not: string | null;
}

export interface Machine {
  name: string;
  /** Null unless its group can be resized. */
  group: string | null;
  witness: boolean;
  site: string | null;
  /** For a virtual machine: where it runs while all hosts are up. */
  host: string | null;
  processes: string[];
  remove: Offer;
}

/** A duration in seconds. */
export interface Slider {
  id: string;
  section: "machines" | "sites" | "timeouts";
  label: string;
  help: string;
  value: number;
  min: number;
  max: number;
}

/** The price of an hour of downtime, or the size of the data in bytes. */
export interface Amount {
  amount: "price" | "data-size";
  value: number;
  /** It is an example, or the typical value of a range. */
  is_assumed: boolean;
}

/** A setting as the text has it; empty if it is not set. */
export interface Field {
  id: string;
  kind: "peak" | "rate" | "per_server" | "target" | "downtime_cost";
  /** The tier of the demand, after the first. */
  tier: string | null;
  value: string;
}

/** The parts that a tier can have. The first option is none. */
export interface Choice {
  tier: Tier;
  options: (Offer & { is_chosen: boolean })[];
}

export interface Row {
  label: string;
  tier: Tier | null;
  machines: string[];
  /** That of the busiest machine in the busiest hour, with all machines up. */
  utilisation: number | null;
  /** Whether requests pass it. */
  is_step: boolean;
}

export interface Architecture {
  tiers: Row[];
  /** Whether any row is a step. */
  has_path: boolean;
  /** The highest acceptable utilisation. */
  limit: number;
  /** Null unless the design is made of built-in parts. */
  stack: { name: string; is_shared: boolean; choices: Choice[] } | null;
}

/** A row of the risk table. */
export interface Risk {
  cause: string;
  per_year: number;
  downtime_s_per_year: [number, number, number];
  /** Sent back unchanged. */
  risk: object;
}

export interface Cost {
  currency: string;
  per_year: number;
  items: { label: string; count: number; each_per_year: number }[];
  /** Where the prices come from. */
  says: string;
}

export interface Drawing {
  name: string;
  /** The name in the text. */
  title: string;
  text: string;
  machines: Machine[];
  sites: { name: string; remove: Offer }[];
  /** Shared storage and external services. */
  dependencies: string[];
  offers: Offer[];
  architecture: Architecture;
  profile: string;
  fields: Field[];
  sliders: Slider[];
  amounts: Amount[];
  /** The same for texts that differ only in the price of downtime. */
  unpriced: string;
  cost: Cost;
  /** What else the last edit changed. */
  changes: string[];
}

/** What the command line prints for a result. */
export interface Summary {
  tone: "neutral" | "good" | "bad" | "undecided";
  verdict: string[];
  table: {
    header: string[];
    rows: string[][];
    numeric: number[];
    chosen: number | null;
    legend: string[];
  } | null;
  /** The lines below the table, with the cautions. */
  facts: { label: string; text: string }[];
  findings: string[];
  cautions: string[];
}

export interface Compared {
  /** The designs, named by what differs. */
  names: string[];
  /** The size of each, if one design was resized. */
  values: string[];
  summary: Summary;
  causes: ByCause | null;
  /** What the rule chooses from these figures at other prices of downtime. */
  choices: PricedChoice[];
  /** The page of `quorate report`. */
  report: string;
}

export interface PricedChoice extends Pick<Summary, "tone" | "verdict" | "table"> {
  price: number;
  recommended: string | null;
}

/** The downtime of each design by groups of causes. */
export interface ByCause {
  title: string;
  subtitle: string;
  groups: [group: string, name: string][];
  /** `seconds` has a number for each group. */
  bars: { design: string; total: string; is_recommended: boolean; seconds: number[] }[];
  note: string | null;
}

export interface Estimated {
  stage: "first" | "refined";
  /** Whether it leaves out the ranges of the inputs, over which the downtime is mostly higher. */
  is_central: boolean;
  /** Only a refined estimate has one. */
  summary: Summary | null;
  services: {
    name: string;
    label: string;
    nines: Interval;
    /** Rounded as by `quorate run`. The range may be empty. */
    shown: Record<"nines" | "downtime", [value: string, range: string]>;
    main_cause: string | null;
    /** Null unless more requests fail than the downtime explains. */
    requests: {
      nines: Interval;
      shown: Record<"nines" | "failed", [value: string, range: string]>;
      cause: string | null;
    } | null;
    is_main: boolean;
    risks: Risk[];
    /** The availability that it must reach. */
    target: number | null;
    /** Only a refined estimate has one. */
    target_status: "met" | "undecided" | "missed" | null;
  }[];
  cost: Cost;
  scope: string;
  range_means: string;
  assumptions: string[];
  not_modelled: string[];
  diagnostics: Diagnostic[];
}
