// The page shows the warnings and notes of the command line, in the reader's language.

import { expect, type Page, test } from "@playwright/test";
import type { Diagnostic } from "../page/answers";
import { answer } from "./program";

/** No operator restarts this cluster after a total loss, which widens the interval. */
const NO_OPERATOR = `schema = 1
name = "no-operator"

[run]
replications = 100

[[node]]
name = "db"
count = 3
failure = { dist = "exponential", mean = "990h" }
repair = { dist = "exponential", mean = "10h" }

[process.mariadb]

[protocol.galera]
kind = "galera"

[service.write]
up = "any(galera.writable)"
`;

/** MariaDB does not start if this timeout is below three keepalive periods. */
const REFUSED = NO_OPERATOR.replace(
  'kind = "galera"',
  'kind = "galera"\nevs.suspect_timeout = "2s"',
);

/** Opens a scenario in the page, and returns the program's diagnostics for a question about it. */
async function open(page: Page, text: string, ask: string): Promise<Diagnostic[]> {
  const subject = { text, name: "no-operator" };
  await page.goto(`#${encodeURIComponent(JSON.stringify({ subject }))}`);
  await expect(page.locator("main")).toHaveAttribute("data-ready", "yes", { timeout: 20_000 });
  return JSON.parse(answer({ ask, subject })).diagnostics;
}

const isWarning = (one: Diagnostic) => one.severity === "warning";

test("a study says why its interval is wide, in both languages", async ({ page }) => {
  const expected = await open(page, NO_OPERATOR, "study");
  const warnings = expected.filter(isWarning);
  const notes = expected.filter((one) => !isWarning(one));
  expect(warnings.map((one) => one.text.en).join()).toContain("[operator]");
  expect(notes).not.toEqual([]);

  await page.getByRole("button", { name: "How many nines?" }).click();
  await page.locator("dialog button.main").click({ timeout: 30_000 });
  const shown = page.locator("article .warning");
  const english = warnings.map((one) => `Warning: ${one.text.en}`);
  await expect(shown).toHaveText(english, { timeout: 50_000 });
  await expect(page.locator("article li")).toHaveText(notes.map((one) => one.text.en));

  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "한국어" }).click();
  await page.getByRole("button", { name: "가용성은 몇 나인?" }).click();
  await expect(shown).toHaveText(warnings.map((one) => `경고: ${one.text.ko}`));
  await expect(shown.first()).toContainText(/경고: .*[가-힣]/);
});

test("a value that the real software refuses is shown beside the board", async ({ page }) => {
  const warnings = (await open(page, REFUSED, "open")).filter(isWarning);
  const shown = page.locator("aside .warning");
  await expect(shown).toHaveText(warnings.map((one) => `Warning: ${one.text.en}`));
  await expect(shown.first()).toContainText("suspect_timeout");
});
