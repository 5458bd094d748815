// The way to the engine: inside this page (WebAssembly in a worker) if it is there, else the program
// that serves the page.

import type { Problem, Question } from "./answers";

/** The engine has answered that something is wrong. */
export class Refused extends Error {
  constructor(readonly problem: Problem) {
    super(problem.message);
  }
}

type Door = (question: string) => Promise<string>;

/** What stands in an element of the page, if it is there. */
function embedded(id: string): string | undefined {
  return document.getElementById(id)?.textContent?.trim() || undefined;
}

async function compiled(packed: string): Promise<WebAssembly.Module> {
  const bytes = Uint8Array.from(atob(packed), (letter) => letter.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return WebAssembly.compile(await new Response(stream).arrayBuffer());
}

/** A worker of its own for each door: a study must not hold up the board. */
function inside(module: Promise<WebAssembly.Module>, source: string): Door {
  const address = URL.createObjectURL(new Blob([source], { type: "text/javascript" }));
  const worker = new Worker(address);
  const waiting: ((answer: string) => void)[] = [];
  worker.onmessage = (message: MessageEvent<string>) => waiting.shift()?.(message.data);
  module.then((ready) => worker.postMessage(ready));
  return async (question) => {
    await module;
    return new Promise((resolve) => {
      waiting.push(resolve);
      worker.postMessage(question);
    });
  };
}

async function served(question: string): Promise<string> {
  const headers = { "Content-Type": "application/json" };
  const answer = await fetch("ask", { method: "POST", headers, body: question });
  return answer.text();
}

function doors(): [Door, Door] {
  const packed = embedded("engine");
  const source = embedded("worker");
  if (!packed || !source) {
    return [served, served];
  }
  const module = compiled(packed);
  return [inside(module, source), inside(module, source)];
}

const [quick, slow] = doors();

/** Sends a request. Long simulations run in the background, so that they do not block the board. */
export async function ask<T>(
  question: Question,
  inBackground: boolean = question.ask === "study",
): Promise<T> {
  const door = inBackground ? slow : quick;
  const answer = JSON.parse(await door(JSON.stringify(question))) as T & { error?: Problem };
  if (answer.error) {
    throw new Refused(answer.error);
  }
  return answer;
}

export function problemOf(error: unknown): Problem {
  return error instanceof Refused ? error.problem : { message: String(error) };
}

/** Waits for a response, which is dropped once the returned function has been called. */
export function latest<T>(
  answer: Promise<T>,
  got: (answer: T) => void,
  failed: (problem: Problem) => void,
): () => void {
  let isStale = false;
  answer.then(
    (answer) => isStale || got(answer),
    (error) => isStale || failed(problemOf(error)),
  );
  return () => {
    isStale = true;
  };
}
