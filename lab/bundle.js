// Puts the page together: one file with style and script in it, and if there is one the engine.
//   node bundle.js OUTPUT [ENGINE.wasm]

import { readFileSync, writeFileSync } from "node:fs";
import { brotliCompressSync, constants } from "node:zlib";
import { buildSync } from "esbuild";

const [, , output, engine] = process.argv;

function bundled(entry, define = {}) {
  const options = { bundle: true, minify: true, write: false, format: "iife", target: "es2022" };
  const jsx = { jsx: "automatic", jsxImportSource: "preact" };
  return buildSync({ entryPoints: [entry], define, ...options, ...jsx }).outputFiles[0].text.trim();
}

const licence = readFileSync("node_modules/preact/LICENSE", "utf8").trim();
const parts = {
  style: bundled("page/style.css"),
  script: `/* With Preact:\n${licence}\n*/\n${bundled("page/main.tsx")}`,
  engine: "",
};
if (engine) {
  // A quarter smaller than gzip, which pays for bringing a decoder.
  const params = { [constants.BROTLI_PARAM_QUALITY]: 10, [constants.BROTLI_PARAM_LGWIN]: 24 };
  const packed = brotliCompressSync(readFileSync(engine), { params }).toString("base64");
  const library = "node_modules/brotli-dec-wasm";
  const decoder = readFileSync(`${library}/pkg/brotli_dec_wasm_bg.wasm`, "base64");
  const worker = bundled("page/worker.ts", { DECODER: JSON.stringify(decoder) });
  const notice = readFileSync(`${library}/LICENSE-MIT.txt`, "utf8").trim();
  parts.engine = `<script type="text/plain" id="engine">${packed}</script>
<script type="text/plain" id="worker">/* With brotli-dec-wasm:\n${notice}\n*/\n${worker}</script>
`;
}
const page = readFileSync("page/page.html", "utf8");
writeFileSync(
  output,
  page.replace(/(?:\/\*|<!--) (style|engine|script) (?:\*\/|-->)/g, (_, name) => parts[name]),
);
