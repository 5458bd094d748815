// What a student does on the pages of the course.

import { expect, type Page } from "@playwright/test";
import type { Chapter } from "../page/course/answers";

export const result = (page: Page) => page.locator(".lesson-result");
export const title = (page: Page) => page.locator(".lesson h2");
/** Some steps show years of outages instead of the board. */
export const ready = (page: Page) =>
  page.locator('.bench[aria-busy="false"], .bench > .years').waitFor({ timeout: 20_000 });

export async function press(page: Page, name: string | RegExp): Promise<void> {
  await page.getByRole("button", { name, exact: true }).first().click();
}

export async function answerExercise(page: Page): Promise<void> {
  await page.locator(".exercise .question").waitFor();
  const input = page.locator(".exercise form input").first();
  if (await input.count()) {
    await ((await input.getAttribute("type")) === "checkbox" ? input.check() : input.fill("2"));
  }
  await page.locator(".exercise :is(.choices, form) button").first().click();
  await page.locator(".judged").waitFor();
}

/** From the goals of a chapter to its last exercise. */
export async function finishStepsAndExercises(page: Page, chapter: Chapter): Promise<void> {
  for (const step of chapter.steps) {
    await page.keyboard.press("n");
    await expect(title(page)).toHaveText(step.title);
    await ready(page);
    if (step.task) {
      await press(page, `Power off ${step.faults?.at(-1)?.nodes}`);
    } else if (step.result) {
      await page.locator(".lesson-options button").first().press("Enter");
    }
    await page.getByText(step.result ?? step.text).waitFor();
    await expect(page.locator(".lesson [colspan], .lesson-notice, .problem")).toHaveCount(0);
    if (step.expect.up !== undefined) {
      await expect(page.locator(".verdict .state")).toContainText(
        step.expect.up ? /\b(up|answering)\b/i : /\bdown\b/i,
      );
    }
  }
  for (const number of chapter.exercises.keys()) {
    await press(page, "Next");
    await expect(page.locator(".lesson footer")).toContainText(`Exercise ${number + 1}/`);
    await answerExercise(page);
  }
}
