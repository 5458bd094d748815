// The course, as a student goes through it.

import { readFileSync } from "node:fs";
import { expect, type Page, test } from "@playwright/test";
import type { Chapter } from "../page/course/answers";
import { answer } from "./program";
import { answerExercise, finishStepsAndExercises, press, ready, result, title } from "./student";

test.use({ contextOptions: { reducedMotion: "reduce" } });

async function act(page: Page, name: string | RegExp): Promise<void> {
  await press(page, name);
  await ready(page);
}

async function select(page: Page, machine: string): Promise<void> {
  await page.locator(".machine .name", { hasText: machine }).click();
}

async function judged(page: Page, says: string): Promise<void> {
  await press(page, "Check my solution");
  await expect(result(page)).toContainText(says, { timeout: 20_000 });
  await ready(page);
}

const SOLUTIONS: ((page: Page) => Promise<void>)[] = [
  async (page) => {
    await expect(page.locator(".cable.of-users[data-permitted=false]")).toHaveCount(2);
    await expect(page.locator(".address-tag")).toHaveCount(1);
    await act(page, /switch1/);
  },
  async (page) => {
    await act(page, /site2/);
    await judged(page, "3 of 5 votes, 3 needed");
    await expect(page.getByRole("button", { name: /site3/ })).toBeDisabled();
    await act(page, "Power off server1");
  },
  async (page) => {
    await select(page, "server1");
    await act(page, "Kill");
  },
  async (page) => {
    await select(page, "db1");
    await act(page, "disconnect → db2");
    await act(page, "Wait a minute");
    await act(page, "Power off db1");
    await select(page, "db2");
    await act(page, /^promote/i);
  },
  async (page) => {
    await select(page, "db1");
    await page.getByRole("combobox", { name: "Fault", exact: true }).selectOption("disk_stalled");
    await act(page, "Inject");
  },
  async (page) => {
    for (const name of ["5 50 credits", "3 20 credits", "10 10 credits"]) {
      await page.getByRole("radio", { name }).check();
    }
    await expect(page.getByText("Cost: 80 of 80 credits")).toBeVisible();
  },
];

SOLUTIONS.forEach((solve, index) => {
  test(`chapter ${index + 1} can be finished @file`, async ({ page }) => {
    const chapter: Chapter = JSON.parse(answer({ ask: "course" })).chapters[index];
    await page.goto(`#course=${index + 1}`);
    await ready(page);
    await finishStepsAndExercises(page, chapter);
    await press(page, "Next");
    await judged(page, "Not yet");
    await solve(page);
    await judged(page, "Challenge solved");
    await press(page, "Next");
    await press(page, "All chapters");
    await expect(page.locator(".course-chapters > li").nth(index)).toContainText(
      /(\d+) of \1 done ✓/,
    );
  });
});

test("a wrong action is undone, and progress is resumed, saved and reset @file", async ({
  page,
}) => {
  await page.goto("#course=2.13");
  await ready(page);
  await answerExercise(page);
  await press(page, /^Step 6/);
  await expect(title(page)).toHaveText("Buy a fourth server");
  await act(page, "Power off server1");
  await expect(result(page)).toHaveCount(0);
  await act(page, "Restore this step");
  await press(page, "Next");
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await press(page, "Yes");
  await expect(result(page)).toContainText("Not quite. The answer: No", { timeout: 20_000 });
  await expect(page.locator(".bench")).toContainText("2 of 4 votes");
  await press(page, "한국어");
  await expect(result(page)).toContainText("4표 중 2표");
  await press(page, "English");

  await press(page, "All chapters");
  await page.reload();
  await press(page, "Continue with chapter 2");
  await expect(title(page)).toHaveText("Two against two");
  await page.goBack();
  await page.getByLabel("Your name").fill("Minji");
  const [file] = await Promise.all([page.waitForEvent("download"), press(page, /^Save my/)]);
  expect(JSON.parse(readFileSync(await file.path(), "utf8"))).toMatchObject({
    student: "Minji",
    answers: [{ exercise: "majority" }],
  });
  await press(page, "Reset progress");
  await press(page, "Erase everything");
  await expect(page.getByText(/^0 of \d+ done/)).toHaveCount(6);
});

test("the banner drops a gray failure with its server, and names one left behind", async ({
  page,
}) => {
  await page.goto("#course=5.6");
  await ready(page);
  await act(page, "Do it for me");
  await expect(page.locator(".verdict")).toContainText("Recovered after");
  await expect(page.locator(".verdict")).not.toContainText("gray failure");
  await act(page, "Next");
  await act(page, "Yes");
  await expect(page.locator(".verdict")).toContainText("A gray failure remains on server1.");
  await page.goto("#course=5.4");
  await act(page, "Show what happens");
  await expect(page.locator(".diagnostics details")).toContainText("client_timeout");
  await expect(page.locator(".verdict")).toContainText("A gray failure is in effect");
});

test("an open question locks only the actions, and a solved one says so", async ({ page }) => {
  await page.goto("#course=2.16");
  await ready(page);
  const power = page.getByRole("button", { name: "Power off server1" });
  await expect(power).toBeDisabled();
  await expect(page.getByRole("button", { name: "site1: on", exact: true })).toBeDisabled();
  await page.getByLabel("Animate").click();
  await expect(page.locator(".earlier")).toHaveCount(0);
  await press(page, "no");
  await expect(page.getByRole("button", { name: "Power off server3" })).toBeEnabled();
  await press(page, "Back");
  await expect(page.locator(".judged")).toHaveCount(0);
  await press(page, "Next");
  await expect(page.locator(".earlier")).toContainText("You have solved this exercise.");
});

test("the course draws a split brain, fencing and a year", async ({ page }) => {
  await page.goto("#course=3.5");
  await page.locator(".lesson-options button").first().click();
  await expect(page.locator(".histories .branches li", { hasText: "seat 12" })).toHaveCount(2);
  await expect(page.locator(".verdict .state")).toContainText("⚠");
  await expect(page.locator(".time-axis .alarm")).toHaveCount(1);
  await page.goto("#course=3.8");
  await act(page, "Show what happens");
  await expect(page.locator(".fence[data-state=during]")).toHaveCount(1);
  await page.goto("#course=6.3");
  await expect(page.locator(".years")).toContainText(/Repair in 6 minutes \d+ outages/);
});
