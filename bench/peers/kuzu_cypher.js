// SPDX-License-Identifier: Apache-2.0
// Times the query on standard input as bench/snb/cypher_bench.cc does.
//   node kuzu_cypher.js DATABASE WARM_MS
"use strict";

const fs = require("fs");
const kuzu = require("kuzu");

const [path, warm_ms] = process.argv.slice(2);
const text = fs.readFileSync(0, "utf8");
const database = new kuzu.Database(path);
database.initSync();
const connection = new kuzu.Connection(database);
connection.initSync();

function timed(query) {
  const start = process.hrtime.bigint();
  const result = query();
  const ms = Number(process.hrtime.bigint() - start) / 1e6;
  const rows = result.getAllSync().map(Object.values);
  result.close();
  return { ms, rows };
}

const first = timed(() => connection.querySync(text));
const prepared = connection.prepareSync(text);
const times = [];
for (let spent = 0; times.length === 0 || spent < Number(warm_ms); spent += times.at(-1)) {
  times.push(timed(() => connection.executeSync(prepared, {})).ms);
}
times.sort((a, b) => a - b);
const answer = { first_ms: first.ms, warm_ms: times[times.length >> 1], rows: first.rows };
console.log(JSON.stringify(answer, (_, value) => (typeof value === "bigint" ? Number(value) : value)));
connection.closeSync();
database.closeSync();
