// What the lab of commit 13ca2ad4 left in links and in the browser still opens.

import { readFileSync } from "node:fs";
import { expect, test } from "@playwright/test";

const FILE = new URL("../../tests/data/release-13ca2ad4/browser.json", import.meta.url);
const stored = JSON.parse(readFileSync(FILE, "utf8")) as {
  link: string;
  storage: Record<string, string>;
};

test.use({ contextOptions: { reducedMotion: "reduce" } });

test("a stored link shows its situation", async ({ page }) => {
  await page.goto(stored.link);
  await expect(page.locator(".verdict .state")).toContainText("Writes: down", { timeout: 20_000 });
});

test("the course resumes from stored progress and answers", async ({ page }) => {
  await page.addInitScript((storage) => Object.assign(localStorage, storage), stored.storage);
  await page.goto("#course");
  await expect(page.getByLabel("Your name")).toHaveValue("Student");
  await expect(page.getByRole("button", { name: "Continue with chapter 1" })).toBeVisible();
  // The goals, one step and one exercise.
  await expect(page.locator(".course-chapters progress").first()).toHaveJSProperty("value", 3);
});
