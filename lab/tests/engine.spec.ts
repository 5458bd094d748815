// The engine of the page is the engine of the program: the same answers, to the last digit.

import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { expect, test } from "@playwright/test";
import { answer } from "./program";

const TARGET = process.env.CARGO_TARGET_DIR ?? "../../target";
const ENGINE = `${TARGET}/wasm32-unknown-unknown/browser/quorate_lab.wasm`;

/** Every distribution, every engine that `run` may take, and the small clusters. */
const SUBJECTS = [
  { template: "etcd" },
  { template: "etcd", nodes: 5 },
  { template: "galera" },
  { template: "pacemaker-drbd" },
  { template: "pair" },
  { template: "redis-sentinel" },
  { template: "server", nodes: 2 },
  { design: "textbook/weibull-mission" },
  { design: "textbook/two-stages" },
  { design: "textbook/alternating-renewal" },
  { design: "textbook/vrrp-timer" },
  { design: "textbook/marshall-olkin" },
  { design: "textbook/proof-test" },
  { design: "textbook/dynamic-voting" },
  { design: "textbook/copysets-chained" },
  { design: "benchmarks/w2g" },
  { design: "benchmarks/w4-10" },
];

/** Their studies take minutes; their states do not. */
const LARGE = [
  { design: "galera-3/with-haproxy" },
  { design: "full-copy/3-node" },
  { design: "full-copy/4-node" },
  { design: "pacemaker-drbd/with-qdevice" },
  { design: "openstack-campus/with-fencing" },
];

interface Exports {
  memory: WebAssembly.Memory;
  question(bytes: number): number;
  answer(): number;
  length(): number;
}

async function engine(): Promise<(question: object) => string> {
  const module = readFileSync(new URL(ENGINE, import.meta.url));
  const { instance } = await WebAssembly.instantiate(module, {
    page: { progress: () => undefined },
  });
  const { memory, ...own } = instance.exports as unknown as Exports;
  return (question) => {
    const bytes = new TextEncoder().encode(JSON.stringify(question));
    // To make room may move the memory.
    const room = own.question(bytes.length);
    new Uint8Array(memory.buffer, room, bytes.length).set(bytes);
    const place = own.answer();
    return new TextDecoder().decode(new Uint8Array(memory.buffer, place, own.length()));
  };
}

test("@file the same states and the same nines as on the command line", async () => {
  test.setTimeout(240_000);
  const inPage = await engine();
  for (const subject of [...SUBJECTS, ...LARGE]) {
    const name = JSON.stringify(subject);
    const { nodes } = JSON.parse(answer({ ask: "open", subject })) as { nodes: string[] };
    const faults = `[[fault]]\nat = ["1s", "5s"]\ndo = "power_off"\nnodes = ["${nodes[0]}"]\n`;
    const play = { ask: "play", language: "ko", subject, faults, until_s: 900 };
    expect(inPage(play), name).toBe(answer(play));
    if (!LARGE.some((large) => large === subject)) {
      const study = { ask: "study", profile: "none", subject, set: { "run.replications": "40" } };
      expect(inPage(study), name).toBe(answer(study));
    }
  }
  const first = { ask: "estimate", subject: { template: "haproxy+app+galera" }, stage: "first" };
  expect(inPage(first)).toBe(answer(first));
});

test("@file the single file is under 5 MB compressed and loads nothing", async ({
  page,
  baseURL,
}) => {
  expect(gzipSync(readFileSync(new URL(baseURL ?? ""))).length).toBeLessThan(5_000_000);
  const loaded: string[] = [];
  page.on("request", (request) => loaded.push(request.url()));
  await page.goto("");
  await page.getByRole("button", { name: "Start the course" }).click();
  await page.getByRole("button", { name: "Design", exact: true }).click();
  await expect(page.locator(".estimate")).toContainText("nines", { timeout: 20_000 });
  expect(loaded.filter((url) => !url.startsWith("blob:"))).toEqual([baseURL]);
});
