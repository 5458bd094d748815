// Puts the page together: one file with style and script in it, and if there is one the engine.
//   node bundle.js OUTPUT [ENGINE.wasm]

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { buildSync } from "esbuild";

const [, , output, engine] = process.argv;

function bundled(entry) {
  const options = { bundle: true, minify: true, write: false, format: "iife", target: "es2022" };
  const jsx = { jsx: "automatic", jsxImportSource: "preact" };
  return buildSync({ entryPoints: [entry], ...options, ...jsx }).outputFiles[0].text.trim();
}

const licence = readFileSync("node_modules/preact/LICENSE", "utf8").trim();
const parts = {
  style: bundled("page/style.css"),
  script: `/* With Preact:\n${licence}\n*/\n${bundled("page/main.tsx")}`,
  engine: "",
};
if (engine) {
  // Over a quarter smaller than gzip, which pays for bringing a decoder. The engine fits in the dictionary.
  const options = ["--lzma2=preset=9e,dict=16MiB", "--check=crc32", "--threads=1", "--stdout"];
  const packed = execFileSync("xz", [...options, engine], { maxBuffer: Infinity }).toString(
    "base64",
  );
  parts.engine = `<script type="text/plain" id="engine">${packed}</script>
<script type="text/plain" id="worker">${bundled("page/worker.ts")}</script>
`;
}
const page = readFileSync("page/page.html", "utf8");
const text = page.replace(
  /(?:\/\*|<!--) (style|engine|script) (?:\*\/|-->)/g,
  (_, name) => parts[name],
);
// The program embeds the page, so a newer file makes Cargo compile it and its tests again.
if (!existsSync(output) || readFileSync(output, "utf8") !== text) writeFileSync(output, text);
