// SPDX-License-Identifier: Apache-2.0
// node bench/inbox.mjs: times the studio's inbox with 1,000 open requests, in milliseconds.
import { Harness } from "../studio/test/harness.mjs";

const REQUESTS = 1_000;

const harness = new Harness();

async function timed(name, act, shown) {
  const start = Date.now();
  await act();
  await shown.waitFor();
  console.log(`${name}: ${Date.now() - start}`);
}

try {
  harness.braid("init items --schemaless");
  harness.braid("mutate items -e", `UNWIND range(1, ${REQUESTS}) AS k CREATE (:Item {k: k})`);
  const url = await harness.start("serve items --listen 127.0.0.1:0");
  const post = async (route, body) => {
    const response = await fetch(new URL(`/graphs/items/${route}`, url), {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify(body),
    });
    if (!response.ok) throw new Error(await response.text());
  };
  for (let k = 1; k <= REQUESTS; ++k) {
    const branch = `task-${k}`;
    await post("branches", { name: branch });
    await post("mutate", { branch, query: `MATCH (i:Item {k: ${k}}) SET i.seen = true` });
    await post("commands/request/open", { source: branch, title: `Task ${k}.` });
  }
  const page = await harness.open(`${url}#page=work`);
  const link = (k) => page.locator(`.request-link[data-number="${k}"]`);
  const changes = (k) => page.locator(".review", { hasText: `Task ${k}.` }).locator(".change");
  const search = page.getByLabel("Search requests");
  await timed("the first list", () => page.locator("nav [title=Review]").click(), link(REQUESTS));
  await timed("a search", () => search.fill("task 50"), link(500));
  await timed("a request", () => link(501).click(), changes(501));
  await timed("the next request", () => page.keyboard.press("j"), changes(500));
  await timed("the list again", () => page.keyboard.press("u"), link(500));
} finally {
  await harness.close();
}
