// End-to-end tests in a real browser: the page as a file, and as `quorate lab` serves it.

import { execSync } from "node:child_process";
import { defineConfig } from "@playwright/test";
import { PROGRAM } from "./tests/program";

const find = "command -v chromium || command -v chromium-browser || command -v google-chrome";
const executablePath = execSync(find, { encoding: "utf8" }).trim();
const port = 8723;

export default defineConfig({
  testDir: "tests",
  timeout: 120_000,
  expect: { timeout: 15_000 },
  workers: 2,
  retries: 1,
  reporter: "list",
  use: {
    actionTimeout: 10_000,
    viewport: { width: 1280, height: 900 },
    locale: "en-US",
    launchOptions: {
      executablePath,
      args: ["--disable-background-networking", "--disable-component-update", "--disable-sync"],
    },
  },
  webServer: {
    command: `"${PROGRAM}" lab --no-open --port ${port}`,
    url: `http://127.0.0.1:${port}/`,
  },
  projects: [
    {
      name: "file",
      grepInvert: /@served/,
      use: { baseURL: new URL("dist/quorate-lab.html", import.meta.url).href },
    },
    {
      name: "served",
      grepInvert: /@file/,
      // The other files test the drawing, which is the same in both pages.
      testMatch: ["design", "diagnostics", "exercises", "mechanism", "sandbox", "sizes"].map(
        (name) => `${name}.spec.ts`,
      ),
      use: { baseURL: `http://127.0.0.1:${port}/` },
    },
  ],
});
