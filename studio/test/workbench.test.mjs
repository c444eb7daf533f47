// SPDX-License-Identifier: Apache-2.0
// Results, writes and history in Chromium, on a typed and a schemaless graph. The steps depend on
// each other, and the command line checks each write.
import assert from "node:assert/strict";
import fs from "node:fs";
import { test } from "node:test";
import { actions, enterQuery, Harness, runQuery, settledGraph } from "./harness.mjs";

const MESSAGE = `Größe 東京 😀 100% <img id="injected" src="x"> '\`\\`;
const SCHEMA = `
node Stop { name: String @key  code: String?  zone: I64? }
node Depot { name: String @key }
edge Bus: Stop -> Stop { line: I64? }
edge Tram: Stop -> Stop
edge Serves: Depot -> Stop`;
// A depot and a stop have the same id.
const ROWS = `
CREATE (a:Stop {name: 'Harbour', code: 'HBR', zone: 1}), (b:Stop {name: 'Market', zone: 1}),
  (c:Stop {name: "King's \`Gate\`: 1", zone: 2}), (:Depot {name: 'Harbour'})-[:Serves]->(a),
  (a)-[:Bus {line: 11}]->(b), (a)-[:Bus {line: 12}]->(b), (b)-[:Tram]->(a), (b)-[:Tram]->(c),
  (c)-[:Bus {line: 77}]->(c)`;
const HARBOUR = "MATCH (n:Stop {name: 'Harbour'})";

const harness = new Harness();
let page;
let graph;

const { click, field, visit, see, submit, checkpoint } = actions(harness, () => page);
const picture = (name) => checkpoint(`${graph}-${name}`);
const mutate = (...rest) => harness.braid(`mutate ${graph} --as agent -e`, ...rest);
const firstRow = (command, ...rest) =>
  JSON.parse(harness.braid(`${command} ${graph} --format json`, ...rest)).rows[0];
const harbour = (...rest) => firstRow("query", "-e", `${HARBOUR} RETURN n`, ...rest).n;
const choose = (name) => page.locator(".menu").getByRole("button", { name }).click();

async function download(format) {
  await click("Download");
  const [file] = await Promise.all([page.waitForEvent("download"), choose(format)]);
  return fs.readFileSync(await file.path());
}

async function inspectHarbour() {
  await runQuery(page, `${HARBOUR} RETURN n`);
  await see("1 node · 0 edges");
  await click("Table");
  await click("Harbour");
}

/** Runs in the page. Finds three separate lines beside the centre, and returns a point of each. */
function crossings(canvas) {
  const { width, height } = canvas;
  const { data } = canvas.getContext("2d").getImageData(0, 0, width, height);
  const isInked = (x, y) => data[4 * (y * width + x) + 3] > 60;
  const column = (x) =>
    Array.from({ length: height }, (_, y) => ({ x, y })).filter(
      ({ y }) => isInked(x, y) && !isInked(x, y - 1),
    );
  const row = (y) =>
    Array.from({ length: width }, (_, x) => ({ x, y })).filter(
      ({ x }) => isInked(x, y) && !isInked(x - 1, y),
    );
  return [column((width >> 1) - 50), row((height >> 1) - 50)].find((points) => points.length === 3);
}

async function drawEdges() {
  await runQuery(page, "MATCH (n:Stop) RETURN n");
  await see("3 nodes · 5 edges");
  await settledGraph(page);
  await click("Display");
  await field("Caption of Stop").selectOption("code");
  await picture("display");
  await field("Connect result nodes").uncheck();
  await see("3 nodes · 0 edges");
  await field("Connect result nodes").check();
  await see("3 nodes · 5 edges");
  assert.equal((await download("PNG")).toString("latin1", 1, 4), "PNG");
  await runQuery(page, "MATCH (n:Stop {zone: 1}) RETURN n");
  await see("2 nodes · 3 edges");
  const canvas = await settledGraph(page);
  const curves = await page.locator(".sigma-curves").elementHandle();
  const [position] = await (await page.waitForFunction(crossings, curves)).jsonValue();
  await canvas.click({ position });
  await see(/HBR → Market|Market → HBR/);
  await click("Display");
  await field("Caption of Stop").selectOption("");
  await page.keyboard.press("Escape");
  await runQuery(page, "MATCH (n:Stop {zone: 2}) RETURN n");
  await see("1 node · 1 edge");
  const { width, height } = await (await settledGraph(page)).boundingBox();
  await canvas.click({ position: { x: width / 2, y: height / 2 - 37 } });
  await page.getByRole("definition").getByText("77").waitFor();
}

async function downloadAndRecall() {
  await runQuery(
    page,
    `RETURN ' =1+1' AS \`@a\`, 'é,"{\\n' AS b, -9007199254740993 AS c, null AS d, 1`,
  );
  await page.getByRole("cell", { name: "=1+1" }).waitFor();
  assert.equal(
    String(await download("CSV")),
    `\uFEFF"'@a","b","c","d","1"\r\n"' =1+1","é,""{\n",-9007199254740993,,1\r\n`,
  );
  assert.match(String(await download("JSON")), /"@a":" =1\+1",.*"c":-9007199254740993,"d":null/);
  await runQuery(page, "UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b RETURN a, b");
  await click("Show up to 10,000 rows");
  await see("Showing the first 10,000 rows");
  await click("Recent");
  await picture("recent");
  await page.reload();
  await click("Recent");
  await field("Filter").fill("ZONE: 2");
  await choose("MATCH");
  await page.getByRole("textbox", { name: "Query" }).getByText("zone").waitFor();
  await page.keyboard.press("Control+ArrowDown");
  await click("Run");
  await see("1 row");
}

async function previewWrites() {
  await runQuery(page, `${HARBOUR} DETACH DELETE n`);
  await see("2 Bus edges deleted");
  await see("1 Stop node deleted");
  await see("Market → Harbour");
  await picture("preview");
  await Promise.all([page.waitForResponse("**/rollback"), enterQuery(page, "RETURN 1")]);
  await runQuery(page, `${HARBOUR} SET n.code = randomUUID()`);
  await see("1 Stop node updated");
  mutate(`${HARBOUR} SET n.zone = 3`);
  await field("Message").fill(MESSAGE);
  await click("Commit to main");
  await see("Another commit has changed");
  assert.equal(harbour().code, "HBR");
  const refused = await page.locator("ins").textContent();
  await click("Preview again");
  const shown = await page.locator("ins", { hasNotText: refused }).textContent();
  await click("Commit to main");
  await see("Committed to main");
  assert.deepEqual([harbour().code, firstRow("log").purpose], [shown, MESSAGE]);
  await runQuery(page, `${HARBOUR} SET n.zone = 3`);
  await see("This statement changes nothing");
  await runQuery(page, "CREATE INDEX zones FOR (n:Stop) ON (n.zone)");
  await see("something other than nodes and edges");
  await runQuery(page, `${HARBOUR} SET n.code = 'HBR'; ${HARBOUR} SET n.zone = 4`);
  await see("one statement");
  await picture("no-preview");
  await field("Message").fill(`${MESSAGE}2`);
  await click("Run without a preview");
  await see("Ran on main");
  assert.deepEqual([harbour().zone, firstRow("log").purpose], [4, `${MESSAGE}2`]);
}

async function writeInEachLanguage() {
  const typed = {
    ".gq": 'update Stop set { code: ".gq" } where zone = 4',
    SQL: "UPDATE Stop SET code = 'SQL' WHERE zone = 4",
    GraphQL: 'mutation { updateStop(where: {zone: {eq: 4}}, set: {code: "GraphQL"}) { _id } }',
  };
  const schemaless = {
    SQL: `UPDATE nodes SET properties = '{"name": "Harbour", "code": "SQL", "zone": 4}'
    WHERE (properties->>'zone') = '4'`,
  };
  const SPARQL = `DELETE { ?s braid:code ?c } INSERT { ?s braid:code "SPARQL" } WHERE { ?s braid:code ?c }`;
  for (const [language, text] of Object.entries({ ...{ typed, schemaless }[graph], SPARQL })) {
    await click(language);
    await runQuery(page, text);
    await page.locator("ins").getByText(language).waitFor();
    await click("Commit to main");
    await see("Committed to main");
    assert.equal(harbour().code, language);
  }
  await click("Cypher");
}

async function editConcurrently() {
  await inspectHarbour();
  await click("Edit");
  await field("code").fill("PIER");
  await field("Message").fill("Rename the code");
  mutate(`${HARBOUR} SET n.zone = 5`, "--purpose", "Redraw the zones");
  await click("Commit to main");
  await see("This node has changed");
  await picture("edit");
  await click("Reload and keep my edits");
  // Another node changes just before the commit.
  const interfere = (route) => {
    mutate("MATCH (n:Stop {name: 'Market'}) SET n.zone = 9");
    return route.continue();
  };
  await page.route("**/commit", interfere, { times: 1 });
  await submit("Commit to main");
  assert.deepEqual([harbour().code, harbour().zone], ["PIER", 5]);
}

async function blameAndRevert() {
  await click("Blame");
  await page.getByRole("definition").getByText("5Redraw the zonesagent").waitFor();
  await picture("blame");
  await click("History");
  await see(MESSAGE);
  await picture("node-history");
  await visit("Rename the code");
  await click("Revert");
  await page.getByRole("dialog").locator("del").getByText("PIER").waitFor();
  await picture("revert");
  await submit("Commit to main");
  assert.deepEqual(
    [harbour().code, firstRow("log").purpose],
    ["SPARQL", 'Revert "Rename the code"'],
  );
  await page.locator(".commit").last().click();
  await page.getByRole("heading", { name: "Add the network" }).waitFor();
  await click("Revert");
  await see("Later commits changed the same data");
  await see("Built on it: ");
  assert.ok(await page.getByRole("button", { name: "Commit to main" }).isDisabled());
  await submit("Close");
  await picture("history");
}

async function queryThePast() {
  await click("Query here");
  await see("Reading the graph as of Add the network");
  await inspectHarbour();
  await see("HBR");
  assert.ok(await page.getByRole("button", { name: "Edit" }).isDisabled());
  await click("As of");
  await field("Revision").fill("HEAD~1");
  await picture("past");
  await click("Go");
  await see("Reading the graph as of Rename the code");
  await runQuery(page, `${HARBOUR} SET n.zone = 0`);
  await see("A past commit cannot be changed");
  await click("Back to the present");
  await see("A sample of the graph");
}

async function propose(branch) {
  await field("Message").fill(`${branch} ${MESSAGE}`);
  await click("Commit to main");
  await field("New branch").fill(branch);
  await picture(`protected-${branch}`);
  await click("Create branch and continue");
  await click("Commit and open a request");
  await page.waitForURL(/page=review/);
  await see(`${branch} ${MESSAGE}`);
  assert.equal(firstRow("request list").source, branch);
  return harbour("--branch", branch).code;
}

async function proposeEachWrite() {
  harness.braid(`branch protect ${graph} main --approvals 1`);
  await runQuery(page, `${HARBOUR} SET n.code = 'A'`);
  assert.equal(await propose("statement"), "A");
  await visit("Query");
  await inspectHarbour();
  await click("Edit");
  await field("code").fill("B");
  assert.equal(await propose("edit"), "B");
  await visit("History");
  await page.locator(".commit").getByText("Revert").click();
  await page.getByRole("heading", { name: "Revert" }).waitFor();
  await click("Revert");
  await field("Message").fill(`revert ${MESSAGE}`);
  await picture("protected-revert");
  await click("Open a request");
  await page.waitForURL(/page=review/);
  await see(`revert ${MESSAGE}`);
  assert.equal(harbour("--branch", firstRow("request list").source).code, "PIER");
  assert.equal(harbour().code, "SPARQL");
}

test("a user explores, previews writes, reads history and reverts", async (context) => {
  try {
    harness.braid("init typed --schema", harness.write("schema.pg", SCHEMA));
    harness.braid("init schemaless --schemaless");
    for (graph of ["schemaless", "typed"]) {
      mutate(ROWS, "--purpose", "Add the network");
      const url = await harness.start(`studio ${graph} --no-open --as editor`);
      await page?.goto(url);
      page ??= await harness.open(url);
      await drawEdges();
      if (graph === "typed") await downloadAndRecall();
      await previewWrites();
      await writeInEachLanguage();
      await editConcurrently();
      await blameAndRevert();
      await queryThePast();
    }
    await proposeEachWrite();
  } catch (error) {
    context.diagnostic(`The page shows: ${await page?.innerText("body")} ${harness.problems}`);
    throw error;
  } finally {
    await harness.close();
  }
});
