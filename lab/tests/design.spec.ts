// The drawing board, as an architect uses it.

import { execFileSync } from "node:child_process";
import { expect, type Page, test } from "@playwright/test";
import { PROGRAM } from "./program";

const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();
const estimate = (page: Page) => page.locator(".outcome .estimate");
const text = (page: Page) => page.getByLabel("Scenario text");

test.beforeEach(async ({ page }) => {
  await page.goto("#design");
  await expect(page.locator(".server")).toHaveCount(3, { timeout: 20_000 });
});

test("a design is drawn, compared and saved, and `quorate run` agrees", async ({ page }, info) => {
  test.setTimeout(180_000);
  await page.locator("h1 button").click();
  await page.getByRole("button", { name: /^Redis with Sentinel/ }).click();
  await expect(page.locator("h1")).toContainText("redis");
  const sites = page.locator("[data-site]");
  await press(page, "Add a site");
  await expect(sites).toHaveCount(1);
  await press(page, "Pin to compare");
  await press(page, "Add a site");
  await press(page, "Add a site");
  await press(page, "Add a machine");
  await press(page, "Add a witness");
  await expect(sites.locator(".server")).toHaveCount(5);
  await expect(sites.last().locator(".server")).toHaveCount(1);
  await sites.first().locator(".server b").first().dragTo(sites.last());
  await expect(sites.last().locator(".server")).toHaveCount(2);
  await page.getByLabel("MTTR of redis").press("ArrowRight");
  await expect(text(page)).toHaveValue(/mttr = "6h"/);

  await expect(page.locator(".comparison [data-stage=refined]")).toHaveCount(2, {
    timeout: 120_000,
  });
  const decision = page.locator(".decision");
  await expect(decision.locator(".sentence")).toContainText("Choose", { timeout: 120_000 });
  await expect(decision.getByRole("row", { name: /^Cost per year/ })).toContainText("14,300 EUR");
  await expect(decision.getByRole("row", { name: /^Lost writes/ })).toBeVisible();
  const names = ["redis-sentinel (3 nodes)", "redis-sentinel (4 nodes + witness)"];
  await expect(decision.getByRole("columnheader")).toContainText([
    "(3 nodes)",
    "(4 nodes + witness)",
  ]);
  await expect(page.locator(".comparison h3")).toHaveText(names);
  await expect(estimate(page)).toContainText("Cost: 14,300 EUR");
  await expect(estimate(page)).toContainText("Main cause: ");

  const download = page.waitForEvent("download");
  await press(page, "Save");
  const file = info.outputPath((await download).suggestedFilename());
  await (await download).saveAs(file);
  const run = JSON.parse(
    execFileSync(PROGRAM, ["-q", "run", file, "--format", "json"], { encoding: "utf8" }),
  );
  const down = run.services.write.unavailability;
  const rounded = (share: number, round = Math.floor) =>
    (round(-10 * Math.log10(share)) / 10).toFixed(1);
  const [nines, low, high] = [
    rounded(down.estimate),
    rounded(down.high),
    rounded(down.low, Math.ceil),
  ];
  await expect(estimate(page)).toContainText(`${nines} nines (${low} to ${high})`);

  await page.reload();
  await expect(page.locator(".comparison article")).toHaveCount(2, { timeout: 20_000 });
  await press(page, "Inject faults");
  await expect(page.locator(".machine")).toHaveCount(5);
});

test("the drawing follows the text, and an error is marked at its line", async ({ page }) => {
  await expect(estimate(page)).toContainText("nines", { timeout: 20_000 });
  const original = await text(page).inputValue();
  await text(page).fill(original.replace("count = 3", "cuont = 5"));
  await expect(page.locator(".faulty")).toContainText("cuont");
  await expect(page.getByRole("alert")).toContainText("count");
  await expect(estimate(page)).toContainText("Out of date");
  await text(page).fill(original.replace("count = 3", "count = 5"));
  await expect(page.locator(".server")).toHaveCount(5);
  await expect(page.getByRole("alert")).toHaveCount(0);
  await press(page, "Undo");
  await expect(text(page)).toHaveValue(original);
  await expect(page.locator(".server")).toHaveCount(3);
});
