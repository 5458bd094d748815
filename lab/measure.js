// Measures the single-file lab, opened from disk: size, start, and the delay of a first estimate.
//   lab/build --alone && node lab/measure.js

import { execSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { chromium } from "@playwright/test";

const file = new URL("dist/quorate-lab.html", import.meta.url);
const bytes = readFileSync(file);
console.log(`${bytes.length} bytes, ${gzipSync(bytes).length} with gzip`);

const browser = await chromium.launch({
  executablePath: execSync("command -v chromium", { encoding: "utf8" }).trim(),
});
const page = await browser.newPage({ locale: "en-US" });
await page.goto(file.href, { waitUntil: "commit" });
const ready = await page.waitForFunction(
  () => document.querySelector("[data-ready=yes]") && performance.now(),
);
const painted = await page.waitForFunction(
  () => performance.getEntriesByName("first-contentful-paint")[0]?.startTime,
);
console.log(
  `first paint ${Math.round(await painted.jsonValue())} ms, board ${Math.round(await ready.jsonValue())} ms`,
);

/** Moves the first MTBF by some stops, and returns the milliseconds until its estimate is shown. */
function timeEdit(stops) {
  const began = performance.now();
  const estimate = document.querySelector(".estimate");
  const slider = document.querySelector('input[name$=".mtbf"]');
  slider.stepUp(stops);
  slider.dispatchEvent(new Event("input"));
  return new Promise((resolve) => {
    const arrived = () =>
      estimate.dataset.stage === "first" && resolve(Math.round(performance.now() - began));
    new MutationObserver(arrived).observe(estimate, { attributes: true });
  });
}

let direction = 1;

async function timeEdits(name) {
  direction = -direction;
  await page.waitForTimeout(1500);
  const times = [];
  // Estimates are cached, so no stop is visited twice.
  for (const stops of [1, -2, 3].map((stops) => stops * direction)) {
    await page.locator(".estimate[data-stage]:not([data-stage=stale])").waitFor();
    times.push(await page.evaluate(timeEdit, stops));
  }
  console.log(`${name}: ${times.join(", ")} ms`);
}

await page.getByRole("button", { name: "Design", exact: true }).click();
for (const label of [
  "Application: Application server",
  "Load balancer: HAProxy",
  "Entry point: Keepalived virtual IP",
]) {
  await page.getByLabel("Add a tier…").selectOption({ label });
  await timeEdits(`+ ${label}`);
}
await page.locator("h1 button").click();
for (const template of await page.locator(".menu-group[open] b").allInnerTexts()) {
  await page.locator(".menu-group[open]").getByText(template, { exact: true }).click();
  await timeEdits(template);
  await page.locator("h1 button").click();
}
await browser.close();
