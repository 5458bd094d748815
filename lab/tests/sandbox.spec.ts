// What a student does, without a word of instruction.

import { expect, type Page, test } from "@playwright/test";

async function open(page: Page, hash = ""): Promise<void> {
  await page.goto(hash);
  await expect(page.locator("main")).toHaveAttribute("data-ready", "yes", { timeout: 20_000 });
}

/** Everything that the board and the service say. */
function said(page: Page): Promise<string[]> {
  return page.locator(".verdict .state, .verdict .why, .machine").allInnerTexts();
}

const state = (page: Page) => page.locator(".verdict .state");

test("two machines of three are off: no quorum, and the rule is told", async ({ page }) => {
  await open(page);
  await expect(state(page)).toContainText("Writes: up");
  await page.getByLabel("Power off etcd1").click();
  await page.getByLabel("Power off etcd2").click();
  await expect(state(page)).toContainText("Writes: down");
  await expect(page.getByRole("status").first()).toContainText("1 of 3 members is not a majority");
  await page.getByLabel("Power on etcd1").click();
  await expect(state(page)).toContainText("Writes: up", { timeout: 20_000 });
});

test("a line across the cables splits the network, and it heals", async ({ page }) => {
  await open(page);
  const box = await page.locator(".frame").boundingBox();
  const below = await page.locator(".machine", { hasText: "etcd3" }).boundingBox();
  if (!box || !below) {
    throw new Error("nothing is drawn");
  }
  await page.mouse.move(box.x + 5, below.y - 5);
  await page.mouse.down();
  await page.mouse.move(box.x + box.width - 5, below.y - 5, { steps: 4 });
  await page.mouse.up();
  await expect(page.locator(".split")).toContainText("B: etcd3");
  await expect(state(page)).toContainText("Writes: up");
  await page.getByRole("button", { name: "Restore all links" }).click();
  await expect(page.locator(".split")).toHaveCount(0);
});

test("back and forth in time, everything stands as it did", async ({ page }) => {
  await open(page, "#%7B%22subject%22%3A%7B%22template%22%3A%22galera%22%7D%7D");
  await page.getByLabel("Power off db1").click();
  await expect(page.getByRole("button", { name: "Play" })).toBeDisabled({ timeout: 20_000 });
  const time = page.getByRole("slider", { name: "Time" });
  const states: string[][] = [await said(page)];
  while ((await time.inputValue()) !== "0") {
    await time.press("ArrowLeft");
    states.push(await said(page));
  }
  expect(states.length).toBeGreaterThan(3);
  expect(new Set(states.map(String)).size).toBeGreaterThan(2);
  states.pop();
  for (const before of states.reverse()) {
    expect(await said(page)).not.toEqual([]);
    await time.press("ArrowRight");
    expect(await said(page)).toEqual(before);
  }
});

test("several things at the same moment, and undone", async ({ page }) => {
  await open(page);
  await page.getByLabel("Simultaneous faults").check();
  await page.getByLabel("Power off etcd1").click();
  await page.getByLabel("Power off etcd2").click();
  const entry = page.locator(".log > ol > li").first();
  await expect(entry).toContainText("power off etcd1");
  await expect(entry).toContainText("power off etcd2");
  await page.getByRole("button", { name: "Undo" }).click();
  await page.getByRole("button", { name: "Undo" }).click();
  await expect(state(page)).toContainText("Writes: up");
});

test("a link brings others to the same situation", async ({ page, context }) => {
  await open(page);
  await page.getByLabel("Power off etcd1").click();
  await page.getByLabel("Power off etcd2").click();
  // Until the story of these cuts has come, there is nothing to play either.
  await expect(state(page)).toContainText("Writes: down", { timeout: 20_000 });
  await expect(page.getByRole("button", { name: "Play" })).toBeDisabled({ timeout: 20_000 });
  const here = await said(page);
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByRole("button", { name: "Copy a link" }).click();
  const address = await page.getByLabel("Copy a link").last().inputValue();
  const other = await context.newPage();
  await other.goto(address);
  await expect(state(other)).toContainText("Writes: down", { timeout: 20_000 });
  expect(await said(other)).toEqual(here);
});

test("a scenario of one's own opens, and one with an error shows where it is", async ({ page }) => {
  await open(page);
  const give = async (text: string) => {
    await page.locator("h1 button").click();
    const file = { name: "mine.toml", mimeType: "text/plain", buffer: Buffer.from(text) };
    await page.getByLabel("Your own scenario").setInputFiles(file);
  };
  const right = `schema = 1
name = "mine"
profile = "textbook-99"

[[node]]
name = "box"
count = 2

[service.web]
up = "any(node.up)"
`;
  await give(right.replace("any", "ayn"));
  await expect(page.getByRole("alert")).toContainText("mine:10:");
  await expect(page.getByRole("alert")).toContainText('up = "ayn(node.up)"');
  await give(right);
  await expect(state(page)).toContainText("Web: up");
});

test("by keyboard alone", async ({ page }) => {
  await open(page);
  const off = page.getByLabel("Power off etcd3");
  for (let presses = 0; presses < 40; presses++) {
    await page.keyboard.press("Tab");
    if (await off.evaluate((button) => button === document.activeElement)) {
      break;
    }
  }
  await page.keyboard.press("Enter");
  await expect(page.locator(".machine", { hasText: "etcd3" })).toContainText("off");
});

test("in Korean no sentence is left in English", async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "한국어" }).click();
  await page.getByLabel("etcd1 전원 끄기").click();
  await page.getByLabel("etcd2 전원 끄기").click();
  await expect(page.locator(".why")).toContainText("과반수가 아니");
  const text = await page.locator("main").innerText();
  // Names are what they are; three English words in a row are a sentence.
  expect(text.match(/[a-z]+ [a-z]+ [a-z]+/gi) ?? []).toEqual([]);
});

test("how many nines, side by side, and a guess", async ({ page }) => {
  test.setTimeout(240_000);
  await open(page);
  await page.getByRole("button", { name: "How many nines?" }).click();
  await page.getByRole("button", { name: "with 3" }).click({ timeout: 60_000 });
  await expect(page.locator("article")).toHaveCount(1, { timeout: 60_000 });
  await page.getByRole("button", { name: "with 5" }).click({ timeout: 60_000 });
  await expect(page.locator("article")).toHaveCount(2, { timeout: 60_000 });
  await expect(page.locator("article").first()).toContainText(/\d\.\d+ nines/);
  await expect(page.locator("article").first()).toContainText("Main cause: ");
  await expect(page.locator("article").first()).toContainText("ended in a failover");
  await page.getByLabel("Your guess in seconds").first().fill("1,5");
  await expect(page.locator("article").first()).toContainText(
    "of failovers complete within that time",
  );
});

test("a click while the engine is busy keeps the fault before it", async ({ page }) => {
  await open(page);
  await page.evaluate(async () => {
    for (const name of ["etcd1", "etcd2"]) {
      document.querySelector<HTMLElement>(`[aria-label="Power off ${name}"]`)?.click();
      // The page renders in a microtask; the engine's answer can only come later.
      await Promise.resolve();
    }
  });
  await expect(state(page)).toContainText("Writes: down", { timeout: 20_000 });
});
