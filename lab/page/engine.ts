// Sends requests over the first available transport: embedded WebAssembly in a worker, results
// that were packed into the page, or HTTP to the program that serves it.

import type { Problem, Question } from "./answers";
import { IS_RECORDED, recorded } from "./exercises/recorded";

/** An error response from the engine. */
class Refused extends Error {
  constructor(readonly problem: Problem) {
    super(problem.message);
  }
}

/** Receives the share of a request's work that is done. */
type Report = (done: number) => void;
const POLL_MS = 500;

type Transport = (request: string, report?: Report) => Promise<string>;

/** The engine of the single-file lab. */
interface Embedded {
  workerUrl: string;
  module: WebAssembly.Module;
}

async function unpack(): Promise<Embedded | undefined> {
  // The engine follows this script, so that the page paints before it has been read.
  await new Promise((resolve) => addEventListener("DOMContentLoaded", resolve));
  const [packed, script] = ["engine", "worker"].map(
    (id) => document.getElementById(id)?.textContent,
  );
  if (!packed || !script) {
    return undefined;
  }
  const workerUrl = URL.createObjectURL(new Blob([script], { type: "text/javascript" }));
  const worker = new Worker(workerUrl);
  const bytes = await new Promise<BufferSource>((resolve, reject) => {
    worker.onmessage = ({ data }) => resolve(data);
    worker.onerror = ({ message }) => reject(message);
    worker.postMessage({ packed });
  });
  worker.terminate();
  return { workerUrl, module: await WebAssembly.compile(bytes) };
}

function inWorker({ workerUrl, module }: Embedded, signal?: AbortSignal): Transport {
  signal?.throwIfAborted();
  const worker = new Worker(workerUrl);
  const waiting: { resolve(answer: string): void; report: Report | undefined }[] = [];
  worker.onmessage = ({ data }: MessageEvent<string | number>) =>
    typeof data === "number" ? waiting[0]?.report?.(data) : waiting.shift()?.resolve(data);
  worker.postMessage({ module });
  signal?.addEventListener("abort", () => worker.terminate());
  return (request, report) =>
    new Promise((resolve, reject) => {
      signal?.addEventListener("abort", reject);
      waiting.push({ resolve, report });
      worker.postMessage(request);
    });
}

/** The program stops its work when the connection closes. */
function overHttp(signal: AbortSignal | null): Transport {
  return async (body, report) => {
    const headers = { "Content-Type": "application/json", "Quorate-Job": crypto.randomUUID() };
    let isPending = true;
    const poll = async () => {
      const done = Number(await (await fetch("progress", { headers })).text());
      if (isPending) {
        report?.(done);
      }
    };
    // The request itself reports a lost connection.
    const timer = report && setInterval(() => poll().catch(() => undefined), POLL_MS);
    try {
      return await (await fetch("ask", { method: "POST", headers, body, signal })).text();
    } finally {
      isPending = false;
      clearInterval(timer);
    }
  };
}

const embedded = unpack();
const recording = IS_RECORDED ? recorded() : undefined;

async function connect(signal?: AbortSignal): Promise<Transport> {
  const engine = await embedded;
  if (engine) {
    return inWorker(engine, signal);
  }
  const respond = await recording;
  return respond
    ? async (request) => JSON.stringify(respond(JSON.parse(request)))
    : overHttp(signal ?? null);
}

const [foreground, background] = [connect(), connect()];

async function send<T>(
  question: Question,
  connection: Promise<Transport>,
  report?: Report,
): Promise<T> {
  const transport = await connection;
  const answer = JSON.parse(await transport(JSON.stringify(question), report)) as T & {
    error?: Problem;
  };
  if (answer.error) {
    throw new Refused(answer.error);
  }
  return answer;
}

/** Sends a request. Long simulations run in the background, so that they do not block the board. */
export function ask<T>(
  question: Question,
  inBackground: boolean = question.ask === "study",
): Promise<T> {
  return send(question, inBackground ? background : foreground);
}

/**
 * Returns a function that runs one request at a time, each until its `signal` aborts. Only that ends
 * the worker, because a new one has to read the built-in models again.
 */
export function cancellable(): <T>(
  question: Question,
  signal: AbortSignal,
  report?: Report,
) => Promise<T> {
  let controller = new AbortController();
  let connection: Promise<Transport> | undefined;
  const cancel = () => {
    controller.abort();
    [controller, connection] = [new AbortController(), undefined];
  };
  return <T>(question: Question, signal: AbortSignal, report?: Report) => {
    connection ??= connect(controller.signal);
    signal.addEventListener("abort", cancel);
    return send<T>(question, connection, report).finally(() =>
      signal.removeEventListener("abort", cancel),
    );
  };
}

export function problemOf(error: unknown): Problem {
  return error instanceof Refused ? error.problem : { message: String(error) };
}

/** Waits for a response, which is dropped once the returned function has been called. */
export function latest<T>(
  answer: Promise<T>,
  onAnswer: (answer: T) => void,
  onProblem: (problem: Problem) => void,
): () => void {
  let isStale = false;
  answer.then(
    (answer) => isStale || onAnswer(answer),
    (error) => isStale || onProblem(problemOf(error)),
  );
  return () => {
    isStale = true;
  };
}
