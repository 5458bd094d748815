// Takes the manual's pictures of the single-file lab.
//   lab/build --alone && node lab/screenshots.js

import { execSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { chromium } from "@playwright/test";

const lab = new URL("dist/quorate-lab.html", import.meta.url).href;
const browser = await chromium.launch({
  executablePath: execSync("command -v chromium", { encoding: "utf8" }).trim(),
});
const page = await browser.newPage({ locale: "en-US", reducedMotion: "reduce" });
const capture = (name) =>
  page.screenshot({ path: fileURLToPath(new URL(`../docs/images/${name}`, import.meta.url)) });

const script = '[[fault]]\nat = "20s"\ndo = "power_off"\nnodes = ["db1"]\n';
await page.goto(
  `${lab}#${encodeURIComponent(JSON.stringify({ subject: { template: "patroni" }, script, now: 90 }))}`,
);
await page.locator(".log").waitFor();
await capture("lab-board.png");

await page.goto(`${lab}#design`);
await page.setViewportSize({ width: 1366, height: 900 });
await page.locator(".decision[data-stage=refined]").waitFor({ timeout: 600_000 });
await capture("lab-sizes.png");

await page.getByRole("button", { name: "Close" }).click();
for (const [tier, part] of [
  ["Application", "Application server"],
  ["Load balancer", "HAProxy"],
  ["Entry point", "Keepalived virtual IP"],
]) {
  await page.getByLabel("Add a tier…").selectOption({ label: `${tier}: ${part}` });
  await page.locator(".tier", { hasText: tier }).waitFor();
}
await page.getByLabel("Peak demand").fill("2000");
await page.keyboard.press("Enter");
await page.locator(".tier", { hasText: "busy" }).first().waitFor();
await page.locator(".estimate[data-stage=refined]").waitFor({ timeout: 120_000 });
await capture("lab-design.png");
await browser.close();
