// Every exercise, answered right and wrong. The program knows what is right.

import { expect, type Page, test } from "@playwright/test";
import { answer } from "./program";

type What = "state" | "nodes" | "number" | "seconds" | "next" | "nines";

const ANY: Record<What, string> = {
  state: "up",
  nodes: "nobody",
  number: "0",
  seconds: "1",
  next: "nobody",
  nines: "1",
};

/** Gives an answer in the way that the page offers. */
async function say(page: Page, what: What, said: string): Promise<void> {
  const panel = page.locator(".exercise");
  if (what === "state" || what === "next") {
    await panel.getByRole("button", { name: said, exact: true }).click();
  } else if (what === "nodes") {
    for (const name of said === "nobody" ? [] : said.split(", ")) {
      await panel.getByLabel(name, { exact: true }).check();
    }
    await panel.locator("button[type=submit]").click();
  } else {
    await panel.getByLabel("Your answer").fill(said);
    await panel.getByRole("button", { name: "Submit" }).click();
  }
}

const { exercises } = JSON.parse(answer({ ask: "menu" })) as {
  exercises: { name: string; title: string }[];
};

test("there is a course", () => expect(exercises.length).toBeGreaterThanOrEqual(20));

for (const { name, title } of exercises) {
  test(`${name}: right and wrong`, async ({ page }) => {
    const asked = JSON.parse(answer({ ask: "exercise", name, variation: 1 }));
    const what = asked.ask.what as What;
    const judged = answer({ ask: "answer", name, variation: 1, said: ANY[what] });
    const right = (JSON.parse(judged).answer as string).split(" to ")[0]?.replace(/ s$/, "") ?? "";
    const { nodes } = JSON.parse(
      answer({ ask: "open", subject: { exercise: name, variation: 1 } }),
    ) as { nodes: string[] };
    const other = right === "nobody" ? (nodes[0] ?? "") : "nobody";
    const wrong: Record<What, string> = {
      state: right === "up" ? "down" : "up",
      nodes: other,
      next: other,
      number: String(Number(right) + 1),
      seconds: "100000",
      nines: "40",
    };
    await page.goto("");
    for (const [said, verdict] of [
      [wrong[what], "Incorrect."],
      [right.split(", ")[0] && what === "next" ? (right.split(", ")[0] ?? "") : right, "Correct."],
    ] as const) {
      await page.getByRole("button", { name: "Exercises" }).click();
      await page.getByRole("dialog").getByRole("button", { name: title }).first().click();
      await expect(page.locator(".question")).toBeVisible();
      await say(page, what, said);
      await expect(page.locator(".judged")).toContainText(verdict, { timeout: 30_000 });
      await expect(page.locator(".rule")).toBeVisible();
    }
    const saved = await page.evaluate(() => localStorage.getItem("quorate-results"));
    expect(JSON.parse(saved ?? "{}").answers).toMatchObject([
      { correct: false },
      { correct: true },
    ]);
  });
}
