// Requests and responses of the drawing board (src/lab/design/). Machines and sites go by name.

import type { Diagnostic, Interval, Subject } from "../answers";

export type DesignQuestion =
  | { ask: "design"; subject: Subject }
  | { ask: "edit"; subject: Subject; edit: Edit }
  | { ask: "estimate"; subject: Subject; stage: Estimated["stage"] }
  | { ask: "compare"; designs: { subject: Subject }[] };

/** A scenario's text. The engine finds the files that it refers to by `name`. */
export interface Source {
  name: string;
  text: string;
}

export type Edit =
  | { do: "move"; machine: string; site: string }
  | { do: "set"; slider: string; value: number }
  | { do: `${"add" | "remove"}-${"machine" | "witness" | "site"}` };

/** An edit that is sent back unchanged, unless `why_not` rules it out. */
export interface Offer {
  edit: Edit;
  label: string;
  why_not: string | null;
}

export interface Machine {
  name: string;
  witness: boolean;
  site: string | null;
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
  offers: Offer[];
  sliders: Slider[];
  /** What else the last edit changed. */
  changes: string[];
}

/** What the command line prints for a result. */
export interface Summary {
  tone: "neutral" | "good" | "bad" | "undecided";
  verdict: string[];
  table: { header: string[]; rows: string[][]; numeric: number[]; legend: string[] } | null;
  findings: string[];
  cautions: string[];
}

export interface Compared {
  /** The designs, named by what differs. */
  names: string[];
  summary: Summary;
}

export interface Estimated {
  stage: "first" | "refined";
  /** Only a refined estimate has one. */
  summary: Summary | null;
  services: {
    name: string;
    label: string;
    nines: Interval;
    /** Rounded as by `quorate run`. The range may be empty. */
    shown: Record<"nines" | "downtime", [value: string, range: string]>;
    main_cause: string | null;
  }[];
  cost: Cost;
  scope: string;
  range_means: string;
  assumptions: string[];
  not_modelled: string[];
  diagnostics: Diagnostic[];
}
