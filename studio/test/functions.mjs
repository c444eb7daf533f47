// SPDX-License-Identifier: Apache-2.0
// Tests that need no browser. studio.test.mjs includes them, which puts them in the first tier.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";

function load(file) {
  const entryPoints = [fileURLToPath(new URL(`../src/${file}`, import.meta.url))];
  const { outputFiles } = buildSync({ entryPoints, bundle: true, format: "esm", write: false });
  return import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);
}
const { contrast, versionOf } = await load("ui/contrast.ts");
const { placeCaptions } = await load("graph/placement.ts");

const lines = (...values) =>
  contrast(values.map((value) => versionOf(value, true))).map(({ pieces, label }) =>
    `${pieces.map(({ text }) => text).join("")} ${label}`.trim(),
  );

test("different values never look the same", () => {
  const look = (line) =>
    line
      .normalize("NFKC")
      .replace(/\p{DI}/gu, "")
      .replace(/\s+/g, " ")
      .replaceAll("\u0430", "a");
  const texts =
    `|""|⟨EMPTY⟩|null|12|12.0|P1D|a|\u0430|a |a⟨SP⟩|a\n|a\r\n|a\u200b|\u202ea|a b|a  b|a\tb|a\nb|a\u00a0b|\u00e9|e\u0301|\u2764|\u2764\ufe0f`.split(
      "|",
    );
  const days = { $duration: "P1D" };
  const scalars = [...texts, null, 12, { $float: "12.0" }, days, { $object: days }];
  const padding = "the same ".repeat(40);
  for (const values of [
    [...scalars, undefined],
    scalars.map((value) => [{ key: value }]),
    texts.map((text) => padding + text + padding),
  ]) {
    for (const [index, a] of values.entries())
      for (const b of values.slice(index + 1)) assert.notEqual(...lines(a, b).map(look));
  }
});

test("long values give short lines that differ, also on three sides", () => {
  for (const count of [100, 3000, 110_000]) {
    const [base, edited] = ["old, ", "new, "].map((word) => word.repeat(count));
    const [, ours, theirs] = lines(base + base, `${edited}7% ${edited}`, `${edited}70% ${edited}`);
    assert.ok(ours.includes("7%") && theirs.includes("70%") && ours.length < 5000);
  }
});

test("captions cover neither a node nor each other", () => {
  const nodes = Array.from({ length: 26 }, (_, key) => ({
    ...{ x: 100 + 70 * (key % 6), y: 50 + 9 * key },
    ...{ key, size: 8, width: 16, height: 16, label: "A caption that is wider than the gap" },
  }));
  const { captions } = placeCaptions(nodes, { width: 600, height: 400 }, (text) => 6 * text.length);
  assert.ok(captions.size >= 20, `${captions.size} captions`);
  const isApart = (a, b, axis, extent) =>
    Math.abs(a[axis] - b[axis]) >= (a[extent] + b[extent]) / 2;
  for (const a of captions.values())
    for (const b of [...nodes, ...captions.values()])
      assert.ok(a === b || isApart(a, b, "x", "width") || isApart(a, b, "y", "height"));
});
