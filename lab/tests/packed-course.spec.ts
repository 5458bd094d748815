// The course as `quorate exercise pack --course` writes it: from disk, without an engine or a network.

import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, statSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { expect, type Page, test } from "@playwright/test";
import type { Chapter } from "../page/course/answers";
import { consoleErrors } from "./console";
import { answer, PROGRAM } from "./program";
import { answerExercise, finishStepsAndExercises, press, ready, result, title } from "./student";

test.use({ contextOptions: { reducedMotion: "reduce" }, offline: true });

/** Judges every recorded attempt, of which exactly one must solve the challenge. */
async function tryEachAttempt(page: Page): Promise<void> {
  await ready(page);
  await expect(page.locator(".machine .power:enabled")).toHaveCount(0);
  const verdicts: string[] = [];
  for (const attempt of await page.getByRole("radio").all()) {
    await attempt.check();
    await press(page, "Check my solution");
    verdicts.push(await result(page).locator("b").first().innerText());
    await ready(page);
  }
  expect(verdicts.length).toBeGreaterThan(3);
  expect(verdicts.filter((verdict) => verdict.includes("solved"))).toHaveLength(1);
}

async function chooseDesign(page: Page): Promise<void> {
  for (const name of ["5 50 credits", "3 20 credits", "10 10 credits"]) {
    await page.getByRole("radio", { name }).check();
  }
  await press(page, "Check my solution");
  await expect(result(page)).toContainText(/Challenge solved.*Yours\s*4\.\d\d/s);
}

test("the packed course is finished offline, and its answers are graded @file", async ({
  page,
}) => {
  test.setTimeout(600_000);
  const errors = consoleErrors(page);
  const folder = test.info().outputPath("class");
  mkdirSync(folder);
  execFileSync(PROGRAM, ["exercise", "pack", "--course"], { cwd: folder });
  expect(statSync(`${folder}/course.html`).size).toBeLessThan(8_000_000);
  const address = pathToFileURL(`${folder}/course.html`).href;
  const chapters: Chapter[] = JSON.parse(answer({ ask: "course" })).chapters;

  await page.goto(address);
  await page.getByLabel("Your name").fill("김민지");
  for (const chapter of chapters) {
    await press(page, /^(Start the course|Continue with chapter \d)$/);
    await ready(page);
    await finishStepsAndExercises(page, chapter);
    await press(page, "Next");
    await ("faults" in chapter.challenge.rules ? tryEachAttempt : chooseDesign)(page);
    await press(page, "Next");
    await ready(page);
    await press(page, "All chapters");
  }
  await page.reload();
  await expect(page.getByText("You have finished the course.")).toBeVisible();

  // The optional exercises are in the page too.
  await page.goto(`${address}#exercise=${chapters[0]?.further[0]}`);
  await answerExercise(page);
  await press(page, "Course");
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, /^Save my/)]);
  await download.saveAs(`${folder}/answers/${download.suggestedFilename()}`);
  const collect = ["exercise", "collect", `${folder}/answers`, "--format", "json"];
  const collected = spawnSync(PROGRAM, collect, { encoding: "utf8" });
  // It would warn of another grade, or of a variation that the name does not select.
  expect(collected.stderr).toBe("");
  for (const name of ["김민지", ...chapters.flatMap(({ exercises }) => exercises)]) {
    expect(collected.stdout).toContain(`"${name}"`);
  }

  await page.goto(`${address}#course=2.6`);
  await press(page, "한국어");
  await expect(title(page)).toHaveText(/[가-힣]/);
  await ready(page);
  await expect(page.locator(".machine .power:enabled")).toHaveCount(1);
  expect(errors).toEqual([]);
});
