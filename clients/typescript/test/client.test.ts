// SPDX-License-Identifier: Apache-2.0
// tests/server/routes/typescript_client_test.py starts the server and sets these variables.
import assert from "node:assert/strict";
import { test } from "node:test";

import { connect, records, transaction, unwrap } from "../src/index.js";

const { BRAID_URL: url = "", BRAID_GRAPH_NAME: graph = "" } = process.env;
const client = connect(url);
const params = { path: { graph } };
const add = "query add($name: String) { insert Person { name: $name } }";

test("a change on a branch is merged and appears in the feed", async () => {
  const branch = "agents/../one";
  const { cursor } = await unwrap(client.GET("/graphs/{graph}/changes", { params }));
  await unwrap(client.POST("/graphs/{graph}/branches", { params, body: { name: branch } }));
  const body = { query: add, params: { name: "Zoë" }, branch };
  const written = await unwrap(client.POST("/graphs/{graph}/mutate", { params, body }));
  assert.equal(written.affected_nodes, 1);

  const merge = client.POST("/graphs/{graph}/branches/merge", { params, body: { source: branch } });
  assert.equal((await unwrap(merge)).outcome, "fast_forward");
  const path = { graph, name: branch };
  await unwrap(client.DELETE("/graphs/{graph}/branches/{name}", { params: { path } }));

  const feed = await unwrap(
    client.GET("/graphs/{graph}/changes", { params: { ...params, query: { cursor } } }),
  );
  const ids = feed.blocks.flatMap((block) => block.changes.map((change) => change.id));
  assert.deepEqual(ids, ["Zoë"]);
});

test("a write whose response is lost is applied once", async () => {
  let sent = 0;
  const unreliable = connect(url, {
    fetch: async (request) => {
      const response = await fetch(request);
      if (++sent === 1) throw new Error(`lost ${await response.text()}`);
      return response;
    },
  });
  const body = { query: add, params: { name: "Once" } };
  const written = await unwrap(unreliable.POST("/graphs/{graph}/mutate", { params, body }));
  assert.deepEqual([sent, written.receipt?.replayed, written.affected_nodes], [2, true, 1]);
});

test("a replay has its rows only if the caller gave the key", async () => {
  const body = { query: "MERGE (p:Person {name: 'Once'}) RETURN p.name AS name" };
  const path = "/graphs/{graph}/mutate";
  const headers = { "Idempotency-Key": "rows" };
  const keyed = await unwrap(losingReplyTo("mutate").POST(path, { params, body, headers }));
  assert.deepEqual([keyed.receipt?.replayed, keyed.rows], [true, [{ name: "Once" }]]);
  const other = await unwrap(losingReplyTo("mutate").POST(path, { params, body }));
  assert.deepEqual([other.rows_unavailable, other.rows], [true, undefined]);
});

/** A client that loses the first reply to this step of a transaction. */
function losingReplyTo(step: string) {
  let sent = 0;
  return connect(url, {
    fetch: async (request) => {
      const response = await fetch(request);
      if (request.url.endsWith(step) && ++sent === 1) throw new Error(await response.text());
      return response;
    },
  });
}

const count = "MATCH (p:Person {name: $name}) RETURN count(*) AS n";

test("a transaction reads its writes, and survives a lost reply to its commit", async () => {
  const name = { name: "Staged" };
  const done = await transaction(losingReplyTo("commit"), graph, async (tx) => {
    const [, found] = await Promise.all([tx.run(add, name), tx.run(count, name)]);
    assert.deepEqual(found.rows, [{ n: 1 }]);
    await tx.stage({ op: "kv.put", key: "k", value: "v" });
  });
  assert.deepEqual([done.receipt?.nodes_inserted, done.results[0]?.op], [1, "kv.put"]);
});

test("a transaction is rolled back after a lost reply to a statement", async () => {
  const name = { name: "Lost" };
  await assert.rejects(
    transaction(losingReplyTo("run"), graph, (tx) => tx.run(add, name).catch(() => undefined)),
  );
  await transaction(client, graph, async (tx) => {
    assert.deepEqual((await tx.run(count, name)).rows, [{ n: 0 }]);
  });
});

async function streamedSum(query: string): Promise<number> {
  const call = client.POST("/graphs/{graph}/query", {
    params,
    body: { query, lang: "cypher" },
    headers: { Accept: "application/x-ndjson" },
    parseAs: "stream",
  });
  let sum = 0;
  for await (const row of records(call)) sum += Number(row.n);
  return sum;
}

test("rows are streamed, and a late error is thrown", async () => {
  assert.equal(await streamedSum("UNWIND range(1, 10000) AS n RETURN n"), 50_005_000);
  await assert.rejects(streamedSum("UNWIND range(1, 20000) AS i RETURN 1 / (20000 - i) AS n"));
});

test("the types and the server both refuse a missing field", async () => {
  // @ts-expect-error: `query` is required
  const call = client.POST("/graphs/{graph}/query", { params, body: {} });
  await assert.rejects(unwrap(call), { name: "BraidError", status: 400, code: "bad_request" });
});

test("a merge request lands only the commit that was read", async () => {
  const commands = "/graphs/{graph}/commands";
  const branch = "proposal";
  await unwrap(client.POST("/graphs/{graph}/branches", { params, body: { name: branch } }));
  const write = async (name: string) => {
    const body = { query: add, params: { name }, branch };
    const done = await unwrap(client.POST("/graphs/{graph}/mutate", { params, body }));
    return done.commit?.graph_commit_id ?? "";
  };
  const first = await write("First");
  const proposal = { params, body: { source: branch, title: "New people" } };
  const opened = await unwrap(losingReplyTo("open").POST(`${commands}/request/open`, proposal));
  assert.deepEqual([opened.request, opened.replayed], [1, true]);

  const second = await write("Second");
  const merge = (commit: string) =>
    unwrap(client.POST(`${commands}/request/merge`, { params, body: { request: 1, commit } }));
  const pinned = { params, body: { source: branch, if_source: first } };
  const moved = { code: "precondition_failed" };
  await assert.rejects(unwrap(client.POST("/graphs/{graph}/branches/merge", pinned)), moved);
  await assert.rejects(merge(first), moved);
  assert.equal((await merge(second)).nodes_inserted, 2);

  const node = ["Person", "First"];
  const { rows } = await unwrap(client.POST(`${commands}/blame`, { params, body: { node } }));
  assert.equal(rows?.[0]?.commit, first);
});

function echo(value: unknown, typed_values = false) {
  const body = { lang: "cypher" as const, query: "RETURN $v AS v", params: { v: value } };
  return unwrap(client.POST("/graphs/{graph}/query", { params, body: { ...body, typed_values } }));
}

test("numbers and typed arrays come back as they were sent", async () => {
  const large = 2n ** 53n + 1n;
  const text = `"${large}" \\ ${large}`;
  const cases: [unknown, unknown][] = [
    [new Float32Array([0.5, 0.1]), [0.5, Math.fround(0.1)]],
    [new Int16Array([-1, 2]), [-1, 2]],
    [new BigInt64Array([large]), [large]],
    [
      { ids: [large, -large, 7n], text, absent: undefined },
      { ids: [large, -large, 7], text },
    ],
    [2 ** 60, 2 ** 60],
    [-0, -0],
  ];
  for (const [sent, expected] of cases) {
    assert.deepEqual((await echo(sent)).rows, [{ v: expected }]);
  }
});

test("dates, bytes and NaN need typed values", async () => {
  const cases: [unknown, unknown][] = [
    [new Date(Date.UTC(2026, 2, 5, 10, 15, 30, 250)), { $datetime: "2026-03-05T10:15:30.250Z" }],
    [Buffer.from([9, 0, 255]).subarray(1), { $base64: "AP8=" }],
    [NaN, { $float: "NaN" }],
    [new Float64Array([-Infinity]), [{ $float: "-Infinity" }]],
  ];
  for (const [sent, expected] of cases) {
    await assert.rejects(echo(sent), TypeError);
    assert.deepEqual((await echo(sent, true)).rows, [{ values: [expected] }]);
  }
});

test("a value that JSON would change is refused with its place", async () => {
  for (const value of [new Set([1]), new Map([["a", 1]]), [undefined], 2n ** 64n, /a/, () => 1]) {
    await assert.rejects(echo({ inner: value }, true), /body\.params\.v\.inner/);
  }
});

test("an error and a stream have exact integers", async () => {
  const reply = (status: number) =>
    connect(url, {
      fetch: () => Promise.resolve(new Response('{"id":9007199254740993}\n', { status })),
    });
  const body = { id: 9007199254740993n };
  await assert.rejects(unwrap(reply(409).GET("/graphs/{graph}/changes", { params })), { body });
  const found = [];
  const call = reply(200).GET("/graphs/{graph}/changes", { params, parseAs: "stream" });
  for await (const record of records(call)) found.push(record);
  assert.deepEqual(found, [body]);
});
