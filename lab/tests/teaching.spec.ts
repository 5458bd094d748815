// A user's files on their way into the page: packed into the single file, or served by the program.

import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath, pathToFileURL } from "node:url";
import { expect, type Page, test } from "@playwright/test";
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
