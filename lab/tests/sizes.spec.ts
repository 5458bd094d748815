// The comparison of sizes on the drawing board, which follows the sliders.

import { expect, type Request, test } from "@playwright/test";
import { consoleErrors } from "./console";

const SLOW = { timeout: 200_000 };

test("a price changes the choice at once, and a repair time gives a rough table @served", async ({
  page,
}) => {
  test.setTimeout(400_000);
  const errors = consoleErrors(page);
  await page.goto("#design");
  const sizes = page.locator(".sizes");
  const stage = (name: string) => sizes.locator(`.decision[data-stage=${name}]`);
  await expect(stage("rough").getByRole("row", { name: /^2 \+ witness/ })).toBeVisible(SLOW);
  await expect(stage("refined")).toContainText("Choose 2 nodes and a witness", SLOW);
  await expect(sizes.locator("th.is-chosen")).toHaveText("2 + witness");
  await expect(sizes.locator(".causes [role=img]")).toHaveCount(6);

  // No further refined comparison is answered, so nothing below can wait for one.
  const held: Request[] = [];
  await page.route("**/ask", (route, request) =>
    request.postDataJSON()?.report ? held.push(request) : route.continue(),
  );
  await sizes.getByLabel("An hour of downtime").press("Home");
  await expect(stage("repriced")).toContainText("Choose 1 node");
  await expect(sizes.locator("th.is-chosen")).toHaveText("1 node");
  const price = page.getByLabel("Price of downtime");
  await price.fill("1234");
  await price.press("Enter");
  await expect(stage("repriced")).toContainText("Choose 2 nodes and a witness");

  await expect.poll(() => held.at(-1)?.postData()).toContain("1234/h");
  const outdated = held.at(-1);
  await sizes.getByLabel("MTTR of db").press("End");
  await expect.poll(() => outdated?.failure()?.errorText).toBe("net::ERR_ABORTED");
  // One server that fails every two years, for two weeks, is down for about a week a year.
  await expect(stage("rough").getByRole("row", { name: /^1 node/ })).toContainText(/\d d/, SLOW);
  expect(errors).toEqual([]);
});
