// The drawing board, as an architect uses it.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, type Page, type Request, test } from "@playwright/test";
import { consoleErrors } from "./console";
import { PROGRAM } from "./program";

const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();
const estimate = (page: Page) => page.locator(".outcome .estimate");
const text = (page: Page) => page.getByLabel("Scenario text");

async function saved(page: Page, button: string): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, button)]);
  const file = test.info().outputPath(download.suggestedFilename());
  await download.saveAs(file);
  return file;
}

// sizes.spec.ts tests the comparison of sizes, which would only slow these down.
test.beforeEach(async ({ page }) => {
  await page.addInitScript(() => localStorage.setItem("quorate-sizes", "closed"));
  await page.goto("#design");
  await expect(page.locator(".server")).toHaveCount(3, { timeout: 20_000 });
});

test("a design is drawn, compared and saved, and `quorate run` agrees", async ({ page }) => {
  test.setTimeout(180_000);
  await page.locator("h1 button").click();
  await page.getByRole("button", { name: /^Redis with Sentinel/ }).click();
  await expect(page.locator("h1")).toContainText("redis");
  await page.getByLabel("Failure profile").selectOption("none");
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
  await expect(decision.getByRole("row", { name: /^Example cost/ })).toContainText("27,300");
  await expect(decision).toContainText(/Data.* loses .* of acknowledged writes/);
  const names = ["redis-sentinel (3 nodes, 1 site)", "redis-sentinel (4 nodes + witness, 3 sites)"];
  await expect(decision.getByRole("columnheader")).toContainText([
    "(3 nodes, 1 site)",
    "(4 nodes + witness, 3 sites)",
  ]);
  await expect(page.locator(".comparison h3")).toHaveText(names);
  await expect(estimate(page)).toContainText("Cost: 27,300 EUR");
  await expect(estimate(page)).toContainText("Main cause: ");

  const file = await saved(page, "Save");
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

test("three tiers are built, sized and reported, and `quorate compare` agrees @served @long", async ({
  page,
}) => {
  test.setTimeout(1_800_000);
  const errors = consoleErrors(page);
  for (const label of ["Application: nginx web server", "Load balancer: HAProxy"]) {
    await page.getByLabel("Add a tier…").selectOption({ label });
    await expect(page.locator(".tier", { hasText: label.split(":")[0] ?? "" })).toBeVisible();
  }
  await expect(page.locator(".tier b")).toHaveText(["Load balancer", "Application", "Database"]);
  const demand = page.getByLabel("Peak demand");
  await demand.fill("45000");
  await demand.press("Enter");
  await expect(estimate(page)).toContainText("is overloaded");
  await expect(estimate(page)).toContainText("Downtime per year: 365 d", { timeout: 60_000 });
  await expect(estimate(page)).toContainText(/0\.\d nines.*Failed requests/, { timeout: 300_000 });
  await demand.fill("6000");
  await demand.press("Enter");
  await expect(page.locator(".tier").nth(1)).toContainText("20% busy");

  await press(page, "Compare sizes");
  await expect(page.locator(".sizes progress")).not.toHaveJSProperty("value", 0, {
    timeout: 100_000,
  });
  const verdict = page.locator(".sizes .sentence");
  await expect(verdict).toContainText("Choose", { timeout: 900_000 });
  const [report, file] = [await saved(page, "Save the report"), await saved(page, "Save")];
  expect(file).toMatch(/haproxy-nginx-galera\.toml$/);
  const sizes = "1,2,2+witness,3,4,5";
  await expect(page.locator(".sizes code")).toContainText(`--nodes ${sizes}`);
  const printed = execFileSync(PROGRAM, ["-q", "compare", file, "--nodes", sizes], {
    encoding: "utf8",
  });
  const said = await verdict.innerText();
  expect(printed.replaceAll(/\s+/g, " ")).toContain(said);
  expect(readFileSync(report, "utf8")).toContain(said.split(".")[0]);
  expect(readFileSync(report, "utf8")).toContain("quorate advise haproxy-nginx-galera.toml");

  await page.locator(".risks button").first().click({ timeout: 60_000 });
  await expect(page.locator(".verdict.down")).toBeVisible({ timeout: 60_000 });
  await expect(page.locator(".load")).toContainText("6,000/s fail");
  expect(errors).toEqual([]);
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
  await press(page, "Inject faults");
  await expect(page.locator(".machine")).toHaveCount(5);
  await page.goBack();
  await press(page, "Undo");
  await expect(text(page)).toHaveValue(original);
  await expect(page.locator(".server")).toHaveCount(3);
});

test("each host is drawn around its virtual machines", async ({ page }) => {
  await text(page).fill(`schema = 1
name = "vms"
node = [
  { name = "host", count = 3, mtbf = "2y", mttr = "4h" },
  { name = "vm", count = 6, hosts = "host", storage = "san" },
]
component = [{ name = "san", kind = "storage", mtbf = "5y", mttr = "4h" }]
service.s.up = "any(vm & node.running)"
`);
  const hosts = page.locator("[data-host]");
  await expect(hosts).toHaveCount(3);
  await expect(hosts.first().locator(".server b")).toHaveText(["host1", "vm1", "vm4"]);
  await expect(page.locator(".drawing .placement span")).toHaveText(["san"]);
});

test("an edit cancels a first estimate @served", async ({ page }) => {
  await expect(estimate(page)).toContainText("nines", { timeout: 20_000 });
  const isFirst = (request: Request) => request.postDataJSON()?.stage === "first";
  // The next first estimate is never answered.
  const held = new Promise<Request>((resolve) => {
    page.route("**/ask", (route, request) =>
      isFirst(request) ? resolve(request) : route.continue(),
    );
  });
  await press(page, "Add a machine");
  const request = await held;
  await press(page, "Add a machine");
  await expect.poll(() => request.failure()?.errorText).toBe("net::ERR_ABORTED");
});
