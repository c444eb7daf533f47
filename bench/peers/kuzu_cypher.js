// SPDX-License-Identifier: Apache-2.0
// Runs and times the requests of bench/snb/compare.py and bench/columns.py on Kùzu or Ladybug.
// bench/snb/systems.py describes the input and the output.
//   PEER=kuzu node kuzu_cypher.js DATABASE TIMEOUT_MS <REQUESTS
"use strict";

const fs = require("fs");
const kuzu = require(process.env.PEER ?? "kuzu");

const [path, timeout_ms] = process.argv.slice(2);
const database = new kuzu.Database(path, 2 ** 33);
database.initSync();
const connection = new kuzu.Connection(database);
connection.initSync();
connection.setQueryTimeout(Number(timeout_ms));
const statements = new Map();

function run({ text, parameters }) {
  if (!statements.has(text)) statements.set(text, connection.prepareSync(text));
  return connection.executeSync(statements.get(text), parameters ?? {});
}

const written_bytes = () =>
  Number(fs.readFileSync("/proc/self/io", "utf8").match(/wchar: (\d+)/)[1]);
const median = (numbers) => numbers.sort((a, b) => a - b)[numbers.length >> 1] ?? 0;

function answer({ steps, repeat_ms }) {
  const times = [];
  const sizes = [];
  const end = performance.now() + (repeat_ms ?? 0);
  let last, objects;
  do {
    for (const step of steps) {
      last?.close();
      const written = written_bytes();
      const began = performance.now();
      last = run(step);
      objects = last.getAllSync();
      if (step.timed === false) continue;
      times.push(performance.now() - began);
      sizes.push(written_bytes() - written);
    }
  } while (performance.now() < end);
  const names = last.getColumnNamesSync();
  const rows = objects.map((row) => names.map((name) => row[name]));
  last.close();
  return { ms: median(times), written_bytes: median(sizes), rows };
}

for (const line of fs.readFileSync(0, "utf8").split("\n").filter(Boolean)) {
  let out;
  try {
    out = answer(JSON.parse(line));
  } catch (error) {
    out = { error: error.message };
  }
  console.log(JSON.stringify(out, (_, value) => (typeof value === "bigint" ? Number(value) : value)));
}
connection.closeSync();
database.closeSync();
