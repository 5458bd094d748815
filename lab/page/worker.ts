// A worker that unpacks the engine, or is given its module and then answers requests.

import { XzReadableStream } from "xz-decompress";

interface Exports {
  memory: WebAssembly.Memory;
  question(bytes: number): number;
  answer(): number;
  length(): number;
}

const page = { progress: (done: number) => self.postMessage(done) };

let module: WebAssembly.Module;
let engine: Exports | undefined;

function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  const letters = atob(text);
  const bytes = new Uint8Array(letters.length);
  for (let index = 0; index < bytes.length; index++) {
    bytes[index] = letters.charCodeAt(index);
  }
  return bytes;
}

function answer(question: string): string {
  try {
    engine ??= new WebAssembly.Instance(module, { page }).exports as unknown as Exports;
    const bytes = new TextEncoder().encode(question);
    const room = engine.question(bytes.length);
    new Uint8Array(engine.memory.buffer, room, bytes.length).set(bytes);
    const place = engine.answer();
    // The memory may have grown, which detaches the old buffer.
    return new TextDecoder().decode(new Uint8Array(engine.memory.buffer, place, engine.length()));
  } catch (error) {
    // A trap leaves the instance unusable.
    engine = undefined;
    const message = `The engine failed; try this scenario on the command line. 엔진 오류입니다. 명령줄에서 실행해 보세요. (${error})`;
    return JSON.stringify({ error: { message } });
  }
}

self.onmessage = ({
  data,
}: MessageEvent<string | { packed: string } | { module: WebAssembly.Module }>) => {
  if (typeof data === "string") {
    self.postMessage(answer(data));
  } else if ("packed" in data) {
    const unpacked = new XzReadableStream(new Blob([fromBase64(data.packed)]).stream());
    // `reportError` reaches the page, which a rejected promise would not.
    new Response(unpacked).arrayBuffer().then((bytes) => self.postMessage(bytes), reportError);
  } else {
    module = data.module;
  }
};
