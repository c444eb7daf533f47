// SPDX-License-Identifier: Apache-2.0
// node bench/review_page.mjs: times the studio's page of a request that changes a million rows.
// Each time is in milliseconds since the click on the request.
import { Harness } from "../studio/test/harness.mjs";

const HALF = 500_000;
const DELETED = 2_000;
const SCHEMA = "node Item { code: String @key  name: String  price: I64 }\nedge Next: Item -> Item";

const harness = new Harness();
const item = (price) => (i) => ({ type: "Item", data: { code: `c${i}`, name: `Item ${i}`, price } });

function load(branch, count, rowOf) {
  const lines = Array.from({ length: count }, (_, i) => JSON.stringify(rowOf(i)));
  harness.write("rows.jsonl", lines.join("\n"));
  harness.braid(`load items --branch ${branch} --mode merge --data rows.jsonl`);
}

/** Runs in the page. */
async function measure(link) {
  const count = (selector) => link.ownerDocument.querySelectorAll(selector).length;
  const steps = {
    totals: () => count(".totals") > 0,
    first_rows: () => count(".group:has(.change)") > 0,
    all_lists: () => count(".group:has(.change)") === 3,
    checks: () => count('.merge-status[data-tone="warn"]') > 0,
  };
  const times = {};
  const start = Date.now();
  link.click();
  for (const [name, isDone] of Object.entries(steps)) {
    while (!isDone()) {
      if (count('[role=alert], .merge-status[data-tone="bad"]') > 0)
        throw new Error(link.ownerDocument.body.innerText);
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
    times[name] = Date.now() - start;
  }
  return times;
}

try {
  harness.braid("init items --schema", harness.write("schema.pg", SCHEMA));
  load("main", HALF, item(1));
  load("main", DELETED, (i) => ({ edge: "Next", from: `c${i}`, to: `c${i + 1}` }));
  harness.braid("branch protect items main --check", "priced=MATCH (i:Item {price: 0}) RETURN i");
  harness.braid("branch create items import");
  load("import", 2 * HALF, item(2));
  harness.braid("mutate items --branch import --yes --lang cypher -e", "MATCH ()-[r]->() DELETE r");
  harness.braid("request open items import --title Import");
  const page = await harness.open(await harness.start("studio items --no-open"));
  for (let run = 0; run < 3; ++run) {
    await page.getByRole("link", { name: "Review", exact: true }).click();
    console.log(JSON.stringify(await page.locator(".request-link").evaluate(measure)));
  }
} finally {
  await harness.close();
}
