// SPDX-License-Identifier: Apache-2.0
// Each page says what the server says: of the past, of a plan, and after a lost reply.
import assert from "node:assert/strict";
import fs from "node:fs";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { actions, Harness, runQuery, runSteps } from "./harness.mjs";

const harness = new Harness();
let page, graph;

const { click, field, visit, see, submit, checkpoint } = actions(harness, () => page);
const button = (name) => page.getByRole("button", { name, exact: true });
const dialog = () => page.getByRole("dialog");
const braid = (command, ...rest) => harness.braid(command.replace("GRAPH", graph), ...rest);
const mutate = (text, ...rest) => braid("mutate GRAPH -e", text, ...rest);
const rows = (command, ...rest) => JSON.parse(braid(command, ...rest, "--format", "json")).rows;
const exported = () => braid("export GRAPH");

/** Makes a new graph, lets `prepare` fill it, and opens its studio. */
async function start(name, prepare, schema) {
  graph = name;
  if (schema) braid("init GRAPH --schema", harness.write("schema.pg", schema));
  else braid("init GRAPH --schemaless");
  await prepare();
  const url = await harness.start(`studio ${graph} --no-open --as editor`);
  await page?.goto(url);
  page ??= await harness.open(url);
  await visit("Query");
}

async function edit(query, name) {
  await runQuery(page, query);
  await see(/ ms$/);
  await click("Table");
  await click(name);
  await click("Edit");
}

async function revertListsThePlan() {
  await start("found", () => {
    mutate("CREATE CONSTRAINT FOR (f:Firm) REQUIRE f.name IS KEY");
    for (const actor of ["ann", "bob"]) braid(`branch create GRAPH ${actor}`);
    for (const [actor, own] of [
      ["ann", "Birch"],
      ["bob", "Cedar"],
    ]) {
      mutate(
        `MERGE (:Firm {name: 'Alder'}) MERGE (:Firm {name: '${own}'})`,
        "--branch",
        actor,
        "--as",
        actor,
      );
      braid(`branch merge GRAPH ${actor} --purpose`, `Findings of ${actor}`);
    }
  });
  await runQuery(page, "MATCH (f:Firm {name: 'Alder'}) RETURN f");
  await see(/ ms$/);
  await click("Table");
  await click("Alder");
  await see("Found by ann, bob");
  await checkpoint("finders");
  await visit("History");
  await page.locator(".commit", { hasText: "Findings of ann" }).click();
  await page.getByRole("heading", { name: "Findings of ann" }).waitFor();
  await click("Revert");
  await dialog().getByRole("article").getByText("Birch").first().waitFor();
  assert.doesNotMatch(await dialog().innerText(), /Alder/);
  await checkpoint("revert-plan");
  await submit("Close");
}

async function secondRevertFindsTheRequest() {
  braid("branch protect GRAPH main");
  for (let round = 0; round < 2; round++) {
    await visit("History");
    await click("Refresh");
    await page.locator(".commit", { hasText: /^Findings of bob/ }).click();
    await page.getByRole("heading", { name: "Findings of bob" }).waitFor();
    await click("Revert");
    await click("Open a request");
    await page.getByRole("heading", { name: 'Revert "Findings of bob" #1' }).waitFor();
  }
  assert.equal(rows("request list GRAPH --state all").length, 1);
}

async function pastReachesEveryPage() {
  await start("past", () => {
    mutate("CREATE (:Tree {name: 'old oak'})", "--purpose", "Plant the oak");
    mutate("CREATE (:Tree {name: 'young oak'}), (:Bush {name: 'rose'})");
  });
  await click("As of");
  await page.locator(".menu").getByRole("button", { name: "Plant the oak" }).click();
  await visit("Schema");
  await page.locator(".type", { hasText: /^Tree1name/ }).waitFor();
  assert.equal(await page.locator(".type").count(), 1);
  await visit("Search");
  await field("Search for").fill("oak");
  await click("Search");
  await click("old oak");
  await page.getByRole("definition").getByText("old oak").waitFor();
  assert.equal(await button("young oak").count(), 0);
  assert.ok(await button("Edit").isDisabled());
  await checkpoint("past-search");
  await click("New branch");
  await dialog().getByText("Plant the oak").waitFor();
  await field("Branch name").fill("then");
  await submit("Create branch");
  assert.deepEqual(rows("query GRAPH --branch then -e", "MATCH (n) RETURN n.name AS n"), [
    { n: "old oak" },
  ]);
}

async function looseNodesAppearAndBackKeepsTheSearch() {
  await start("loose", () =>
    mutate(
      "CREATE (:Town {name: 'Porto'})-[:NEAR]->(:Town {name: 'Braga'}), (:Town {name: 'Faro'}), (:Note {title: 'Alone'})",
    ),
  );
  await see("A sample of the graph · 4 nodes · 1 edge");
  await visit("Search");
  await field("Search for").fill("porto");
  await click("Search");
  await click("Porto");
  await click("Expand");
  await see("2 nodes · 1 edge");
  await page.goBack();
  await page.getByRole("cell", { name: "Porto" }).first().waitFor();
  await visit("History");
  await page.goBack();
  await button("Porto").waitFor();
  assert.equal(await field("Search for").inputValue(), "porto");
}

async function previewWarnsOfAMisspeltType() {
  await visit("Query");
  await runQuery(page, "MATCH (n) WHERE NOT (n)-[:NAER]-() DETACH DELETE n");
  await see(/no edge has the type `NAER`/i);
  await checkpoint("misspelt");
}

async function lostReplyCommitsOnce() {
  const before = rows("log GRAPH").length;
  await edit("MATCH (n:Town {name: 'Faro'}) RETURN n", "Faro");
  await field("name").fill("Tavira");
  await page.route("**/commit", (route) => route.fetch().then(() => route.abort()));
  await submit("Commit to main");
  await see("The query no longer returns any row");
  // The lookup is lost too, so only a retry can tell.
  await click("Edit");
  await field("name").fill("Olhão");
  await page.route("**/commit", async (route) => {
    await route.fetch();
    await page.route("**/transactions", (later) => later.abort());
    await route.abort();
  });
  await click("Commit to main");
  await see("may have been committed");
  await page.unrouteAll({ behavior: "wait" });
  await submit("Commit to main");
  assert.equal(rows("log GRAPH").length, before + 2);
}

async function tableAndFileShowTheEdit() {
  await edit("MATCH (n:Town)-[:NEAR]->() RETURN n, toUpper(n.name) AS loud", "Porto");
  await field("name").fill("Oporto");
  await submit("Commit to main");
  await page.getByRole("cell", { name: "OPORTO", exact: true }).waitFor();
  await click("Download");
  const [file] = await Promise.all([
    page.waitForEvent("download"),
    page.locator(".menu").getByRole("button", { name: "CSV" }).click(),
  ]);
  assert.equal(
    fs.readFileSync(await file.path(), "utf8"),
    '\uFEFF"n","loud","n.name"\r\n"Oporto","OPORTO","Oporto"\r\n',
  );
  assert.deepEqual(await page.locator("main:visible :is(th, td)").allTextContents(), [
    "n",
    "loud",
    "n.name",
    "Oporto",
    "OPORTO",
    "Oporto",
  ]);
}

async function formKeepsTypes() {
  for (const schema of ["node Spot { name: String @key  extra: Json? }", undefined]) {
    await start(
      schema ? "typed" : "open",
      () => mutate("CREATE (:Spot {name: 'Pier', extra: [1.0, 2]})"),
      schema,
    );
    await edit("MATCH (n:Spot) RETURN n", "Pier");
    assert.equal(await field("extra").inputValue(), "[1.0,2]");
    await field("extra").fill("[1.0,3]");
    await submit("Commit to main");
    assert.match(exported(), /\[1\.0, ?3\]/);
  }
  // Only a schemaless graph stores points.
  mutate("MATCH (n:Spot) SET n.at = point({x: 1, y: 2})");
  await click("Edit");
  await field("at").fill((await field("at").inputValue()).replace("(1 2)", "(5 6)"));
  await checkpoint("form");
  await submit("Commit to main");
  assert.deepEqual(rows("query GRAPH -e", "MATCH (n:Spot) RETURN n.at.x AS x"), [{ x: 5 }]);
}

async function workShowsExpiryAndDependants() {
  await start("queue", async () => {
    for (const more of [
      "first",
      "second --depends-on first",
      "third --depends-on second",
      "free --depends-on first --run-anyway",
    ])
      braid(`work submit GRAPH --queue q --payload p --id ${more}`);
    braid("work claim GRAPH --queue q --lease 1ms --max-tenant-in-flight 1");
    await setTimeout(20);
  });
  await visit("Work queues");
  const first = page.getByRole("row", { name: "first Expired" });
  await first.getByRole("button", { name: "Cancel" }).click();
  await see("This also cancels 2 dependent items.");
  assert.deepEqual(await dialog().locator("td:first-child").allTextContents(), ["second", "third"]);
  await checkpoint("dependants");
  await submit("Close");
}

async function sourcesShowKeysAndDoubts() {
  await start("wood", () => {
    braid(
      "load GRAPH --data",
      harness.write("trees.csv", "id,name\n1,Alder\n2,Birch\n3,Cedar\n4,Damson\n"),
      "--as",
      "loader",
    );
    braid("branch protect GRAPH main");
    harness.write("trees.csv", "id,name\n1,Alder\n");
    braid("refresh GRAPH --as loader");
  });
  await visit("Sources");
  await page.getByRole("row", { name: /trees.* Tree id 4 .*loader/ }).waitFor();
  await checkpoint("sources");
  await visit("A refresh by loader waits in request #1");
  await field("Doubts").getByText("3 of 4 rows would be deleted").waitFor();
  await checkpoint("doubts");
}

async function historyIsSearchedAndKeepsItsTitles() {
  await start("lanes", () => {
    braid(
      "load GRAPH --data",
      harness.write("trees.csv", "id,name\n1,Alder\n2,Birch\n"),
      "--purpose",
      "First load",
    );
    for (let number = 0; number < 30; number++) {
      braid(`branch create GRAPH agent-${number}`);
      mutate(
        "CREATE (:Note)",
        "--branch",
        `agent-${number}`,
        "--as",
        `agent${number}`,
        "--purpose",
        `Note ${number}`,
      );
    }
    for (let number = 0; number < 30; number++) braid(`branch merge GRAPH agent-${number}`);
    mutate("MATCH (t:Tree {id: 2}) SET t.name = 'Silver birch'", "--purpose", "Be exact");
  });
  await visit("History");
  await see("Be exact");
  for (const title of await page.locator(".commit > .grow").all())
    assert.ok((await title.boundingBox()).width > 200);
  await checkpoint("lanes");
  for (const [kind, text, wanted] of [
    ["actor", "AGENT17", ["Note 17"]],
    ["purpose", "exact", ["Be exact"]],
    ["source", "trees", ["First load"]],
    ["node", "Tree 2", ["Be exact", "First load"]],
  ]) {
    await field("Search by").selectOption(kind);
    await field("Search the history").fill(text);
    await click("Search");
    await page.waitForFunction(
      (titles) =>
        [...globalThis.document.querySelectorAll(".commit strong")]
          .map((one) => one.textContent)
          .join() === titles,
      wanted.join(),
    );
  }
  await checkpoint("history-search");
}

test("no page shows what the server does not say", (context) =>
  runSteps(context, harness, () => page, {
    "a revert lists the rows of its plan, and a row names its finders": revertListsThePlan,
    "a second revert of a commit leads to the first one's request": secondRevertFindsTheRequest,
    "the schema, the search and a new branch follow the chosen commit": pastReachesEveryPage,
    "the sample has nodes without edges, and Back returns to the search":
      looseNodesAppearAndBackKeepsTheSearch,
    "a preview warns of a misspelt edge type": previewWarnsOfAMisspeltType,
    "an edit whose reply is lost commits once": lostReplyCommitsOnce,
    "the table and its CSV file have the edited value": tableAndFileShowTheEdit,
    "the form keeps 1.0 and edits a point": formKeepsTypes,
    "a lease shows its expiry, and a cancellation its dependants": workShowsExpiryAndDependants,
    "a source shows its key, and its request its doubts": sourcesShowKeysAndDoubts,
    "the history keeps its titles beside 30 lanes, and can be searched":
      historyIsSearchedAndKeepsItsTitles,
  }));
