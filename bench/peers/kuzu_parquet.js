// SPDX-License-Identifier: Apache-2.0
// Runs statements on a new Kùzu database, and prints the cost of the last COPY as one line of JSON.
// bench/frames.py uses it in place of Kùzu's Python package.
//   node kuzu_parquet.js DATABASE COUNT_QUERY STATEMENT...
"use strict";

const fs = require("fs");
const kuzu = require("kuzu");

const [database_path, count_query, ...statements] = process.argv.slice(2);
const status_bytes = (name) =>
  1024 * fs.readFileSync("/proc/self/status", "utf8").match(`${name}:\\s*(\\d+)`)[1];

const database = new kuzu.Database(database_path);
database.initSync();
const connection = new kuzu.Connection(database);
connection.initSync();
const copy = statements.pop();
for (const statement of statements) connection.querySync(statement).close();

fs.writeFileSync("/proc/self/clear_refs", "5"); // resets the peak
const resident = status_bytes("VmRSS");
const cpu_before = process.cpuUsage();
const start = process.hrtime.bigint();
connection.querySync(copy).close();
const wall = Number(process.hrtime.bigint() - start) / 1e9;
const { user, system } = process.cpuUsage(cpu_before);
const memory = status_bytes("VmHWM") - resident;

const result = connection.querySync(count_query);
const rows = Number(Object.values(result.getNextSync())[0]);
result.close();
connection.closeSync();
database.closeSync();
console.log(JSON.stringify({ wall, cpu: (user + system) / 1e6, memory, rows }));
