// SPDX-License-Identifier: Apache-2.0
// One session in Chromium. The steps depend on each other, and the command line checks each write.
// If BRAID_SCREENSHOTS names a directory, it gets a picture of each page in both themes.
import assert from "node:assert/strict";
import { test } from "node:test";
import "./functions.mjs";
import { actions, enterQuery, Harness, runQuery, settledGraph } from "./harness.mjs";

const MARKUP = `<img id="injected" src="x" onerror="throw 1"></script>'\`\\`;
const SCHEMA = `
interface Named { name: String @key }
node Part implements Named { note: String? @fulltext  serial: I64?  made: Date?  shape: Vector(2)? }
node Depot @description("Not -> an edge") { name: String @key }
edge Contains: Part -> Part { quantity: I32? }
edge Stocks: Depot -> Part`;
// A depot and a part have the same id.
const ROWS = `
CREATE (w:Part {name: 'wheel', note: 'Front wheel', serial: 9007199254740993, shape: [1.0, 0.0]}),
  (w)-[:Contains {quantity: 32}]->(:Part {name: 'spoke', note: $markup}),
  (w)-[:Contains]->(:Part {name: 'hub', made: date('2024-02-29')}),
  (:Depot {name: 'wheel'})-[:Stocks]->(w)`;
const POLICY = `
version: 1
rules:
  - {id: all, allow: {actors: {actor: editor}, actions: ["*"]}}
  - {id: read, allow: {actors: {actor: reader}, actions: [read]}}`;
const WHEEL = "MATCH (n:Part {name: 'wheel'})";

const harness = new Harness();
const tokens = {};
let page;

const { click, field, visit, see, submit, checkpoint } = actions(harness, () => page);
const mutate = (graph, ...rest) => harness.braid(`mutate ${graph} --lang cypher -e`, ...rest);
const firstRow = (graph, query) =>
  harness.braid(`query ${graph} --lang cypher --format csv -e`, query).split(/\r?\n/)[1];

async function signIn() {
  harness.braid("init parts --schema", harness.write("schema.pg", SCHEMA));
  for (const graph of ["scratch", "empty"]) harness.braid(`init ${graph} --schemaless`);
  for (const graph of ["parts", "scratch"])
    mutate(graph, ROWS, "--params", JSON.stringify({ markup: MARKUP }));
  harness.braid("work submit parts --queue inspections --id first --payload", MARKUP);
  for (const actor of ["editor", "reader"]) {
    [tokens[actor]] = harness
      .braid("identity add-token ids.yaml --actor", actor)
      .match(/braid_\S+/);
  }
  harness.write("policy.yaml", POLICY);
  page = await harness.open(
    await harness.start(
      "serve parts scratch --listen 127.0.0.1:0 --identities ids.yaml --policy policy.yaml",
    ),
  );
  await field("Token").fill("wrong");
  await click("Sign in");
  await page.getByRole("alert").waitFor();
  await checkpoint("sign-in");
  await field("Token").fill(tokens.editor);
  await page.keyboard.press("Enter");
}

async function queryInEachLanguage() {
  await enterQuery(page, "MATCH (n:Part) RETURN n.");
  await page.getByRole("option", { name: "serial" }).waitFor();
  await checkpoint("completion");
  await runQuery(page, "RETURN 'é😀',\n  missing");
  await see("Line 2, column 3");
  assert.equal(await page.locator(".cm-lintRange-error").textContent(), "missing");
  await checkpoint("error");
  for (const [language, expected] of [
    [".gq", "3 nodes"],
    ["GraphQL", '{"_id":"hub"}'],
    ["SPARQL", "urn:braid:node:Part:hub"],
    ["SQL", "3 rows"],
  ]) {
    await click(language);
    await click("Run");
    await see(expected);
  }
  await see("9007199254740993");
  await see(MARKUP);
  await checkpoint("table");
  await click("Cypher");
  await click("Parameters");
  await field("Parameters").fill('{"n": 9223372036854775806}');
  await runQuery(page, "RETURN $n + 1");
  await see("9223372036854775807");
  await click("Parameters");
}

async function expandWheel() {
  await runQuery(page, `${WHEEL} RETURN n`);
  await see("1 node · 0 edges");
  // A single node is in the centre.
  await (await settledGraph(page)).click();
  await click("Expand");
  await see("4 nodes · 3 edges");
  await settledGraph(page);
}

async function editOnBranch() {
  await click("New branch");
  await field("Branch name").fill("fix/wheel");
  await submit("Create branch");
  await see("A sample of the graph");
  await expandWheel();
  await checkpoint("graph");
  await click("Edit");
  await field("note").fill(MARKUP);
  await field("made").fill("2025-01-31");
  await field("serial").fill("many");
  await click("Commit to fix/wheel");
  await see("The value of serial must be a number");
  await checkpoint("edit");
  await field("serial").fill("9007199254740995");
  await submit("Commit to fix/wheel");
  await see(MARKUP);
  assert.equal(firstRow("parts", `${WHEEL} RETURN n.serial`), "9007199254740993");
}

async function retryLostWrite() {
  const serial = () => firstRow("parts", `${WHEEL} RETURN n.serial`);
  await field("Branch").selectOption("main");
  await see("A sample of the graph");
  await runQuery(page, `${WHEEL} SET n.serial = n.serial + 4, n.note = 'Rear wheel'`);
  await see("Nothing has been written yet");
  assert.equal(serial(), "9007199254740993");
  await page.route("**/commit", (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await click("Commit to main");
  await see("Committed to main");
  assert.equal(serial(), "9007199254740997");
}

async function search(text, expected) {
  await visit("Search");
  await field("Search for").fill(text);
  await click("Search");
  await click(expected);
}

async function visitOtherPages() {
  await visit("History");
  await field("Commit").getByText("Rear wheel").waitFor();
  assert.equal(await page.locator(".commit").count(), 3);
  await checkpoint("history");
  await visit("Schema");
  await see("Vector(2)?");
  assert.equal(await field("Key").count(), 2);
  await checkpoint("schema");
  await search("injected", "spoke");
  await checkpoint("search");
  await field("Search in").selectOption("Label Part");
  await search("[1, 0.5]", "wheel");
  await click("Options");
  await field("Filter").fill('{"name": "none"}');
  await click("Search");
  await see("No results");
  await visit("Work queues");
  await see(MARKUP);
  await checkpoint("work");
  await click("Cancel");
  await submit("Cancel item");
  assert.match(harness.braid("work list parts --state cancelled"), /first/);
  await visit("Projections");
  await click("Enable audit");
  await field("Disable audit").waitFor();
  await checkpoint("projections");
}

async function editSchemalessGraph() {
  await field("Graph").selectOption("scratch");
  await page.locator("nav [title=Schema][href*=scratch]").waitFor();
  await visit("Schema");
  await see("This graph is schemaless");
  await see("quantity");
  await visit("Query");
  await expandWheel();
  await search("Where are the HUBS?", "hub");
  await click("Edit");
  await field("made").fill("2023-05-06");
  await click("Add property");
  await field("Value").fill("kept");
  await field("Property name").fill(MARKUP);
  await checkpoint("schemaless");
  await submit("Commit to main");
  const rows = harness
    .braid("export scratch --type Part")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line).data);
  assert.deepEqual(
    rows.find((row) => row.name === "hub"),
    { name: "hub", made: { $date: "2023-05-06" }, [MARKUP]: "kept" },
  );
}

async function showEachChange() {
  const hub = "MATCH (n:Part {name: 'hub'})<-[r]-()";
  const text = `${"All the same. ".repeat(30)}The fine is 7%.`;
  mutate("scratch", `${hub} SET n.note = '${text}', r.quantity = 12`);
  const expectChanges = async () => {
    for (const line of [/^2023-05-06 string$/, /^12\.0 float$/, /^… .* is 70⟨U\+200B⟩%\.$/])
      await page.locator("ins:visible", { hasText: line }).waitFor();
  };
  await visit("Query");
  await runQuery(
    page,
    `${hub} SET n.made = '2023-05-06', r.quantity = 12.0, n.note = replace(n.note, '7', '70\\u200b')`,
  );
  await expectChanges();
  // Reading the types has not made the transaction depend on other rows.
  mutate("scratch", "CREATE (:Bin)-[:Holds]->(:Bin)");
  await click("Commit to main");
  await see("Committed to main");
  await page.setViewportSize({ width: 420, height: 800 });
  await visit("History");
  await expectChanges();
  for (const part of [page.locator(".commit"), page.locator("ins")])
    assert.ok((await part.first().boundingBox()).width > 340);
  await checkpoint("narrow");
  await click("Show all");
  await see(text);
  await page.setViewportSize({ width: 1280, height: 800 });
}

async function denyReader() {
  await click("Sign out");
  await field("Token").fill(tokens.reader);
  await click("Sign in");
  await see("Read-only");
  await visit("Query");
  await click("Recent");
  await see("No statements");
  await visit("Work queues");
  await see("You do not have access");
  await checkpoint("denied");
  await visit("History");
  await see("2023-05-06");
}

async function openEmptyGraphByLink() {
  await page.goto(await harness.start("studio empty --no-open"));
  await see("There are no nodes to show");
  await click("Run");
  await see("No results");
  assert.doesNotMatch(page.url(), /link=/);
  await page.reload();
  for (const [name, text] of [
    ["Schema", "no types yet"],
    ["History", "No commits yet"],
    ["Work queues", "No work queues"],
  ]) {
    await visit(name);
    await see(text);
  }
  await checkpoint("empty");
  await click("Switch theme");
  await page.locator("[data-theme=dark]").waitFor();
}

test("a user queries, edits on a branch, and visits each page", async (context) => {
  try {
    await signIn();
    await queryInEachLanguage();
    await editOnBranch();
    await retryLostWrite();
    await visitOtherPages();
    await editSchemalessGraph();
    await showEachChange();
    await denyReader();
    await openEmptyGraphByLink();
  } catch (error) {
    context.diagnostic(`The page shows: ${await page?.innerText("body")} ${harness.problems}`);
    throw error;
  } finally {
    await harness.close();
  }
});
