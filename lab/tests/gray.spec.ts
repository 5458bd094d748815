// Gray failures: injected, drawn, logged, shared and ended.

import { expect, type Page, test } from "@playwright/test";

const PLAIN = {
  name: "plain",
  text: `schema = 1
name = "plain"
node = [{ name = "web", count = 2 }]
process.app.restart = "always"
service.site.up = "all(proc.app) and all(net.clients)"`,
};

/** Opens two web servers with the clock stopped, and selects the first. */
async function open(page: Page, more: object = {}): Promise<void> {
  await page.goto(`#${encodeURIComponent(JSON.stringify({ subject: PLAIN, ...more }))}`);
  await expect(page.locator("main")).toHaveAttribute("data-ready", "yes", { timeout: 20_000 });
  await page.getByLabel("Simultaneous faults").check();
  await page.locator(".machine .name").first().click();
}

async function inject(page: Page, settings: Record<string, string>): Promise<void> {
  for (const [name, value] of Object.entries(settings)) {
    await page.getByRole("combobox", { name, exact: true }).selectOption(value);
  }
  await page.getByRole("button", { name: "Inject" }).click();
}

const active = (page: Page) => page.locator(".gray-faults li");
const state = (page: Page) => page.locator(".verdict .state");
const end = (page: Page) => active(page).getByRole("button").click();

test("each kind is injected, shown and ended", async ({ page }) => {
  await open(page);
  for (const [Fault, shown] of Object.entries({
    cut: "web1 → all others cut",
    degrade: "web1 ↔ all others 30% loss",
    flap: "flapping",
    disk_slow: "slow disk +500 ms",
    disk_stalled: "disk stalled",
    disk_full: "disk full",
    pause: "paused",
    pauses: "repeated pauses",
    refuse: "app: refuses connections",
    expire: "app: certificate expired",
    misconfigure: "app: bad configuration",
    fail_start: "app: cannot start",
    crash_loop: "app: crash loop",
  })) {
    await inject(page, { Fault });
    await expect(active(page)).toContainText(shown);
    await end(page);
    await expect(active(page)).toHaveCount(0);
    await expect(page.getByRole("alert")).toHaveCount(0);
  }
});

test("a one-way cut has a direction, and only two make a partition", async ({ page, context }) => {
  await open(page);
  await inject(page, { "Other end": "web2", Direction: "incoming" });
  await expect(page.locator(".log")).toContainText("one-way cut: web2 -> web1");
  // web1 is on the left.
  await expect(page.locator(".mark path")).toHaveAttribute("transform", "rotate(180)");
  await expect(page.locator(".split")).toHaveCount(0);
  await inject(page, { Direction: "outgoing" });
  await expect(page.locator(".split")).toContainText("web2");
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByRole("button", { name: "Copy a link" }).click();
  const other = await context.newPage();
  await other.goto(await page.getByLabel("Copy a link").last().inputValue());
  await expect(active(other)).toContainText(["web1 ← web2", "web1 → web2"], { timeout: 20_000 });
});

test("a reaction that is not modelled has a warning, in both languages", async ({ page }) => {
  await open(page, { subject: { design: "stores/rabbitmq" } });
  await inject(page, { Fault: "disk_stalled" });
  const aside = page.locator("aside");
  await expect(aside).toContainText("a stalled disk counts as healthy");
  await page.getByRole("button", { name: "한국어" }).click();
  await expect(aside).toContainText("멈춘 디스크는 정상으로 간주합니다");
  await expect(page.locator(".machine").first()).toContainText("디스크 멈춤");
  await expect(page.locator(".log")).toContainText("디스크 멈춤");
  await page.getByRole("button", { name: "되돌리기" }).click();
  await expect(aside).not.toContainText("멈춘 디스크");
});

test("a staged fault marks the nodes that it has reached", async ({ page }) => {
  await open(page);
  await inject(page, { Fault: "misconfigure", Nodes: "staged" });
  await expect(page.locator(".machine .gray")).toHaveCount(1);
  await page.getByLabel("Next change").click();
  await expect(page.locator(".machine .gray")).toHaveCount(2);
  await expect(page.locator(".log")).toContainText("web2: app: bad configuration");
  await end(page);
  await expect(state(page)).toContainText("Site: up");
});

test("a restart ends a refusal, which can then be injected again", async ({ page }) => {
  const fields = { nodes: ["web1"], process: "app" };
  const acts = ["refuse", "restart"].map((verb, at) => ({ at, fields: { do: verb, ...fields } }));
  await open(page, { acts, now: 50 });
  await expect(active(page)).toHaveCount(0);
  await inject(page, { Fault: "refuse" });
  await expect(active(page)).toContainText("refuses connections");
});

test("a script's link can be healed after hundreds of flaps", async ({ page }) => {
  const script = '[[fault]]\nat = "1s"\ndo = "flap"\nnodes = ["web1"]\ndown = "1s"\nup = "1s"\n';
  await open(page, { script, now: 401.5 });
  await expect(state(page)).toContainText("Site: down");
  await end(page);
  await expect(state(page)).toContainText("Site: up");
});
