// The page's own texts; the engine supplies the rest. Each language has a file like this one.

import type { State } from "../answers";

const and = (names: string[]): string => names.join(", ");

export const en = {
  code: "en",
  lab: "Quorate lab",
  choose: "Clusters",
  exercises: "Exercises",
  study: "How many nines?",
  share: "Share",
  language: "한국어",
  theme: "Light or dark theme",
  close: "Close",
  loading: "Starting the engine…",
  invitation: "Power off a node and see what happens to the service.",

  // choosing a cluster
  small: "Starter clusters",
  designs: "Shipped designs",
  textbook: "Textbook models",
  file: "Your own scenario (TOML)",
  file_hint: "or drop the file anywhere on this page",
  titles: {
    etcd: "etcd cluster",
    "pacemaker-drbd": "Failover pair (Pacemaker, DRBD)",
    galera: "Galera cluster",
    pair: "Virtual IP (Keepalived)",
    "redis-sentinel": "Redis with Sentinel",
    server: "Single server",
  } as Record<string, string>,
  machines: (count: number): string => (count === 1 ? "1 node" : `${count} nodes`),
  fewer: "Remove a node",
  more: "Add a node",

  // the board
  board: "Cluster",
  users: "Users",
  on: "on",
  off: "off",
  frozen: "hung",
  starting: "starting",
  held_up: "blocked",
  switch_on: (name: string): string => `Power on ${name}`,
  switch_off: (name: string): string => `Power off ${name}`,
  details: (name: string): string => `More actions for ${name}`,
  cut_off: "unreachable by users",
  split: (parts: string[]): string => `Network partition: ${parts.join(" | ")}`,
  part: (name: string, members: string[]): string => `side ${name}: ${and(members)}`,
  draw: "Draw a line across the cables to partition the network.",
  cut: (a: string, b: string): string => `Disconnect ${a} from ${b}`,
  mend: (a: string, b: string): string => `Reconnect ${a} to ${b}`,
  cut_to: (name: string): string => `disconnect → ${name}`,
  mend_to: (name: string): string => `reconnect → ${name}`,
  heal: "Restore all links",
  component: {
    power: (name: string): string => `power ${name}`,
    switch: (name: string): string => `switch ${name}`,
    site: (name: string): string => `site ${name}`,
  },
  fails: (name: string): string => `Fail ${name}`,
  works: (name: string): string => `Repair ${name}`,

  // actions on a node
  machine: "Node",
  power_off: "Power off",
  start: "Power on",
  crash: "Crash the kernel",
  stop: "Shut down gracefully",
  freeze: "Hang",
  thaw: "Resume",
  cables: "Network links",
  pull: "Disconnect all",
  plug: "Reconnect all",
  processes: "Processes",
  runs: "running",
  ended: "not running",
  kill: "Kill",
  stop_process: "Stop",
  start_process: "Start",
  somebody: "Operator actions",

  // the service
  states: { up: "up", degraded: "degraded", read_only: "read only", down: "down" } as Record<
    State,
    string
  >,
  is: (service: string, state: string): string => `${service}: ${state}`,
  because: "because",
  nobody: "nobody",
  waits_for: (what: string, time: string): string => `Waiting for ${what}: ${time}`,
  reacts: "The software has not reacted yet.",
  all_well: "Users are not affected right now.",
  goes_on: "This pattern repeats.",
  at_rest: "Nothing else will change until you act.",
  needs: (rule: string): string => `requires ${rule}`,

  // time
  time: "Time",
  play: "Play",
  pause: "Pause",
  back: "Previous change",
  next: "Next change",
  undo: "Undo",
  again: "Start over",
  pace: "Speed",
  paces: { auto: "skip idle time", "1": "real time", "10": "10×", "60": "60×" } as Record<
    string,
    string
  >,
  together: "Simultaneous faults (select them, then press Play)",
  happened: "Event log",

  // sharing
  copy_link: "Copy a link to this state",
  copied: "Copied.",
  only_here:
    "The link works only on this computer. To share it, send the two files or the standalone page (docs/lab.md).",
  broken_link: "This link is incomplete. Copy the whole link and try again.",
  save_faults: "Save the fault script",
  save_scenario: "Save the scenario",
  replay: "To replay the two files on the command line:",

  // exercises
  question: "Question",
  hint: "Hint",
  say: "Predict the result, then watch the simulation.",
  answer: "Your answer",
  check: "Submit",
  right: "Correct.",
  wrong: "Incorrect.",
  said: (answer: string): string => `Your answer: ${answer}`,
  not_understood: "That is not a valid answer to this question. See the hint.",
  the_answer: (answer: string): string => `The answer: ${answer}`,
  rule: "Takeaway",
  next_exercise: "Next exercise",
  other_numbers: "Another variation",
  end_exercise: "Back to the lab",
  units: { seconds: "seconds", nines: "nines", number: "nodes" } as Record<string, string>,
  your_name: "Your name",
  save_answers: "Save my answers for the teacher",
  answered: (right: number, all: number): string =>
    `${right} of ${all} correct on the first attempt`,

  // diagnostics
  warning: "Warning",
  notes: (count: number): string => (count === 1 ? "1 note" : `${count} notes`),

  // studies
  studying: "Estimating availability…",
  longer: "simulate a million years (slower)",
  study_text: (years: string, engine: string): string =>
    `Simulated years: ${years}. Engine: ${engine}. The small numbers are the 95% confidence interval.`,
  nines_text:
    "Each extra nine cuts downtime to a tenth: 3 nines is 8.8 hours per year, 4 is 53 minutes, and 5 is 5 minutes.",
  with_machines: (count: number): string => (count === 1 ? "with 1 node" : `with ${count} nodes`),
  start_study: (title: string): string => `Estimate availability: ${title}`,
  side_by_side: "Side by side",
  remove: (name: string): string => `Remove ${name}`,
  nines: (count: string): string => `${count} nines`,
  down_a_year: (time: string): string => `Downtime per year: ${time}`,
  failover: "Failover time",
  guess: "Your guess in seconds",
  guess_result: (share: string): string => `${share} of failovers complete within that time`,
  half: (time: string): string => `The median is ${time}.`,
  no_failover: "No failover was observed.",
  failover_share: (count: string, faults: string): string =>
    `Outages that ended in a failover: ${count} of ${faults} caused by a fault.`,
  few_failovers: "Too few to show a distribution of failover times.",
  main_cause: (cause: string): string => `Main cause: ${cause}`,
  durations: { ms: "ms", s: "s", min: "min", h: "h", d: "days" },
};

/** What a language has to say. */
export type Words = typeof en;
