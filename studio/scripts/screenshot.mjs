// SPDX-License-Identifier: Apache-2.0
// screenshot.mjs [studio] [review]: makes these pictures in docs/images, by default both.
import { execFileSync } from "node:child_process";
import { actions, Harness, ROOT, runQuery, settledGraph } from "../test/harness.mjs";

const QUERY = `MATCH (p:Package)-[d:Depends]->(q)
WHERE p.name IN ['git', 'cmake', 'curl', 'ccache', 'perl', 'libcurl4']
RETURN p, d, q`;

const SCHEMA = `
node Service { name: String @key  team: String?  replicas: I32?  host: String? }
edge Calls: Service -> Service`;
const SERVICES = "billing-v1 checkout subscriptions refunds ledger fraud tax mailer reports".split(
  " ",
);
const CHECKS = [
  "Every service has a team=MATCH (s:Service) WHERE s.team IS NULL RETURN s.name",
  "No circular calls=MATCH (s:Service)-[:Calls*1..4]->(s) RETURN s.name",
];
const DESCRIPTION =
  "Traces show no calls to billing-v1 for 30 days. Its callers now use payments and invoices. The host property is unused.";

/** The Debian packages of this machine, from examples/packages.py. */
async function studio(harness) {
  execFileSync("python3", [`${ROOT}/examples/packages.py`, harness.folder]);
  harness.braid("init packages --schema schema.pg");
  harness.braid("load packages --data data.jsonl");
  const page = await harness.open(await harness.start("studio packages --no-open --as demo"), {
    colorScheme: "dark",
    viewport: { width: 1360, height: 820 },
  });
  await runQuery(page, QUERY);
  for (const name of ["Table", "git", "Graph", "Display"])
    await page.getByRole("button", { name, exact: true }).first().click();
  await page.getByLabel("Connect result nodes").uncheck();
  await page.getByLabel("Colour by").selectOption("section");
  await page.getByRole("button", { name: "Display" }).click();
  return page;
}

/** A sample catalogue of services, and a request to change it. */
function proposeChange(harness) {
  let branch = "main";
  const write = (purpose, query, list = []) =>
    harness.braid(
      `mutate services --branch ${branch} --as agent --lang cypher -e`,
      query,
      "--purpose",
      purpose,
      "--params",
      JSON.stringify({ list }),
    );
  const connect = (service, callers, callees) =>
    write(
      `Record the calls of ${service}`,
      `UNWIND $list AS pair MATCH (a:Service {name: pair[0]}), (b:Service {name: pair[1]})
       CREATE (a)-[:Calls]->(b)`,
      [...callers.map((name) => [name, service]), ...callees.map((name) => [service, name])],
    );
  const add = (names) =>
    write(
      "Add services",
      "UNWIND $list AS name CREATE (:Service {name: name, team: 'commerce', host: name})",
      names,
    );
  harness.braid("init services --schema", harness.write("schema.pg", SCHEMA));
  add(SERVICES);
  connect("billing-v1", ["checkout", "subscriptions"], ["ledger"]);
  harness.braid("branch protect services main", ...CHECKS.flatMap((check) => ["--check", check]));
  branch = "agent/split-billing";
  harness.braid("branch create services", branch);
  add(["payments", "invoices"]);
  connect("payments", ["checkout", "refunds"], ["ledger", "fraud"]);
  connect("invoices", ["subscriptions", "reports"], ["tax", "mailer"]);
  const match = "MATCH (s:Service) WHERE s.name IN $list";
  write("Record the replicas", `${match} SET s.replicas = 6`, ["checkout", "ledger"]);
  write("Retire billing-v1", `${match} DETACH DELETE s`, ["billing-v1"]);
  harness.write("schema.pg", SCHEMA.replace("host: String?", ""));
  harness.braid(`schema apply services --branch ${branch} --schema schema.pg --yes --as agent`);
  harness.braid(
    `request open services ${branch} --as agent --title`,
    "Split billing into payments and invoices",
    "--description",
    DESCRIPTION,
  );
  harness.braid("request comment services 1 --as reviewer", "Does anything still read host?");
  harness.braid("request comment services 1 --as agent", "No stored query uses it.");
}

async function review(harness) {
  proposeChange(harness);
  const page = await harness.open(await harness.start("studio services --no-open --as reviewer"), {
    viewport: { width: 1360, height: 940 },
  });
  const { click, see, submit, visit } = actions(harness, () => page);
  for (const name of ["Review", "Split billing", "Graph"]) await visit(name);
  await click("Approve");
  await submit("Submit approval");
  await see("Ready to merge");
  return page;
}

const SCENES = { studio, review };
for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(SCENES)) {
  if (!Object.hasOwn(SCENES, name)) throw new Error("usage: screenshot.mjs [studio] [review]");
  const harness = new Harness();
  try {
    const page = await SCENES[name](harness);
    await page.mouse.move(0, 0);
    await settledGraph(page);
    await page.screenshot({ path: `${ROOT}/docs/images/${name}.png` });
  } finally {
    await harness.close();
  }
}
