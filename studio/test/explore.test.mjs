// SPDX-License-Identifier: Apache-2.0
// The first screen, the steps of exploring, and what the pages say about the data, in Chromium.
import assert from "node:assert/strict";
import { test } from "node:test";
import { actions, Harness, runQuery, settledGraph } from "./harness.mjs";

const SCHEMA = `
interface Party { id: I64 @key }
node Customer implements Party { CustomerName: String  region: String  taste: Vector(64)? }
node Store implements Party { Name: String }
node Order { id: I64 @key }
edge Placed: Party -> Order`;
// A customer, a store and an order have the same key. Each customer has three orders.
const ROWS = `
CREATE (s:Store {id: 1, Name: 'Quay'}) WITH s UNWIND range(1, 60) AS i
CREATE (c:Customer {id: i, CustomerName: 'Buyer ' + i, region: ['north', 'south'][i % 2],
  taste: [x IN range(1, 64) | x + 0.125]})
WITH s, c, i UNWIND range(0, 2) AS k CREATE (c)-[:Placed]->(o:Order {id: 3 * i - k})
WITH s, o WHERE o.id % 2 = 0 CREATE (s)-[:Placed]->(o)`;
const POLICY = `
version: 1
rules:
  - {id: all, allow: {actors: "*", actions: ["*"]}}
row_rules:
  - {actors: {actor: clerk}, type: Customer, where: "row.region = 'north'"}
row_rules_exempt:
  - {actor: owner}`;
const ODD_LABEL = 'Größe `) <img id="injected">';
const DESCRIPTION = `# Why

It is **ready**; see [the list](https://example.com/list), [this](javascript:alert(1)) and load.py.

<img id="injected" src="x"> ![chart](https://example.com/chart.png)

| Store | Orders |
|---|--:|
| Quay | 90 |

${"*a ".repeat(2000)}b${"*".repeat(2000)}`;
const BUYER = "MATCH (n:Customer {id: 1})";
const VECTOR = "<vector of 64 numbers>";

const harness = new Harness();
const tokens = {};
let page;
let graph;

const { click, field, visit, see, submit, checkpoint } = actions(harness, () => page);
const picture = (name) => checkpoint(`explore-${graph}-${name}`);
const mutate = (...rest) => harness.braid(`mutate ${graph} --as agent -e`, ...rest);
const shownText = () => page.locator("main:visible").innerText();

function create() {
  const schema =
    graph === "typed" ? ["--schema", harness.write("schema.pg", SCHEMA)] : ["--schemaless"];
  harness.braid(`init ${graph}`, ...schema);
  mutate(ROWS);
  mutate("CREATE INDEX FOR (n:Customer) ON (n.region)");
  harness.braid(`tag create ${graph} loaded`);
  harness.braid(`branch create ${graph} draft`);
  mutate(`${BUYER} SET n.taste = [x IN n.taste | 2 * x]`, "--branch", "draft");
  mutate("MATCH (n:Store) DETACH DELETE n", "--branch", "draft");
  harness.braid(`request open ${graph} draft --as agent --title Close --description`, DESCRIPTION);
}

async function signIn(actor) {
  await field("Token").fill(tokens[actor]);
  await click("Sign in");
  await field("Sign out").waitFor();
}

function go(place) {
  const hash = `#${new URLSearchParams({ graph, ...place })}`;
  return page.goto(new URL(hash, page.url()).href);
}

async function seeFirstScreen() {
  await go({});
  // A connected sample has at most one edge fewer than it has nodes.
  await see(/A sample of the graph · 45 nodes · (4[4-9]|[5-9]\d) edges/);
  await settledGraph(page);
  await picture("sample");
  await click("Run");
  await see(/^\d+ nodes · [5-9]\d edges/);
  await click("Store 1");
  await see("1 node · 0 edges");
  await click("Placed 270");
  await see(/^\d+ nodes · [5-9]\d edges/);
  await click("Customer 60");
  await see("60 nodes · 0 edges");
  await click("Table");
  await page.getByRole("columnheader", { name: "n.region" }).waitFor();
  const row = page
    .getByRole("row")
    .filter({ has: page.getByRole("button", { name: /^Buyer 7$/ }) });
  await row.getByRole("cell", { name: "south" }).waitFor();
  assert.doesNotMatch(await shownText(), /\.125/);
  await picture("table");
  await row.getByRole("button", { name: VECTOR }).click();
  await see("[1.125,2.125,");
}

async function expandDismissAndUndo() {
  await runQuery(page, `${BUYER} RETURN n`);
  await see("1 node · 0 edges");
  // A single node is in the centre.
  await (await settledGraph(page)).click();
  await field("Inspector").getByText(VECTOR).waitFor();
  assert.ok(await page.getByRole("button", { name: "Undo" }).isDisabled());
  await click("Expand");
  await see("4 nodes · 3 edges");
  await click("Dismiss");
  await see("3 nodes · 0 edges");
  await click("Undo");
  await see("4 nodes · 3 edges");
  await page.keyboard.press("Control+z");
  await see("1 node · 0 edges");
  await (await settledGraph(page)).dblclick();
  await see("4 nodes · 3 edges");
  await page.keyboard.press("Delete");
  await see("3 nodes · 0 edges");
  // The type of this edge is declared with an interface, which is no node of its own.
  await runQuery(page, "MATCH (n:Store)-[r]->(o:Order {id: 2}) RETURN n, r, o");
  await see("2 nodes · 1 edge");
  await click("Table");
  await click("Order 2");
}

async function editBesideVector() {
  await runQuery(page, `${BUYER} RETURN n`);
  await see("1 node · 0 edges");
  await click("Table");
  await click("Buyer 1");
  await click("Edit");
  await page.getByRole("dialog").getByText(VECTOR).waitFor();
  await field("CustomerName").fill("Ann");
  await submit("Commit to main");
  const query = `${BUYER} RETURN n.CustomerName, n.taste[63]`;
  assert.match(harness.braid(`query ${graph} --format csv -e`, query), /^Ann,64\.125\s*$/m);
}

async function readPastAndBranch() {
  await go({ at: "loaded" });
  await click("Customer 60");
  await see("60 nodes · 0 edges");
  await click("Table");
  await click("Buyer 1");
  await go({ branch: "draft" });
  await page.getByRole("button", { name: "Placed 180" }).waitFor();
  await see(/A sample of the graph · \d+ nodes · \d\d edges/);
  await visit("History");
  await see("Delete 1 Store node and 90 Placed edges");
  await see("Update 1 Customer node");
  await see(/^Schema: .*Customer/);
}

async function countArrows(expected) {
  await go({ page: "schema" });
  const arrows = page.locator('.type[data-edge="true"] header');
  for (const count of expected) await arrows.getByText(count, { exact: true }).waitFor();
  assert.equal(await arrows.count(), expected.length);
}

async function readDescription() {
  await go({ page: "review", request: "1" });
  await page.locator("ins", { hasText: `${VECTOR} variant 2` }).waitFor();
  assert.doesNotMatch(await shownText(), /\.25/);
  await click("Show all");
  await see("128.25");
  await visit("Read all of it");
  const text = page.locator(".comment .markdown");
  await text.getByRole("heading", { name: "Why" }).waitFor();
  await text.getByRole("cell", { name: "90" }).waitFor();
  assert.equal(await text.locator("strong").first().textContent(), "ready");
  const links = await text.getByRole("link").evaluateAll((all) => all.map(({ href }) => href));
  assert.deepEqual(links, ["https://example.com/list"]);
  assert.match(await text.innerText(), /<img id="injected" src="x"> \[chart: https:/);
  assert.equal(await text.locator("img").count(), 0);
  await picture("description");
}

async function seeWarnings() {
  mutate(`CREATE (:\`${ODD_LABEL.replace("`", "``")}\` {name: 'odd'}), (:Käufer)`);
  await go({ page: "query" });
  await click("Refresh");
  await click(`${ODD_LABEL} 1`);
  await see("1 node · 0 edges");
  await runQuery(page, "MATCH (n:Käufr) RETURN n");
  await see("No results");
  await field("Warnings").getByText("did you mean `Käufer`").waitFor();
  await picture("warning");
  await runQuery(page, "MATCH (n:Store) RETURN n.Nmae");
  await see("1 row");
  await field("Warnings").getByText("Nmae").waitFor();
  await runQuery(page, "MATCH (:Order)-[:Placed]->(:Store) RETURN count(*)");
  await field("Warnings").getByText("reverse the arrow").waitFor();
  await runQuery(page, "MATCH (n:Order {id: '7'}) RETURN n");
  await field("Warnings").getByText("Integer is compared with String").waitFor();
  await click("Sample");
  await see("A sample of the graph");
  assert.equal(await field("Warnings").count(), 0);
}

async function drawLargestArrows() {
  const labels = Array.from({ length: 30 }, (_, index) => `:L${index}`).join("");
  mutate(`CREATE (n${labels})-[:Loops]->(n)`, "--branch", "draft");
  await go({ page: "schema", branch: "draft" });
  await click("Refresh");
  await see("Only 60 arrows");
  await page.locator('.type[data-edge="true"]').getByText("180").waitFor();
  assert.equal(await page.locator('.type[data-edge="true"]').count(), 60);
}

async function seeOnlyVisibleRows() {
  await go({});
  await page.getByRole("button", { name: "Customer 30" }).waitFor();
  await page.getByRole("button", { name: "Placed 180" }).waitFor();
  await see("A sample of the graph");
  await click("Table");
  await see("north");
  assert.doesNotMatch(await shownText(), /south/);
  await go({ page: "schema" });
  await page.locator('.type[data-edge="true"]').getByText("90").nth(1).waitFor();
}

test("a user explores a graph without writing a query", async (context) => {
  try {
    for (graph of ["typed", "schemaless"]) create();
    for (const actor of ["owner", "clerk"])
      [tokens[actor]] = harness
        .braid("identity add-token ids.yaml --actor", actor)
        .match(/braid_\S+/);
    harness.write("policy.yaml", POLICY);
    page = await harness.open(
      await harness.start(
        "serve typed schemaless --listen 127.0.0.1:0 --identities ids.yaml --policy policy.yaml",
      ),
    );
    await signIn("owner");
    for (graph of ["typed", "schemaless"]) {
      await seeFirstScreen();
      await expandDismissAndUndo();
      await readDescription();
      await go({});
      await editBesideVector();
      await readPastAndBranch();
      await countArrows(["180", "90"]);
    }
    await seeWarnings();
    await drawLargestArrows();
    await click("Sign out");
    await signIn("clerk");
    for (graph of ["typed", "schemaless"]) await seeOnlyVisibleRows();
    await checkpoint("explore-restricted");
  } catch (error) {
    context.diagnostic(`The page shows: ${await page?.innerText("body")} ${harness.problems}`);
    throw error;
  } finally {
    await harness.close();
  }
});
