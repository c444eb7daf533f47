// SPDX-License-Identifier: Apache-2.0
// A reviewer works through 30 mixed requests in Chromium.
import assert from "node:assert/strict";
import { test } from "node:test";
import { actions, Harness, runSteps } from "./harness.mjs";

const POLICY = `
version: 1
rules:
  - {id: read, allow: {actors: "*", actions: [read]}}
  - {id: reviewer, allow: {actors: {actor: reviewer}, actions: ["*", branch_review]}}`;
const firm = (number) => `MATCH (f:Firm {name: 'Firm ${number}'})`;
/** The first statement runs on the request's branch, and the second on main. */
const CONFLICTS = {
  text: [
    `${firm(20)} SET f.summary = 'It is old. It is in Faro.'`,
    `${firm(20)} SET f.summary = 'It is old. It is in Braga.'`,
  ],
  edge: [`${firm(21)}-[r:OWNS]->() SET r.share = 60`, `${firm(21)}-[r:OWNS]->() DELETE r`],
  stale: [
    `${firm(22)} WHERE NOT (f)-[:RUN_BY]->() CREATE (f)-[:RUN_BY]->(:Person {name: 'Ann'})`,
    `${firm(22)} WHERE NOT (f)-[:RUN_BY]->() CREATE (f)-[:RUN_BY]->(:Person {name: 'Bob'})`,
  ],
  value: [
    `${firm(23)} SET f.staff = 7, f.city = 'Faro'`,
    `${firm(23)} SET f.staff = 8, f.city = 'Braga'`,
  ],
};

const harness = new Harness();
const tokens = {};
const numbers = {};
let page;

const { click, field, see, submit, checkpoint } = actions(harness, () => page);
const mutate = (text, branch = "main") =>
  harness.braid(`mutate firms --as agent --branch ${branch} -e`, text);
const stored = (name) => JSON.parse(harness.braid(`request show firms ${numbers[name]} --json`));
const filter = (name) => field("Filters").getByRole("link", { name, exact: true });
const tab = (name) => field("Views").getByRole("link", { name }).click();
const article = (hasText) => page.getByRole("article").filter({ hasText });
const title = (name) => page.getByRole("heading", { name: `${name} #${numbers[name]}` });

async function open(name) {
  await page.evaluate(
    (hash) => (globalThis.location.hash = hash),
    `page=review&request=${numbers[name]}`,
  );
  await title(name).waitFor();
}

async function prepare() {
  harness.braid("init firms --schemaless");
  mutate("CREATE CONSTRAINT FOR (f:Firm) REQUIRE f.summary MERGES BY EDITS");
  mutate(`UNWIND range(0, 59) AS n CREATE (:Firm {name: 'Firm ' + toString(n), n: n, staff: 1,
    summary: 'It is old. It is in Porto.'})-[:OWNS {share: 50}]->(:Plant {name: 'Plant ' + toString(n)})`);
  const work = {};
  for (let number = 0; number < 12; number++) {
    work[`add-${number}`] = [`CREATE (:Note {title: 'Note ${number}'})`];
    work[`fix-${number}`] = [`${firm(number)} SET f.staff = 2`];
  }
  work.negative = [`${firm(19)} SET f.staff = -1`];
  work.large = ["MATCH (f:Firm) WHERE f.n >= 30 SET f.staff = 3 CREATE (:Note {title: f.name})"];
  Object.assign(work, CONFLICTS);
  for (const [name, [own]] of Object.entries(work)) {
    harness.braid(`branch create firms ${name}`);
    mutate(own, name);
  }
  for (const [, other] of Object.values(CONFLICTS)) mutate(other);
  harness.braid(
    "branch protect firms main --merge-if additions --check",
    "staffed=MATCH (f:Firm) WHERE f.staff < 0 RETURN f",
  );
  for (const name of Object.keys(work))
    numbers[name] = JSON.parse(
      harness.braid(`request open firms ${name} --as agent --title ${name} --json`),
    ).request;
  for (const actor of ["reviewer", "reader"])
    [tokens[actor]] = harness
      .braid("identity add-token ids.yaml --actor", actor)
      .match(/braid_\S+/);
  harness.write("policy.yaml", POLICY);
  const url = await harness.start(
    "serve firms --listen 127.0.0.1:0 --identities ids.yaml --policy policy.yaml",
  );
  page = await harness.open(`${url}#page=review`);
  await field("Token").fill(tokens.reviewer);
  await click("Sign in");
}

async function inboxCountsAndSearches() {
  await prepare();
  for (const name of [
    "Open 18",
    "Needs me 13",
    "Ready 0",
    "Conflicts 4",
    "Merged automatically 12",
  ])
    await filter(name).waitFor();
  await checkpoint("inbox");
  await page.keyboard.press("/");
  await page.keyboard.type("FIX-1");
  await filter("Open 3").waitFor();
  await field("Search requests").fill("");
  await filter("Merged automatically 12").click();
  await page.getByRole("link", { name: "add-3" }).click();
  await see("The condition additions allowed the queue to merge it.");
  await page.keyboard.press("u");
}

async function approve() {
  await click("Approve");
  await submit("Submit approval");
}

async function keysLeadThroughTheList() {
  await filter("Needs me 13").click();
  await page.getByRole("link", { name: "fix-11" }).waitFor();
  for (const key of ["j", "j", "j", "k", "Enter"]) await page.keyboard.press(key);
  for (let number = 11; number >= 0; number--) {
    await title(`fix-${number}`).waitFor();
    await see("The merge queue has left it to a person: it passes no condition.");
    if (number === 11) await checkpoint("inbox-request");
    await approve();
    await see("Merged into main");
    await page.keyboard.press(number === 6 ? "u" : "j");
    if (number !== 6) continue;
    await filter("Needs me 7").waitFor();
    await page.locator(":focus", { hasText: "fix-5" }).press("Enter");
  }
}

async function blockedRequestIsNotGreen() {
  await open("negative");
  await approve();
  await page.keyboard.press("u");
  await filter("Open 6").click();
  const link = page.getByRole("link", { name: "negative" });
  await link.getByText("Checks failed").waitFor();
  assert.equal(await link.locator("[data-state=succeeded]").count(), 0);
  await link.click();
  await click("Close request");
  await submit("Close without merging");
}

async function draftSurvivesAndCommentIsFound() {
  await open("large");
  const group = page.locator(".group", { hasText: "30 nodes updated" });
  await group.getByRole("button", { name: "Show more" }).click();
  const row = group.getByRole("article").nth(25);
  const name = await row.locator("strong bdi").first().textContent();
  await row.getByLabel("Comment on this row").click();
  await field("Comment on the row").fill("Is this number right?");
  mutate("MATCH (f:Firm {n: 29}) SET f.staff = 3", "large");
  await click("Refresh");
  await click("Show the latest changes");
  await see("31 nodes updated");
  assert.equal(await field("Comment on the row").inputValue(), "Is this number right?");
  await click("Comment");
  await field("Comment on the row").waitFor({ state: "detached" });
  await page.reload();
  await field("Comments on rows").getByRole("link", { name }).click();
  await page.locator("[aria-current=true].change", { hasText: "Is this number right?" }).waitFor();
  await checkpoint("row-comment");
}

async function discardNamesTheRowAndKeepsThePlace() {
  const row = page.locator("[aria-current=true].change");
  const name = await row.locator("strong bdi").first().textContent();
  const above = page.locator(".group", { hasText: "nodes updated" }).getByRole("article").nth(23);
  const top = (await above.boundingBox()).y;
  await row.getByLabel("Discard this change").click();
  await page.getByRole("dialog").getByText(name).waitFor();
  await see("You will be one of its writers, so another reviewer must approve it.");
  await checkpoint("discard");
  await submit("Discard");
  await see("30 nodes updated");
  await row.waitFor({ state: "detached" });
  assert.ok(Math.abs((await above.boundingBox()).y - top) < 100);
  assert.equal(await page.getByText("Show the latest changes").count(), 0);
}

async function resolve(name, choice) {
  await checkpoint(`conflict-${name}`);
  await click(choice);
  await click(`Merge main into ${name}`);
  await submit("Confirm merge");
  await click("Show the latest changes");
  await see("Waiting for approval");
}

async function conflictsCanBeDecided() {
  await open("text");
  await tab("Conflicts");
  await see("It is in Braga.");
  assert.doesNotMatch(await field("Conflicts").innerText(), /It is old/);
  await resolve("text", "Use text");
  await open("edge");
  await tab("Conflicts");
  await article("Firm 21 → Plant 21").getByText("No such row").waitFor();
  assert.doesNotMatch(await field("Conflicts").innerText(), /"@|\w{26}/);
  await resolve("edge", "Use edge");
  await open("stale");
  await tab("Conflicts");
  for (const text of [
    /Takes back: .*Ann/,
    /Takes back: .*Bob/,
    /^stale relied on .* which main added/,
  ])
    await see(text);
  await resolve("stale", "Keep both");
}

async function closingEndsThePendingMerge() {
  await open("value");
  await tab("Conflicts");
  await article("staff").getByRole("button", { name: "Use main" }).click();
  await see("A merge of main is pending on value");
  await click("Close request");
  await submit("Close without merging");
  assert.equal(stored("value").state, "closed");
  assert.throws(() => harness.braid("branch conflicts firms --into value"), /not_found/);
}

async function readerCannotRevert() {
  await click("Sign out");
  await field("Token").fill(tokens.reader);
  await click("Sign in");
  await see("Read-only");
  await page.getByRole("link", { name: "Review", exact: true }).click();
  await filter("Needs me 0").waitFor();
  await page.getByRole("link", { name: "History" }).click();
  await page
    .locator("button:disabled[title='You may not revert commits of this branch']")
    .waitFor();
}

test("a reviewer works through a mixed queue", (context) =>
  runSteps(context, harness, () => page, {
    "the inbox counts, filters and searches": inboxCountsAndSearches,
    "keys lead to the next request, and the list keeps its place": keysLeadThroughTheList,
    "an approved request with a failed check is not green": blockedRequestIsNotGreen,
    "a draft survives new commits, and a link leads to the row of a comment":
      draftSurvivesAndCommentIsFound,
    "a discard names its row and its effect, and keeps the place":
      discardNamesTheRowAndKeepsThePlace,
    "each kind of conflict shows its rows and what a choice takes back": conflictsCanBeDecided,
    "closing a request ends its pending merge": closingEndsThePendingMerge,
    "a reader has no request to decide, and cannot revert": readerCannotRevert,
  }));
