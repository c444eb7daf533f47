// SPDX-License-Identifier: Apache-2.0
// Makes docs/images/studio.png from examples/packages.py: the Debian packages of this machine.
import { execFileSync } from "node:child_process";
import { Harness, ROOT, runQuery, settledGraph } from "../test/harness.mjs";

const QUERY = `MATCH (p:Package)-[d:Depends]->(q)
WHERE p.name IN ['git', 'cmake', 'curl', 'ccache', 'perl', 'libcurl4']
RETURN p, d, q`;

const harness = new Harness();
try {
  execFileSync("python3", [`${ROOT}/examples/packages.py`, harness.folder]);
  harness.braid("init packages --schema schema.pg");
  harness.braid("load packages --data data.jsonl");
  const page = await harness.open(await harness.start("studio packages --no-open --as demo"), {
    colorScheme: "dark",
    viewport: { width: 1360, height: 820 },
  });
  await runQuery(page, QUERY);
  for (const name of ["Table", "git", "Graph"])
    await page.getByRole("button", { name, exact: true }).first().click();
  await page.getByLabel("Colour by").selectOption("section");
  await settledGraph(page);
  await page.screenshot({ path: `${ROOT}/docs/images/studio.png` });
} finally {
  await harness.close();
}
