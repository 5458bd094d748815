// The drawing: roles, vote meters, messages, enclosures, and whether it fits.

import { expect, type Page, test } from "@playwright/test";
import type { Menu } from "../page/answers";
import { answer } from "./program";

test.use({ viewport: { width: 1280, height: 720 }, contextOptions: { reducedMotion: "reduce" } });

const ETCD = { template: "etcd" };
const hashOf = (place: object) => `#${encodeURIComponent(JSON.stringify(place))}`;

/** Opens a cluster half a minute after these faults. */
async function open(page: Page, subject: object, ...faults: object[]): Promise<void> {
  const acts = faults.map((fields) => ({ at: 1, fields }));
  await page.goto(hashOf({ subject, acts, now: 30 }));
  await expect(page.locator(".scene")).toBeVisible({ timeout: 20_000 });
}

/** Runs in the page: opens another cluster, and lists what overlaps or is cut off. */
async function flawsOf(hash: string): Promise<string[]> {
  const all = (selector: string) => [...document.querySelectorAll<HTMLElement>(selector)];
  const [old] = all(".scene");
  location.hash = hash;
  while (old?.isConnected || all(".scene").length === 0) {
    await new Promise(requestAnimationFrame);
    const [problem] = all("[role=alert]");
    if (problem) {
      throw new Error(`${decodeURIComponent(hash)}: ${problem.textContent}`);
    }
  }
  const flaws: string[] = [];
  const mayScroll = all(".machine").length > 9 || innerWidth < 1280;
  for (const one of all(
    "html, .board, .frame, .meters, .caption, .machine, .name, .daemons span",
  )) {
    const isTall = one.scrollHeight > one.clientHeight + 1 && !mayScroll;
    if (isTall || one.scrollWidth > one.clientWidth + 1) {
      flaws.push(`${one.className} overflows: ${one.textContent?.slice(0, 20)}`);
    }
  }
  const boxes = all(".machine, .users, .components button").map((one) =>
    one.getBoundingClientRect(),
  );
  const meet = (a: DOMRect, b: DOMRect) =>
    a.left < b.right - 2 && b.left < a.right - 2 && a.top < b.bottom - 2 && b.top < a.bottom - 2;
  if (boxes.some((a, index) => boxes.slice(index + 1).some((b) => meet(a, b)))) {
    flaws.push("cards overlap");
  }
  for (const wire of document.querySelectorAll<SVGPathElement>(".wire")) {
    const middle = wire.getPointAtLength(wire.getTotalLength() / 2);
    const { x, y } = middle.matrixTransform(wire.getScreenCTM() ?? undefined);
    if (boxes.some((box) => meet(box, new DOMRect(x, y)))) {
      flaws.push(`a link is hidden: ${wire.parentElement?.textContent}`);
    }
  }
  return flaws;
}

async function expectToFit(page: Page, subjects: object[]): Promise<void> {
  await open(page, { ...ETCD, nodes: 2 });
  const flaws: string[] = [];
  for (const subject of subjects) {
    const found = await page.evaluate(flawsOf, hashOf({ subject }));
    flaws.push(...found.map((flaw) => `${JSON.stringify(subject)}: ${flaw}`));
  }
  expect(flaws).toEqual([]);
}

test("every design and template fits 1280 x 720 @file", async ({ page }) => {
  test.setTimeout(180_000);
  const menu: Menu = JSON.parse(answer({ ask: "menu", student: "" }));
  const templates = menu.templates.flatMap(({ template, range: [least, most] }) =>
    Array.from({ length: Math.min(most, 9) - least + 1 }, (_, more) => ({
      template,
      nodes: least + more,
    })),
  );
  // These have more than twenty machines.
  const designs = menu.designs.filter(({ design }) => !design.startsWith("mold/"));
  await expectToFit(page, [...templates, ...designs.map(({ design }) => ({ design }))]);
});

test("crowded designs fit the width of a phone @file", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 800 });
  const designs = ["full-copy/4-node", "kubernetes/external-etcd", "patroni/third-place"];
  await expectToFit(page, [...designs.map((design) => ({ design })), { ...ETCD, nodes: 21 }]);
});

test("each daemon has a row with its own role @file", async ({ page }) => {
  await open(page, { design: "patroni/with-haproxy" });
  const card = page.locator(".machine").first();
  for (const row of [/etcd leader/, /Postgre\w+ primary/i, /keepalived MASTER/i]) {
    await expect(card.getByRole("listitem").filter({ hasText: row })).toHaveCount(1);
  }
});

test("votes, links and requests follow the loss of a quorum @file", async ({ page }) => {
  await open(page, ETCD, { do: "power_off", nodes: ["etcd3"] });
  await expect(page.locator(".tally.good")).toContainText("2 of 3 votes, 2 needed");
  await expect(page.locator(".pip.counts")).toHaveCount(2);
  await expect(page.locator(".cable.dead")).toHaveCount(3);
  await expect(page.locator(".traffic .heartbeat:not(.lost)")).toHaveCount(1);
  await expect(page.locator(".traffic .failed")).toHaveCount(0);
  await page.getByLabel("Power off etcd1").click();
  await expect(page.locator(".tally.bad")).toContainText("1 of 3 votes, 2 needed");
  await expect(page.locator(".users")).toContainText("requests fail");
  await expect(page.locator(".traffic .failed").first()).toBeVisible();
});

test("a candidate asks the others for their votes @file", async ({ page }) => {
  await open(page, ETCD, { do: "power_off", nodes: ["etcd1"] });
  while ((await page.locator(".role", { hasText: "candidate" }).count()) === 0) {
    await page.getByLabel("Previous change").click();
  }
  await expect(page.locator(".traffic .vote")).toHaveCount(2);
  await expect(page.locator(".traffic .vote.lost")).toHaveCount(1);
});

test("each side of a partition has its own count @file", async ({ page }) => {
  const groups = [
    ["clients", "etcd1", "etcd2"],
    ["etcd3", "etcd4"],
  ];
  await open(page, { ...ETCD, nodes: 4 }, { do: "partition", groups });
  await expect(page.locator(".tally.bad")).toHaveText([/A2 of 4 votes, 3/, /B2 of 4 votes, 3/]);
});

test("a click selects a card, cuts a link or restores it @file", async ({ page }) => {
  await open(page, ETCD);
  await page.locator(".role").first().click();
  await expect(page.locator(".machine.chosen")).toContainText("etcd1");
  for (const count of [1, 0]) {
    await page.locator(".cable", { hasText: /etcd2 \w+ etcd3/ }).click();
    await expect(page.locator(".cable.cut")).toHaveCount(count);
  }
});

test("a site surrounds its machines, and fails and is repaired there @file", async ({ page }) => {
  await open(page, { design: "patroni/two-sites" });
  const site = page.locator(".lane .enclosure", { hasText: "site_east" });
  await expect(site.locator(".name")).toHaveText(["east1", "east2"]);
  await site.getByRole("button", { name: "site_east: on" }).click();
  await expect(site.locator(".machine.off")).toHaveCount(2);
  await site.getByRole("button", { name: "site_east: off" }).click();
  await expect(site).not.toHaveClass(/off/);
});

test("a feed that straddles two sites is drawn in both @file", async ({ page }) => {
  const text = `schema = 1
name = "feeds"
node = [{ name = "n", count = 4 }]
component = [
  { name = "east", kind = "site", nodes = ["n1", "n2"], failure = "1y", repair = "1h" },
  { name = "west", kind = "site", nodes = ["n3", "n4"], failure = "1y", repair = "1h" },
  { name = "feed", kind = "power", nodes = ["n1", "n3"], failure = "1y", repair = "1h" },
]
service.web.up = "any(node.up)"`;
  await expectToFit(page, [{ name: "feeds", text }]);
  await page.getByRole("button", { name: "power feed: on" }).last().click();
  await expect(page.locator(".enclosure.off .machine.off .name")).toHaveText(["n1", "n3"]);
});

test("messages move unless motion is reduced or switched off @file", async ({ page }) => {
  await open(page, ETCD);
  const heartbeat = page.locator(".traffic .heartbeat").first();
  const animations = () => heartbeat.evaluate((one) => one.getAnimations().length);
  await expect(heartbeat).toBeVisible();
  expect(await animations()).toBe(0);
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await expect.poll(animations).toBe(1);
  await page.getByLabel("Animate").uncheck();
  await expect.poll(animations).toBe(0);
});

test("the header counts the nodes of all tiers", async ({ page }) => {
  await page.goto(hashOf({ subject: { template: "three-tier" }, acts: [], now: 0 }));
  await expect(page.locator(".count")).toContainText("11 nodes", { timeout: 20_000 });
  await expect(page.locator(".machine")).toHaveCount(11);
});
