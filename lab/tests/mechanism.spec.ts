// The writes on each card, and the countdown of the timer that the service waits for.

import { expect, type Page, test } from "@playwright/test";

test.use({ contextOptions: { reducedMotion: "reduce" } });

const PATRONI = { design: "patroni/two-and-witness" };
const fault = (second: number, fields: object) => ({ at: 1000 * second, fields });
const POWER_OFF = fault(20, { do: "power_off", nodes: ["db1"] });

async function open(page: Page, subject: object, now: number, ...acts: object[]): Promise<void> {
  await page.goto(`#${encodeURIComponent(JSON.stringify({ subject, acts, now }))}`);
  await expect(page.locator(".scene")).toBeVisible({ timeout: 20_000 });
}

const card = (page: Page, name: string) =>
  page.locator(".machine", { has: page.getByRole("button", { name, exact: true }) });
const strip = (page: Page, name: string) => card(page, name).locator(".strip").getByRole("img");

test("a lag of milliseconds is visible, and a witness has no strip", async ({ page }) => {
  await open(page, PATRONI, 15.5, POWER_OFF);
  await expect(strip(page, "db1")).toHaveAccessibleName(/15: stored; second 16: only here$/);
  await expect(strip(page, "db2")).toHaveAccessibleName(/15: stored; second 16: missing here$/);
  await expect(card(page, "db2")).toContainText("10 ms missing");
  await expect(card(page, "witness").locator(".strip")).toHaveCount(0);
});

test("the writes that only the old primary had are lost when a replica takes over", async ({
  page,
}) => {
  await open(page, PATRONI, 30, POWER_OFF);
  await expect(strip(page, "db1")).toHaveAccessibleName(/second 20: only here$/);
  await expect(page.locator(".lost-writes")).toHaveCount(0);
  await open(page, PATRONI, 90, POWER_OFF);
  await expect(strip(page, "db1")).toHaveAccessibleName(/second 20: lost;/);
  await expect(strip(page, "db2")).toHaveAccessibleName(/second 20: lost, and not here;/);
  await expect(page.locator(".lost-writes")).toContainText(
    "10 ms of writes that db1 acknowledged in second 20",
  );
  await expect(page.locator(".counters .lost")).toContainText("10 ms of writes");
});

test("two primaries diverge", async ({ page }) => {
  const cut = fault(20, { do: "cut", link: ["db1", "db2"] });
  const promote = fault(30, { do: "operator", action: "promote", nodes: ["db2"] });
  await open(page, { design: "patroni/repmgr" }, 60, cut, promote);
  await expect(strip(page, "db1")).toHaveAccessibleName(/60: lost$/);
  await expect(strip(page, "db2")).toHaveAccessibleName(/60: diverged$/);
  await expect(page.locator(".histories")).toHaveCount(0);
});

test("the awaited timer counts down where it runs, under its daemon's name", async ({ page }) => {
  await open(page, { template: "galera" }, 22, POWER_OFF);
  await expect(card(page, "db1").getByRole("timer")).toHaveCount(0);
  const timer = card(page, "db2").getByRole("timer");
  await expect(timer).toContainText(/evs\.suspect_timeout [\d.]+ s left/);
  const left = async () => Number.parseFloat(await timer.locator(".left").innerText());
  const before = await left();
  await open(page, { template: "galera" }, 23, POWER_OFF);
  await expect.poll(left).toBeCloseTo(before - 1, 0);
});

test("the timer of the system that blocks the service comes before a client's", async ({
  page,
}) => {
  await open(page, { template: "patroni" }, 30, POWER_OFF);
  await expect(card(page, "db2").getByRole("timer")).toContainText(/ttl \d+ s left/);
});

test("the stages of one timer count down as one", async ({ page }) => {
  const off = fault(20, { do: "power_off", nodes: ["server1"] });
  await open(page, { template: "pair" }, 20, off);
  await expect(card(page, "server2").getByRole("timer")).toContainText(
    /master-down timer [23](\.\d)? s left/,
  );
});

test("the keyboard chooses a system where the cards have no room for all", async ({ page }) => {
  await open(page, { design: "full-copy/3-node-with-replicas" }, 30);
  await expect(card(page, "server1").locator(".strip")).toHaveText([/^galera/]);
  await page.getByLabel("Show the writes of").press("ArrowDown");
  await expect(card(page, "server1").locator(".strip")).toHaveText([/^redis shard 1/]);
});

test("strips and countdown fit the cards on a phone", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 800 });
  await open(page, { template: "galera" }, 22, POWER_OFF);
  await expect(page.getByRole("timer").first()).toBeVisible();
  const overflowing = await page
    .locator("html, .machine, .strip p, .countdown p")
    .evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth + 1).length);
  expect(overflowing).toBe(0);
});

test("the board opens with a response that has no writes @served", async ({ page }) => {
  await page.route("**/*", async (route) => {
    if (route.request().method() !== "POST") {
      return route.fallback();
    }
    const response = await route.fetch();
    const body = (await response.text()).replace('"writes":', '"unknown":');
    await route.fulfill({ response, body });
  });
  await open(page, PATRONI, 30, POWER_OFF);
  await expect(page.locator(".machine")).toHaveCount(3);
  await expect(page.locator(".strip")).toHaveCount(0);
});
