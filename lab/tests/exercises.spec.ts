// One exercise of each kind, and a teacher's file. tests/cli/exercise_facts.rs has all variations.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, type Page, test } from "@playwright/test";
import { PROGRAM } from "./program";

const FILE = fileURLToPath(new URL("../../exercises/witness.toml", import.meta.url));

let page: Page;
test.describe.configure({ mode: "serial" });
test.beforeAll(async ({ browser }) => {
  page = await browser.newPage({ reducedMotion: "reduce" });
  // As if the file were packed into the page.
  await page.addInitScript(
    (text) => {
      new MutationObserver((_, observer) => {
        if (document.head) {
          const textContent = JSON.stringify([{ name: "packed.toml", text }]);
          const fields = { type: "application/json", id: "quorate-exercises", textContent };
          document.head.append(Object.assign(document.createElement("script"), fields));
          observer.disconnect();
        }
      }).observe(document, { childList: true, subtree: true });
    },
    readFileSync(FILE, "utf8").replace("Losing a whole site", "<b>Packed</b>"),
  );
  await page.goto("");
});
test.afterAll(() => page.close());

const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
const shows = (selector: string, text: string | RegExp) =>
  expect(page.locator(selector)).toContainText(text, { timeout: 30_000 });

async function follow(link: string): Promise<void> {
  await page.evaluate((hash) => {
    location.hash = hash;
  }, link);
  await expect(page.locator(".exercise h2")).toBeFocused();
}

async function type(said: string): Promise<void> {
  await page.getByLabel("Your answer").fill(said);
  await page.keyboard.press("Enter");
}

test("the list has the packed exercise and six chapters, and the keyboard answers", async () => {
  await expect(page.locator(".exercise-list h3")).toHaveCount(7, { timeout: 30_000 });
  await press("<b>Packed</b>");
  await expect(page.locator(".exercise h2")).toBeFocused();
  await expect(page.locator(".choices button")).toHaveText(["yes", "no"]);
  await shows(".board", "site2");
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await shows(".judged", "Incorrect. The answer: no");
  await expect(page.locator(".judged")).toBeFocused();
  await press("한국어");
  await shows(".judged", "정답: 아니요");
  await press("English");
  await shows(".judged", "Incorrect.");
  const saved = await page.evaluate(() => localStorage.getItem("quorate-results"));
  expect(JSON.parse(saved ?? "{}").answers).toEqual([
    { exercise: "packed.toml", variation: 1, said: "yes", correct: false },
  ]);
});

test("the board stops at the moment in question, although the service returns later", async () => {
  await follow("exercise=silent-node");
  await press("no");
  await shows(".judged", "Correct.");
  await shows(".downtime", "4 min");
  await shows(".verdict .state", "down");
});

test("the board plays the loss that was asked about, and then takes more faults", async () => {
  await follow("exercise=next-loss&variation=3");
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await page.locator(".choices").getByText("server1").click();
  await shows(".judged", "Incorrect. The answer: server3");
  await shows(".downtime", "10 min");
  await page.emulateMedia({ reducedMotion: "reduce" });
  await press("Power on server3");
  await shows(".verdict .state", "up");
});

test("sets, seconds and nines are graded", async () => {
  await follow("exercise=two-masters");
  await page.getByRole("checkbox", { name: "lb1" }).check();
  await page.getByRole("checkbox", { name: "lb2" }).check();
  await press("Submit");
  await shows(".judged", "Correct.");
  await follow("exercise=lost-writes");
  await type("many");
  await shows(".exercise", "not a valid answer");
  await type("2");
  await shows(".judged", "Correct.");
  await shows(".counters .lost", "2 s");
  await follow("exercise=eight-nines");
  await type("8");
  await shows(".workings", /3\.2 nines.*exact.*down at once/);
  await shows(".verdict .state", "down");
});

test("a teacher's file is answered, collected and shared unanswered", async () => {
  await press("Exercises");
  await page.getByLabel("Your name").fill("C");
  await page.getByLabel("Open an exercise file").setInputFiles(FILE);
  await press("no");
  await shows(".judged", "Correct.");
  await press("Exercises");
  const download = page.waitForEvent("download");
  await press("Save my answers for the teacher");
  const folder = test.info().outputPath("answers");
  await (await download).saveAs(`${folder}/c.json`);
  const collect = ["exercise", "collect", folder, "--exercise", FILE, "--format", "csv"];
  expect(execFileSync(PROGRAM, collect, { stdio: "pipe" }).toString()).toContain(
    "witness.toml,1,no,1",
  );
  await press("Close");

  await press("Share");
  await press("Copy a link to this question");
  const { hash } = new URL(await page.locator(".address").inputValue());
  await follow("exercise=majority");
  await follow(hash);
  await shows(".exercise h2", "Losing a whole site");
  await expect(page.locator(".judged")).toHaveCount(0);
});

test("a dropped file with a mistake says where it is", async () => {
  await page.evaluate(
    (text) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([text], "mine.toml"));
      dispatchEvent(new DragEvent("drop", { dataTransfer }));
    },
    readFileSync(FILE, "utf8").replace("lesson", "lessn"),
  );
  await shows(".exercise .problem", /mine\.toml.*line 2/);
});
