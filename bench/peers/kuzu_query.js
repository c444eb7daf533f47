// SPDX-License-Identifier: Apache-2.0
// Asks Kùzu what `braid_bench query` asks Braid, and says of each question how often a second it
// answers and what, as a line of JSON. Makes the database of the CSV files if it is not there.
//   node kuzu_query.js DATABASE CSV_FOLDER DURATION_MS
//   node kuzu_query.js DATABASE --answer-once      one look-up in a database just opened: the ms
"use strict";

const fs = require("fs");
const kuzu = require("kuzu");

const [database_path, data, duration_ms] = process.argv.slice(2);
const KEYS = 256;

const SCHEMA = [
  "CREATE NODE TABLE Item(key INT64 PRIMARY KEY, size INT64)",
  "CREATE REL TABLE Link(FROM Item TO Item)",
  "CREATE NODE TABLE Fact(key INT64 PRIMARY KEY, part INT32, size INT64)",
];
const BY_KEY = {
  "key query": "MATCH (a:Item) WHERE a.key = $k RETURN a.size AS n",
  "one hop": "MATCH (a:Item)-[:Link]->(b:Item) WHERE a.key = $k RETURN b.size AS n",
  "two hops":
    "MATCH (a:Item)-[:Link]->(b:Item)-[:Link]->(c:Item) WHERE a.key = $k RETURN max(c.size) AS n",
  "three hops":
    "MATCH (a:Item)-[:Link]->(b:Item)-[:Link]->(c:Item)-[:Link]->(d:Item) " +
    "WHERE a.key = $k RETURN max(d.size) AS n",
};
const WHOLE = {
  "two-hop count": "MATCH (a:Item)-[:Link]->(b:Item)-[:Link]->(c:Item) RETURN count(*) AS n",
  "filtered sum": "MATCH (f:Fact) WHERE f.part < 10 RETURN sum(f.size) AS n",
};

function open(path) {
  const database = new kuzu.Database(path);
  database.initSync();
  const connection = new kuzu.Connection(database);
  connection.initSync();
  return { database, connection };
}

function make(path) {
  const { database, connection } = open(path);
  for (const statement of SCHEMA) connection.querySync(statement).close();
  for (const [table, file] of [["Item", "items"], ["Link", "links"], ["Fact", "facts"]]) {
    connection.querySync(`COPY ${table} FROM "${data}/${file}.csv" (HEADER=true)`).close();
  }
  connection.closeSync();
  database.closeSync();
}

function total_of(result) {
  const total = result.getAllSync().reduce((sum, row) => sum + Number(row.n), 0);
  result.close();
  return total;
}

function measure(connection, name, text, keys) {
  const prepared = connection.prepareSync(text);
  const ask = (i) =>
    total_of(connection.executeSync(prepared, keys === null ? {} : { k: keys[i % keys.length] }));
  let answer = 0;
  for (let i = 0; i < (keys === null ? 1 : keys.length); ++i) answer += ask(i);  // also warms up
  const start = process.hrtime.bigint();
  for (let calls = 1; ; ++calls) {
    ask(calls - 1);
    const spent_ms = Number(process.hrtime.bigint() - start) / 1e6;
    if (spent_ms < Number(duration_ms)) continue;
    console.log(JSON.stringify({ name, answer, peer: (calls * 1000) / spent_ms }));
    return;
  }
}

if (data === "--answer-once") {
  const start = process.hrtime.bigint();
  const { connection } = open(database_path);
  total_of(connection.querySync("MATCH (f:Fact) WHERE f.key = 7 RETURN f.size AS n"));
  console.log(Number(process.hrtime.bigint() - start) / 1e6);
} else {
  if (!fs.existsSync(database_path)) make(database_path);
  const { database, connection } = open(database_path);
  const items = total_of(connection.querySync("MATCH (a:Item) RETURN count(*) AS n"));
  const keys = Array.from({ length: KEYS }, (_, i) => (i * 7919) % items);
  for (const [name, text] of Object.entries(BY_KEY)) measure(connection, name, text, keys);
  for (const [name, text] of Object.entries(WHOLE)) measure(connection, name, text, null);
  connection.closeSync();
  database.closeSync();
}
