// The user's actions on a cluster, and their encoding as a fault script or a shareable link.

import type { Subject } from "./answers";

/** One thing done to the cluster; the fields are those of fault scripts (docs/reference/scenario/fault-scripts.md). */
export interface Act {
  /** Milliseconds from the beginning. */
  at: number;
  fields: Record<string, boolean | string | string[] | string[][]>;
}

export interface Situation {
  subject: Subject;
  /** A script that was there before, such as that of an exercise. */
  script?: string;
  acts: Act[];
}

/** The fault script, as `quorate replay` takes it. */
export function script({ script = "", acts }: Omit<Situation, "subject">): string {
  const faults = acts.map(({ at, fields }) => {
    // These values are written in TOML as in JSON.
    const lines = Object.entries(fields).map(([key, value]) => `${key} = ${JSON.stringify(value)}`);
    return `[[fault]]\nat = "${at}ms"\n${lines.join("\n")}\n`;
  });
  return [script, ...faults].filter((part) => part.trim()).join("\n");
}

/** A situation with a playback position in seconds. */
export interface Place extends Situation {
  now?: number;
  /** The clock starts at once. */
  runs?: boolean;
}

/** An exercise. A teacher's has the name of its file, and the text unless it is packed into the page. */
export interface Task {
  name: string;
  text?: string;
  /** From 1; by default the one that the student's name selects. */
  variation?: number;
}

/** What a link opens. */
export type Target = { place: Place } | { task: Task };

async function through(
  bytes: Uint8Array<ArrayBuffer>,
  way: CompressionStream | DecompressionStream,
): Promise<Uint8Array<ArrayBuffer>> {
  const stream = new Blob([bytes]).stream().pipeThrough(way);
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

/** Encodes a URL fragment: an exercise's name, or else deflated JSON in base64url. */
export async function link(target: Target): Promise<string> {
  if ("task" in target && target.task.text === undefined) {
    const { name, variation } = target.task;
    return `exercise=${encodeURIComponent(name)}${variation ? `&variation=${variation}` : ""}`;
  }
  const text = new TextEncoder().encode(JSON.stringify("task" in target ? target : target.place));
  const packed = await through(text, new CompressionStream("deflate-raw"));
  const letters = Array.from(packed, (byte) => String.fromCharCode(byte)).join("");
  return btoa(letters).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Decodes a URL fragment. It also accepts plain JSON, for links written by hand. */
export async function linked(hash: string): Promise<Target | { place: "broken" } | undefined> {
  const part = hash.replace(/^#/, "");
  if (!part) {
    return undefined;
  }
  if (part.startsWith("exercise=")) {
    const fields = new URLSearchParams(part);
    const [name, variation] = [fields.get("exercise"), fields.get("variation")];
    const isValid = name && /^[1-9]\d{0,5}$/.test(variation ?? "1");
    return isValid
      ? { task: variation ? { name, variation: Number(variation) } : { name } }
      : { place: "broken" };
  }
  try {
    const text = decodeURIComponent(part);
    const json = text.startsWith("{") ? text : await inflated(text);
    const { task, ...place } = JSON.parse(json) as Partial<Place> & { task?: Task };
    if (typeof task?.name === "string") {
      return { task };
    }
    return place.subject
      ? { place: { acts: [], ...place, subject: place.subject } }
      : { place: "broken" };
  } catch {
    return { place: "broken" };
  }
}

/** Decodes deflated text in base64 or base64url. */
export async function inflated(text: string): Promise<string> {
  const letters = atob(text.replaceAll("-", "+").replaceAll("_", "/"));
  const bytes = Uint8Array.from(letters, (letter) => letter.charCodeAt(0));
  return new TextDecoder().decode(await through(bytes, new DecompressionStream("deflate-raw")));
}
