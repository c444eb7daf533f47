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
const { nameOfNode } = await load("graph/names.ts");
const { titleOf } = await load("ui/commit_title.ts");
const { wholeSentence } = await load("ui/format.ts");
const { briefText } = await load("ui/vectors.ts");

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

test("a node is named by its most telling property", () => {
  const ulid = "01ARZ3NDEKTSV4RRFFQ69G5FAV";
  for (const [expected, label, properties, id = "7"] of [
    ["Tandem", "Product", { brand_name: "Acme", product_id: 7, product_name: "Tandem" }],
    ["Tandem", "Item", { product_id: 7, productName: "Tandem" }],
    ["Quay", "Store", { Id: 7, Name: "Quay", Title: "Flagship" }],
    ["Tea", "Categories", { aliasName: "Chai", CATEGORY_NAME: "Tea" }],
    ["Ann Lee", "Employee", { FirstName: "Ann", LastName: "Lee", Title: "Manager" }],
    ["Dune", "Book", { name: " ", title: "Dune", authorName: "Herbert" }],
    ["Oslo", "Resource", { "rdfs:label": ["Oslo", "Christiania"] }],
    ["東京", "都市", { 名前: "東京" }],
    ["OSL", "Airport", { city: "Oslo", code: "OSL", desc: "Gardermoen" }],
    ["Order 7", "Order", { id: 7, customer_id: 3, placed: "2024-02-29T10:00:00Z" }],
    ["Order 7", "Order", { id: 7, shipName: "Ann", shipCity: "Oslo", shipCountry: "Norway" }],
    ["Order 7: Ann", "Order", { order_id: 7, customer_id: 3, customer_name: "Ann" }, ulid],
    ["Animal 7: Lion", "Animal", { species: "Lion", weight: 190 }],
    ["Lion", "Animal", { species: "Lion" }, ulid],
    ["Reading …9G5FAV", "Reading", { value: 3, name: null }, ulid],
    ["AB-1", "Part", { colour: "red" }, "AB-1"],
  ])
    assert.equal(nameOfNode([label], properties, id), expected);
});

test("a commit without a purpose is named by its changes", () => {
  const title = (surface, changes, parents = ["a"]) =>
    titleOf({
      ...{ purpose: null, branch: "main", surface, parents },
      changes: changes.map((one) => ({ inserted: 0, updated: 0, deleted: 0, ...one })),
    });
  const stops = { type: "Stop", deleted: 1, inserted: 2 };
  assert.equal(
    title("mutate", [{ edge: "Bus", deleted: 3 }, stops]),
    "Delete 1 Stop node, 3 Bus edges and add 2 Stop nodes",
  );
  const types = ["A", "B", "C", "D"].map((type, index) => ({ type, inserted: 200 * (index + 1) }));
  assert.equal(title("load", types), "Load: add 2,000 nodes (D, C, …)");
  assert.equal(
    title("merge", [{ type: "", updated: 1 }], ["a", "b"]),
    "Merge into main: update 1 node",
  );
  assert.equal(title("schema apply", []), "Change the schema");
  const index = { type_name: "Stop", before: "index i on node Stop (code) range", after: null };
  const schemaChanges = [{ change: "add", type_name: "Stop", property: "zone" }, index];
  assert.equal(
    titleOf({ parents: [], schemaChanges }),
    "Schema: add Stop.zone, drop an index on Stop (code)",
  );
});

test("vectors appear by their size, and different ones still differ", () => {
  const vector = (last) => [...Array(63).fill(0.5), last];
  const ids = Array.from({ length: 40 }, (_, index) => index);
  assert.equal(briefText({ a: [vector(1)], b: [0.5] }), '{"a":[<vector of 64 numbers>],"b":[0.5]}');
  for (const list of [ids, vector("text")]) assert.equal(briefText(list), JSON.stringify(list));
  assert.deepEqual(lines(vector(1), vector(2), vector(1)), [
    "<vector of 64 numbers> variant 1",
    "<vector of 64 numbers> variant 2",
    "<vector of 64 numbers> variant 1",
  ]);
});

test("a remedy gets a full stop only if it has no ending", () => {
  assert.deepEqual(["retry later", "did you mean `x`?"].map(wholeSentence), [
    "Retry later.",
    "Did you mean `x`?",
  ]);
});
