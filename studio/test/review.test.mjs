// SPDX-License-Identifier: Apache-2.0
// Reviews in Chromium. An agent works over MCP, and the command line checks each write.
import assert from "node:assert/strict";
import { test } from "node:test";
import { actions, Harness, settledGraph } from "./harness.mjs";

const MARKUP = `<img id="injected" src="x" onerror="throw 1"></script>`;
const SCHEMA = `
node Product { sku: String @key  name: String  price: I64?  shelf: String? }
node Supplier { code: String @key  name: String }
edge Supplies: Supplier -> Product { days: I32? }`;
// A supplier and a product have the same id.
const ROWS = `
CREATE (n:Supplier {code: 'p1', name: 'North mill'}), (s:Supplier {code: 's2', name: 'South works'}),
  (n)-[:Supplies {days: 3}]->(:Product {sku: 'p1', name: 'Desk lamp', price: 40, shelf: 'A1'}),
  (n)-[:Supplies]->(:Product {sku: 'p2', name: 'Oak chair', price: 90, shelf: 'B4'})
WITH s UNWIND range(100, 111) AS i
CREATE (s)-[:Supplies]->(:Product {sku: 'p' + toString(i), name: 'Bolt ' + toString(i), price: 1})`;
const POLICY = `
version: 1
rules:
  - {id: read, allow: {actors: "*", actions: [read]}}
  - {id: agent, allow: {actors: {actor: agent}, actions: ["*"], branches: [agent/*]}}
  - {id: reviewer, allow: {actors: {actor: reviewer}, actions: ["*", branch_review]}}
  - {id: buyer, allow: {actors: {actor: buyer}, actions: ["*", branch_review]}}
row_rules:
  - {actors: {actor: buyer}, type: Product, where: "row.sku = 'p2'"}
row_rules_exempt: [{actor: agent}, {actor: reviewer}]`;
const LAMP = "MATCH ()-[s:Supplies]->(p:Product {sku: 'p1'})";
const BRANCH = "agent/prices";

const harness = new Harness();
const tokens = {};
let url, page;

const { click, field, see, submit, checkpoint } = actions(harness, () => page);
const button = (name) => page.getByRole("button", { name, exact: true });
const region = (name) => page.getByRole("region", { name, exact: true });
const article = (hasText) => page.getByRole("article").filter({ hasText });
const tab = (name) => field("Views").getByRole("link", { name }).click();
const absent = async (text) => assert.equal(await page.getByText(text).count(), 0);
const mutate = (graph, text) => harness.braid(`mutate ${graph} --lang cypher -e`, text);
const stored = (number) => JSON.parse(harness.braid(`request show shop ${number} --json`));
const firstRow = (graph, query) =>
  harness.braid(`query ${graph} --lang cypher --format csv -e`, query).split(/\r?\n/)[1];

async function agent(name, input) {
  const response = await fetch(new URL("/mcp", url), {
    method: "POST",
    headers: { Authorization: `Bearer ${tokens.agent}`, "Content-Type": "application/json" },
    body: JSON.stringify({
      jsonrpc: "2.0",
      id: 1,
      method: "tools/call",
      params: { name, arguments: input },
    }),
  });
  const reply = await response.json();
  assert.ok(reply.result && !reply.result.isError, JSON.stringify(reply));
  return JSON.parse(reply.result.content[0].text);
}

const agentWrites = (purpose, query) =>
  agent("mutate", { branch: BRANCH, lang: "cypher", query, purpose });

async function signIn(actor) {
  await field("Token").fill(tokens[actor]);
  await click("Sign in");
}

/** Runs `work` after the page has sent its next request to `route`, and before the server gets it. */
function overtake(route, work) {
  return page.route(
    `**/commands/${route}`,
    async (sent) => {
      await work();
      await sent.continue();
    },
    { times: 1 },
  );
}

async function agentOpensRequest() {
  harness.braid("init shop --schema", harness.write("schema.pg", SCHEMA));
  mutate("shop", ROWS);
  harness.braid(
    "branch protect shop main --check",
    "priced=MATCH (p:Product) WHERE p.price <= 0 RETURN p.name AS product, p.price AS price",
  );
  for (const actor of ["agent", "reviewer", "buyer"]) {
    [tokens[actor]] = harness
      .braid("identity add-token ids.yaml --actor", actor)
      .match(/braid_\S+/);
  }
  harness.write("policy.yaml", POLICY);
  url = await harness.start(
    "serve shop --listen 127.0.0.1:0 --identities ids.yaml --policy policy.yaml",
  );
  harness.braid("branch create shop sale");
  await agent("branches_create", { name: BRANCH });
  await agentWrites("Apply the new price list", `${LAMP} SET p.price = -45, s.days = 5`);
  await agentWrites("Remove a closed supplier", "MATCH (s:Supplier {code: 's2'}) DETACH DELETE s");
  await agent("schema_apply", {
    branch: BRANCH,
    schema: SCHEMA.replace("shelf: String?", ""),
    yes: true,
    purpose: MARKUP,
  });
  await agent("request_open", {
    source: BRANCH,
    title: "Update prices and suppliers",
    description: `From the spring price list.\n${MARKUP}`,
  });
}

async function readChangesBeforeChecksFinish() {
  page = await harness.open(`${url}#page=review&graph=shop&request=1`);
  let finishChecks;
  const held = new Promise((resolve) => (finishChecks = resolve));
  await overtake("request/check", () => held);
  await signIn("reviewer");
  await see("Deletes 1 node and 12 edges");
  await see("Drops the property Product.shelf with 2 values");
  assert.deepEqual(
    (await region("Totals").getByRole("cell").allTextContents()).join(" "),
    "Supplies 0 1 −12 Supplier 0 0 −1 Product 0 1 0",
  );
  await see("North mill → Desk lamp");
  await see("10 of 12 edges");
  await see("Checking the merge");
  assert.ok(await button("Merge into main").isDisabled());
  finishChecks();
  await see("Merging is blocked");
  await button("Approve").waitFor();
  for (let presses = 0; (await page.locator(":focus").textContent()) !== "Approve"; presses++) {
    assert.ok(presses < 5, "Approve is too many presses of Tab away");
    await page.keyboard.press("Tab");
  }
  await checkpoint("review-1-request");
  await click("Show more");
  await article("South works → Bolt").nth(11).waitFor();
  await tab("Graph");
  await settledGraph(page);
  await see("Deleted13");
  await checkpoint("review-2-graph");
  await tab("Commits");
  await page.getByRole("button", { name: "Apply the new price list agent" }).click();
  await see("North mill → Desk lamp");
  await page.getByRole("button", { name: MARKUP }).click();
  await article("Product.shelf").waitFor();
  await checkpoint("review-3-commits");
  await tab("Checks");
  await region("priced").getByRole("row", { name: "Desk lamp -45" }).waitFor();
  await checkpoint("review-4-check");
}

async function commentAndReject() {
  await region("Totals").getByRole("row", { name: "Product" }).getByRole("link").click();
  await see("1 node updated");
  await page.getByText("12 edges deleted").waitFor({ state: "detached" });
  await click("Comment on this row");
  await field("Comment on the row").fill("The sign of this price is wrong.");
  await click("Comment");
  await field("Comment on the row").waitFor({ state: "detached" });
  await article("The sign of this price").waitFor();
  await click("Reject");
  await field("Reason").fill(MARKUP);
  await submit("Submit rejection");
  await see("A reviewer has rejected this commit");
  await checkpoint("review-5-comment");
  await click("Withdraw");
  await submit("Submit withdrawal");
  assert.deepEqual(stored(1).reviews, []);
  await click("Share");
  assert.equal(
    await field("Link").inputValue(),
    new URL("/#page=review&graph=shop&request=1&type=node.Product&op=update", url).href,
  );
  await page.keyboard.press("Escape");
}

async function agentFixesCheck() {
  const { checks } = await agent("request_check", { request: 1 });
  assert.deepEqual(checks[0].rows, [{ product: "Desk lamp", price: -45 }]);
  const { comments } = await agent("request_show", { request: 1 });
  assert.deepEqual(comments[0].row, { type: "Product", id: "p1" });
  await overtake("request/approve", () =>
    agentWrites("Correct the price", `${LAMP} SET p.price = 44`),
  );
  await click("Approve");
  await click("Submit approval");
  await see("The source has new commits");
  await submit("Close");
  assert.equal(stored(1).approvals, 0);
  assert.equal(await article("Desk lamp").locator("ins").textContent(), "-45");
  assert.ok(await button("Approve").isDisabled());
  await checkpoint("review-6-moved");
  await click("Show the latest changes");
  await see("Waiting for approval");
  await region("Checks").getByText("Passed").waitFor();
}

async function approve() {
  await click("Approve");
  await submit("Submit approval");
  await see("Ready to merge");
  await absent("The effect on the target differs");
}

async function approveAndMerge() {
  await approve();
  await overtake("request/merge", () => agentWrites("Round the price", `${LAMP} SET p.price = 45`));
  await click("Merge into main");
  await submit("Confirm merge");
  await see("Lapsed approval");
  await absent("Ready to merge");
  assert.equal(firstRow("shop", `${LAMP} RETURN p.price`), "40");
  await click("Show the latest changes");
  await tab("Conversation");
  await see("Product Desk lamp");
  await field("Comment on the request").fill("This matches the price list now.");
  await page.keyboard.press("Control+Enter");
  await page.locator(".comment", { hasText: "This matches" }).waitFor();
  await approve();
  await checkpoint("review-7-conversation");
  await page.locator(".comment", { hasText: "rejected" }).getByLabel("Delete comment").click();
  await submit("Delete");
  await see("This comment was deleted");
  await click("Merge into main");
  await field("Delete the source branch").check();
  await checkpoint("review-8-confirm");
  await submit("Confirm merge");
  await see("Merged into main");
  await absent("Show the latest changes");
  await checkpoint("review-9-merged");
  assert.equal(firstRow("shop", `${LAMP} RETURN p.price`), "45");
  assert.equal(stored(1).ended_by, "reviewer");
  assert.doesNotMatch(harness.braid("branch list shop"), /agent\//);
}

async function resolveConflictsOfRequest() {
  mutate("shop --branch sale", "MATCH (s:Supplier {code: 's2'}) SET s.name = 'South plant'");
  mutate(
    "shop --branch sale",
    `${LAMP} MATCH (c:Product {sku: 'p2'}) SET p.price = 9007199254740993, s.days = 1, c.price = 70`,
  );
  await page.getByRole("link", { name: "Review", exact: true }).click();
  await click("Compare branches");
  await see("3 conflicts to resolve");
  await see("main is protected");
  await absent("Merge without a request");
  await field("Title").fill(`Sale ${MARKUP}`);
  await checkpoint("review-comparison");
  await click("Open request");
  await see("Merging is blocked");
  await tab("Conflicts");
  await see("North mill → Desk lamp · days");
  await article("Desk lamp p1 · price").getByText("Use sale").click();
  await see("2 unresolved conflicts");
  await see("main deleted the row, and sale updated it");
  await checkpoint("review-conflicts");
  await click("Use main for all");
  await submit("Confirm merge");
  await click("Show the latest changes");
  await see("Waiting for approval");
  assert.ok(await button("Approve").isDisabled());
  assert.equal(
    firstRow("shop --branch sale", `${LAMP} RETURN p.price, s.days`),
    "9007199254740993,5",
  );
  assert.equal(firstRow("shop", `${LAMP} RETURN p.price`), "45");
}

async function reviewWithFewerRights() {
  await click("Sign out");
  await signIn("agent");
  await see("2 changed rows");
  await see("You may not merge into main");
  await absent(/^(Approve|Close request)$/);
  await click("Sign out");
  await signIn("buyer");
  await see("Row rules apply to you");
  await see("1 changed row");
  await see("Oak chair");
  await absent(/Desk lamp|^Approve$|Merge into main/);
  await checkpoint("review-row-rules");
  await click("Close request");
  await submit("Close without merging");
  assert.equal(stored(2).state, "closed");
  await page.getByRole("link", { name: "Review", exact: true }).click();
  await see("No open requests");
  await field("Filters").getByRole("link", { name: "All", exact: true }).click();
  await see(`Sale ${MARKUP}`);
  await checkpoint("review-list");
}

async function mergeSchemalessWithoutRequest() {
  harness.braid("init notes --schemaless");
  mutate("notes", "CREATE (:Note {title: 'Plan', state: 'new'})");
  harness.braid("branch create notes draft");
  mutate("notes", "MATCH (n:Note) SET n.state = 'late'");
  mutate(
    "notes --branch draft",
    `MATCH (n:Note) SET n.state = 'done'
     CREATE (:Note:Pinned {title: 'Pinned note'}), (:Note {title: 'Plain note'}), (n)-[:CITES]->({title: 'Bare'})`,
  );
  const link = await harness.start("studio notes --no-open");
  await page.goto(new URL("/#page=review&source=draft", link).href);
  await see("Sign in to Braid Studio");
  await page.goto(link);
  for (const text of ["Pinned note", "Plain note", "title Bare", "Plan → Bare", "done"])
    await see(text);
  assert.equal(await page.getByRole("article").count(), 5);
  await tab("Conflicts");
  await click("Use main");
  await field("Effect on the target").getByText("1 CITES edge inserted").waitFor();
  assert.doesNotMatch(await field("Effect on the target").innerText(), /updated/);
  await checkpoint("review-effect");
  await article(/Plan \S+ · state/)
    .getByText("Enter another value")
    .click();
  await field("Value as JSON").fill('"either"');
  await submit("Use this value");
  await see("Entered value");
  await absent("The effect on the target differs");
  await click("Merge without a request");
  await overtake("branch/merge", () => mutate("notes --branch draft", "CREATE (:Unseen)"));
  await submit("Confirm merge");
  await click("Show the latest changes");
  assert.equal(firstRow("notes", "MATCH (n) RETURN count(n)"), "1");
  await click("Merge without a request");
  await submit("Confirm merge");
  await see("Merged draft into main");
  assert.equal(firstRow("notes", "MATCH (n) RETURN count(n), max(n.state)"), "5,either");
  assert.deepEqual(harness.problems, []);
}

async function joinAndDiscard() {
  harness.braid("init team --schemaless");
  mutate("team", "CREATE CONSTRAINT FOR (p:Person) REQUIRE p.name IS UNIQUE");
  mutate("team", "CREATE CONSTRAINT FOR (n:Note) REQUIRE n.reads MERGES BY SUM");
  mutate("team", "CREATE (:Note {title: 'Plan', state: 'new', reads: 1})");
  harness.braid("branch create team draft");
  const finding = `MATCH (n:Note) SET n.reads = n.reads + 1
    CREATE (:Person {name: 'Ann'})-[:AT]->(:Firm {name: '${MARKUP}'})`;
  mutate("team", finding);
  mutate("team --branch draft", `${finding} REMOVE n.state`);
  harness.braid("request open team draft --title Findings --as agent");
  await page.goto(await harness.start("studio team --no-open"));
  await page.getByRole("link", { name: "Review", exact: true }).click();
  await see("1 conflict");
  await page.getByRole("link", { name: /Findings.*4 changed rows/ }).click();
  await see("Clears 1 value of Note.state");
  await see("The rule sum combines 1 value of Note.reads");
  await page.getByText("Updates by property").click();
  await tab("Conflicts");
  await see('Deletes (:Person {name: "Ann"}) with 1 edge');
  await checkpoint("review-duplicates");
  await click("Join them");
  for (const name of [/^\(:Firm/, /:AT/]) {
    await click("Show the latest changes");
    await page.getByRole("checkbox", { name }).check();
    await click("Join the selected rows");
  }
  await click("Show the latest changes");
  await tab("Changes");
  await article("Plan").getByRole("button", { name: "Discard this change" }).click();
  await field("Only state").check();
  await checkpoint("review-discard");
  await submit("Discard");
  await click("Merge into main");
  await submit("Confirm merge");
  assert.equal(
    firstRow("team", "MATCH (n:Note) RETURN n.state, COUNT { () }, COUNT { ()-->() }"),
    "new,3,1",
  );
  assert.deepEqual(harness.problems, []);
}

test("an agent proposes and fixes a change, and a person reviews and merges it", async (context) => {
  try {
    await agentOpensRequest();
    await readChangesBeforeChecksFinish();
    await commentAndReject();
    await agentFixesCheck();
    await approveAndMerge();
    await resolveConflictsOfRequest();
    await reviewWithFewerRights();
    await mergeSchemalessWithoutRequest();
    await joinAndDiscard();
  } catch (error) {
    context.diagnostic(`The page shows: ${await page?.innerText("body")} ${harness.problems}`);
    throw error;
  } finally {
    await harness.close();
  }
});
