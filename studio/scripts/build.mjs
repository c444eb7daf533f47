// SPDX-License-Identifier: Apache-2.0
// build.mjs OUTPUT: bundles the studio into OUTPUT/files, and writes OUTPUT/bundle.cc to embed it.
import { createHash } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const STUDIO = fileURLToPath(new URL("..", import.meta.url));
const MEDIA_TYPES = {
  ".css": "text/css; charset=utf-8",
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".svg": "image/svg+xml",
  ".txt": "text/plain; charset=utf-8",
  ".woff2": "font/woff2",
};

/** The licence of each package that has a file among `inputs`. */
function notices(inputs) {
  const folders = inputs.flatMap(
    (input) => input.match(/.*node_modules\/(?:@[^/]+\/)?[^/]+/) ?? [],
  );
  const sections = [...new Set(folders)].sort().map((relative) => {
    const folder = path.resolve(STUDIO, relative);
    const read = (file) => fs.readFileSync(path.join(folder, file), "utf8");
    const { name, version, license } = JSON.parse(read("package.json"));
    const files = fs.readdirSync(folder).filter((file) => /^(licen[cs]e|notice)/i.test(file));
    if (files.length === 0) throw new Error(`the package ${name} has no licence file`);
    return `${name} ${version} (${license})\n\n${files.map(read).join("\n")}`;
  });
  return ["Braid Studio includes the following software.\n", ...sections].join(
    `\n${"-".repeat(80)}\n`,
  );
}

/** The hashes are ETags. They also keep a compiler cache from reusing an outdated object. */
function embeddingSource(folder) {
  const quote = JSON.stringify;
  const definitions = [];
  const entries = [];
  for (const [index, name] of fs.readdirSync(folder).sort().entries()) {
    const file = path.join(folder, name);
    const bytes = fs.readFileSync(file);
    const symbol = `braid_studio_file_${index}`;
    const etag = quote(createHash("sha256").update(bytes).digest("hex").slice(0, 32));
    const assembly = [
      ".pushsection .rodata",
      `.globl ${symbol}`,
      `.hidden ${symbol}`,
      `${symbol}:`,
      `.incbin ${quote(file)}`,
      ".popsection",
    ];
    definitions.push(`asm(${quote(assembly.join("\n"))});`, `extern "C" const char ${symbol}[];`);
    const texts = [name, MEDIA_TYPES[path.extname(name)], etag].map((text) => quote(text));
    entries.push(`{${texts.join(", ")}, {${symbol}, ${bytes.length}}},`);
  }
  return `#include "clients/cli/studio/bundle.h"
${definitions.join("\n")}
namespace braid::cli::studio {
std::span<const BundledFile> bundled_files() {
static const BundledFile kFiles[] = {
${entries.join("\n")}
};
return kFiles;
}
}
`;
}

if (process.argv.length !== 3) throw new Error("usage: build.mjs OUTPUT");
const output = path.resolve(process.argv[2]);
const files = path.join(output, "files");
fs.rmSync(files, { recursive: true, force: true });
const { metafile } = await build({
  absWorkingDir: STUDIO,
  entryPoints: {
    app: "src/main.tsx",
    layout: "src/graph/layout_worker.ts",
    style: "src/styles/index.css",
  },
  // Resolves the client's dependency here, so that the client needs no installation.
  alias: { "openapi-fetch": "openapi-fetch" },
  loader: { ".woff2": "file" },
  outdir: files,
  bundle: true,
  minify: true,
  metafile: true,
  target: "es2023",
});
fs.cpSync(path.join(STUDIO, "public"), files, { recursive: true });
fs.writeFileSync(path.join(files, "licenses.txt"), notices(Object.keys(metafile.inputs)));
fs.writeFileSync(path.join(output, "bundle.cc"), embeddingSource(files));
