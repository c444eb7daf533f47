// SPDX-License-Identifier: Apache-2.0
// Tests Neo4j's JavaScript driver, or its browser build. javascript_test.py starts the server.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { afterEach, beforeEach, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";

const require = createRequire(import.meta.url);
const isBrowser = process.env.DRIVER_BUILD === "browser";
if (isBrowser) globalThis.WebSocket = require("ws");
const neo4j = require(isBrowser ? "neo4j-driver/lib/browser/neo4j-web.js" : "neo4j-driver");
const { types } = neo4j;

let driver;
const rows = async (text, parameters) =>
  (await driver.executeQuery(text, parameters)).records.map((record) => [...record.values()]);

beforeEach(async () => {
  driver = neo4j.driver(process.env.BOLT_URL, neo4j.auth.basic("neo4j", "any"), {
    telemetryDisabled: true, useBigInt: true, maxTransactionRetryTime: 120_000,
  });
  await rows("MATCH (n) DETACH DELETE n");
});
afterEach(() => driver.close());

test("each value as a literal, a parameter and a property", async () => {
  for (const [literal, value] of [
    ["true", true], ["-9223372036854775808", -(2n ** 63n)], ["2.0", 2], ["'å😀'", "å😀"],
    ["[1, 2]", [1n, 2n]],
    ["date('-0044-03-15')", new types.Date(-44n, 3n, 15n)],
    ["localtime('01:02:03.000000004')", new types.LocalTime(1n, 2n, 3n, 4n)],
    ["time('01:02:03-02:00')", new types.Time(1n, 2n, 3n, 0n, -7200n)],
    ["localdatetime('1969-01-02T03:04')", new types.LocalDateTime(1969n, 1n, 2n, 3n, 4n, 0n, 0n)],
    ["datetime('2024-01-02T03:04+01:00')",
      new types.DateTime(2024n, 1n, 2n, 3n, 4n, 0n, 0n, 3600n)],
    ["datetime('2024-07-02T03:04[Europe/Oslo]')",
      new types.DateTime(2024n, 7n, 2n, 3n, 4n, 0n, 0n, 7200n, "Europe/Oslo")],
    ["duration('P1M2DT3.000000004S')", new types.Duration(1n, 2n, 3n, 4n)],
    ["point({x: 1, y: 2})", new types.Point(7203n, 1, 2)],
    ["point({longitude: 1, latitude: 2, height: 3})", new types.Point(4979n, 1, 2, 3)],
  ]) {
    const [[made, isEqual, node]] = await rows(
      `CREATE (n {value: $value}) RETURN ${literal}, n.value = ${literal}, n`, { value });
    assert.deepEqual([made, isEqual, node.properties.value], [value, true, value]);
  }
  const value = { a: [null, NaN], bytes: Int8Array.of(-1, 0), long: "x".repeat(200_000) };
  assert.deepEqual(await rows("RETURN $value", { value }), [[value]]);
  assert.deepEqual(await rows("RETURN $v", { v: neo4j.vector(Float32Array.of(0.5, 2)) }),
    [[[0.5, 2]]]);
});

test("a path, its ids and the counters", async () => {
  const { records, summary } = await driver.executeQuery(
    "CREATE p = (a:A {n: 1})<-[r:R]-(b:B) RETURN p, [id(a), id(r), id(b)] AS ids");
  const [{ start, relationship, end }] = records[0].get("p").segments;
  assert.deepEqual([start.labels, relationship.type, end.labels], [["A"], "R", ["B"]]);
  assert.deepEqual([relationship.end, relationship.identity, relationship.start],
    records[0].get("ids"));
  assert.equal(relationship.startNodeElementId, end.elementId);
  const { nodesCreated, relationshipsCreated, propertiesSet } = summary.counters.updates();
  assert.deepEqual([nodesCreated, relationshipsCreated, propertiesSet], [2, 1, 1]);
});

test("a result streams, and leaving the loop discards the rest", async () => {
  const session = driver.session({ fetchSize: 10 });
  let next = 0n;
  for await (const record of session.run(
    "UNWIND range(0, 99999) AS a UNWIND range(0, 99999) AS b RETURN a + b")) {
    assert.equal(record.get(0), next++);
    if (next === 95n) break;
  }
  assert.equal((await session.run("RETURN $next", { next })).records[0].get(0), 95n);
});

test("statements are pipelined in a transaction", async () => {
  const results = await driver.session({ fetchSize: 2 }).executeWrite((transaction) => Promise.all(
    [1, 2, 3, 4, 5].map(() => transaction.run("CREATE (:A) WITH 1 AS x MATCH (n:A) RETURN n"))));
  assert.deepEqual(results.map((result) => result.records.length), [1, 2, 3, 4, 5]);
});

test("a conflict is retried, and a syntax error is not", async () => {
  await rows("CREATE (:Counter {n: 0})");
  const seen = [];
  await driver.session().executeWrite(async (transaction) => {
    const n = (await transaction.run("MATCH (c:Counter) RETURN c.n")).records[0].get(0);
    if (seen.push(n) === 1) await rows("MATCH (c:Counter) SET c.n = 10");
    await transaction.run("MATCH (c:Counter) SET c.n = $n + 1", { n });
  });
  assert.deepEqual(seen, [0n, 10n]);
  await assert.rejects(rows("RETRUN 1"),
    { code: "Neo.ClientError.Statement.SyntaxError", retriable: false });
  assert.deepEqual(await rows("MATCH (c:Counter) RETURN c.n"), [[11n]]);
});

async function awaitRunning(lane, count) {
  const line = `braid_running_${lane}s ${count}\n`;
  const metrics = async () => (await fetch(`${process.env.HTTP_URL}/metrics`)).text();
  const deadline = performance.now() + 120_000;
  while (!(await metrics()).includes(line)) {
    assert.ok(performance.now() < deadline, `the metrics never showed ${line}`);
    await pause(10);
  }
}

test("closing a session cancels its statement", async () => {
  const session = driver.session();
  const failed = assert.rejects(session.run(
    `CREATE () WITH 1 AS x UNWIND range(1, 99999) AS a UNWIND range(1, 99999) AS b
     UNWIND range(1, 99999) AS c RETURN sum((a + b + c) % 2)`), { code: /Terminated$/ });
  await awaitRunning("write", 1);
  await session.close();
  await failed;
  await awaitRunning("write", 0);
  assert.deepEqual(await rows("MATCH (n) RETURN count(n)"), [[0n]]);
});
