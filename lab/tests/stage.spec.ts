// The time axis, the counters, the keyboard and the list of clusters.

import { expect, type Page, test } from "@playwright/test";
import { answer } from "./program";

async function open(page: Page, place: object = { subject: { template: "etcd" } }) {
  await page.goto(`#${encodeURIComponent(JSON.stringify(place))}`);
  await expect(page.locator("main")).toHaveAttribute("data-ready", "yes", { timeout: 20_000 });
}

test("after a failover, the counter and the axis show its downtime to scale", async ({ page }) => {
  const subject = { template: "patroni" };
  const script = '[[fault]]\nat = "10s"\ndo = "power_off"\nnodes = ["db1"]\n';
  const { frames } = JSON.parse(answer({ ask: "play", subject, faults: script, until_s: 3600 }));
  const seconds = frames.findLast((frame) => frame.services.write?.state === "up").t_s - 10;
  expect(seconds).toBeGreaterThan(20);
  await open(page, { subject, script, now: 200 });
  await expect(page.locator(".verdict")).toContainText(`Recovered after ${Math.round(seconds)} s`);
  await expect(page.locator(".downtime dd").first()).toHaveText(`${Math.round(seconds)} s`);
  await expect(page.locator(".counters .lost dd")).toContainText("of writes");
  const width = async (selector: string) =>
    (await page.locator(selector).boundingBox())?.width ?? 0;
  expect((await width(".time-axis .outage")) / (await width(".time-axis"))).toBeCloseTo(
    seconds / 200,
    2,
  );
  await page.getByRole("button", { name: "한국어" }).click();
  await page.getByRole("slider").fill("15");
  await expect(page.locator(".downtime dd").first()).toHaveText("5 초");
});

test("shortcuts inject, step and undo, and the focus is never lost", async ({ page }) => {
  await open(page);
  const state = page.locator(".verdict .state");
  await page.getByLabel("Simultaneous faults").check();
  await page.keyboard.press("1");
  await expect(state).toContainText("down");
  await page.keyboard.press("ArrowLeft");
  await expect(state).toContainText("up");
  await page.keyboard.press("ArrowRight");
  await expect(state).toContainText("down");
  await page.keyboard.press("Control+z");
  await expect(page.getByLabel("Power off etcd1")).toBeVisible();

  const name = page.getByTitle("More actions for etcd2");
  await name.press("Enter");
  await expect(page.locator("section.chosen")).toBeFocused();
  await page.keyboard.press("Escape");
  await expect(name).toBeFocused();
  await page.keyboard.press("?");
  await page.getByRole("button", { name: "Close" }).press("Enter");
  await expect(name).toBeFocused();
});

test("on a phone, a node's panel opens on the screen", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 700 });
  await open(page);
  await page.getByTitle("More actions for etcd1").click();
  await expect(page.locator("section.chosen")).toBeInViewport({ ratio: 0.99 });
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
});

test("the list of clusters is searched across its groups", async ({ page }) => {
  await open(page);
  await page.locator("h1 button").click();
  const entry = page.getByRole("button", { name: /^patroni\/with-haproxy / });
  await expect(entry).toBeHidden();
  await page.getByRole("searchbox").fill("HAProxy postgresql");
  await expect(page.getByRole("dialog")).not.toContainText("Textbook");
  await entry.click();
  await expect(page.locator("h1")).toContainText("patroni/with-haproxy");
});

test("a service without quorum does not wait for another system's timer", async ({ page }) => {
  const groups = '[["server1", "server2", "clients"], ["server3", "server4"]]';
  const script = `[[fault]]\nat = "10s"\ndo = "partition"\ngroups = ${groups}`;
  await open(page, { subject: { design: "full-copy/4-node" }, script, now: 50 });
  await expect(page.locator(".verdict")).toContainText("2 of 4 votes is not a majority");
  await expect(page.locator(".verdict")).not.toContainText("Waiting for");
});

test("a service whose reason alone will change does not wait for a timer", async ({ page }) => {
  const groups = '[["server1", "server2"], ["server3", "server4"]]';
  const script = `[[fault]]\nat = "10s"\ndo = "partition"\ngroups = ${groups}`;
  await open(page, { subject: { design: "full-copy/4-node" }, script, now: 50 });
  await expect(page.locator(".verdict")).toContainText("2 of 4 bricks is not a quorum");
  await expect(page.locator(".verdict")).not.toContainText("Waiting for");
});
