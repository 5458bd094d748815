// A user's files on their way into the page: packed into the single file, or served by the program.

import {
  type ChildProcessWithoutNullStreams,
  execFileSync,
  spawn,
  spawnSync,
} from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath, pathToFileURL } from "node:url";
import { expect, type Page, test } from "@playwright/test";
import { consoleErrors } from "./console";
import { PROGRAM } from "./program";

const LAB = fileURLToPath(new URL("../dist/quorate-lab.html", import.meta.url));
const TITLE = "두 방 </script><!--";
const EXERCISE = readFileSync(
  new URL("../../exercises/majority.toml", import.meta.url),
  "utf8",
).replace("A majority", TITLE);
const SLOW = { timeout: 30_000 };

let server: ChildProcessWithoutNullStreams | undefined;
test.afterEach(() => server?.kill());

function write(name: string, text: string): string {
  const path = test.info().outputPath(name);
  writeFileSync(path, text);
  return path;
}

async function serve(page: Page, file: string): Promise<void> {
  server = spawn(PROGRAM, ["lab", "--no-open", file]);
  const [address] = await once(server.stdout, "data");
  await page.goto(String(address).trim());
}

async function answer(page: Page): Promise<void> {
  await expect(page.locator(".exercise h2")).toContainText(TITLE, SLOW);
  await page.getByRole("button", { name: "yes", exact: true }).click();
  await expect(page.locator(".judged")).toContainText("Correct.", SLOW);
}

test("a packed exercise is answered from disk @file", async ({ page }) => {
  const packed = test.info().outputPath("class.html");
  execFileSync(PROGRAM, [
    "exercise",
    "pack",
    write("mine.toml", EXERCISE),
    "--lab",
    LAB,
    "-o",
    packed,
  ]);
  await page.goto(`${pathToFileURL(packed)}#exercise=mine.toml`);
  await expect(page.getByLabel("Your name")).toBeVisible(SLOW);
  await answer(page);

  await page.getByRole("button", { name: "Share", exact: true }).click();
  await page.getByRole("button", { name: "Copy a link to this question" }).click();
  const { hash } = new URL(await page.locator(".address").inputValue());
  await page.goto(`${pathToFileURL(LAB)}${hash}`);
  await expect(page.locator(".exercise h2")).toContainText(TITLE, SLOW);
});

test("the program alone packs exercises, and grades their answers alike @file", async ({
  page,
}) => {
  const errors = consoleErrors(page);
  const shipped = (name: string) =>
    readFileSync(new URL(`../../exercises/${name}.toml`, import.meta.url), "utf8");
  const files = [
    write("mine.toml", EXERCISE),
    write("nines.toml", shipped("all-must-work")),
    write("who.toml", shipped("two-masters")),
  ];
  const packed = test.info().outputPath("class.html");
  execFileSync(PROGRAM, ["exercise", "pack", ...files, "-o", packed]);
  await page.goto(pathToFileURL(packed).href);
  const press = (name: string | RegExp) => page.getByRole("button", { name }).last().click();
  await page.getByLabel("Your name").fill("김민지");
  await press(/두 방/);
  await page.locator(".choices button").first().click();
  await expect(page.locator(".log")).toContainText("power off", SLOW);
  await expect(page.locator(".machine .power:enabled")).toHaveCount(0);
  await press("Next exercise");
  await page.getByLabel("Your answer").fill("2");
  await press("Submit");
  await expect(page.locator(".judged")).toContainText("Incorrect.");
  await press("Next exercise");
  for (const box of (await page.locator(".exercise form label").all()).slice(0, 2)) {
    await box.click();
  }
  await press("Submit");
  await expect(page.locator(".judged")).toBeVisible();

  await press(/^Exercises/);
  const [download] = await Promise.all([page.waitForEvent("download"), press(/^Save my/)]);
  const answers = test.info().outputPath("answers");
  await download.saveAs(`${answers}/${download.suggestedFilename()}`);
  const options = files.flatMap((file) => ["--exercise", file]);
  const collected = spawnSync(
    PROGRAM,
    ["exercise", "collect", answers, ...options, "--format", "csv"],
    { encoding: "utf8" },
  );
  // It would warn of another grade, or of a variation that the name does not select.
  expect(collected.stderr).toBe("");
  expect(collected.stdout).toContain("김민지");

  await page.goto(`${pathToFileURL(packed)}#course=2`);
  await expect(page.locator(".problem")).toContainText("without that part");
  await press("Exercises");
  await expect(page.getByRole("button", { name: /두 방/ }).last()).toBeVisible();
  expect(errors).toEqual([]);
});

test("the program opens an exercise that needs another file @file", async ({ page }) => {
  const profile = 'profile = "textbook-99"';
  write("base.toml", profile);
  await serve(page, write("my own.toml", EXERCISE.replace(profile, 'extends = "base.toml"')));
  await answer(page);
  await expect(page.locator(".board")).toContainText("server5");
});

test("the program opens a long scenario that extends another @file", async ({ page }) => {
  write(
    "base.toml",
    'schema = 1\nname = "base"\nprofile = "textbook-99"\nnode = [{ name = "web", count = 2 }]',
  );
  const text = `extends = "base.toml"\nservice.shop.up = "any(node.up)"\n${"# comment\n".repeat(500)}`;
  await serve(page, write("mine.toml", text));
  await expect(page.locator(".board")).toContainText("web2", SLOW);
});
