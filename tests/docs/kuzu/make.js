// SPDX-License-Identifier: Apache-2.0
// Writes tables/ by running the `cypher` blocks of docs/user/start/kuzu.md in Kùzu (see bench/peers):
//   NODE_PATH=bench/peers/node_modules node tests/docs/kuzu/make.js
const fs = require("node:fs");
const kuzu = require("kuzu");

process.chdir(__dirname);
const page = fs.readFileSync("../../../docs/user/start/kuzu.md", "utf8");
const connection = new kuzu.Connection(new kuzu.Database(":memory:", 1 << 28));
for (const [, block] of page.matchAll(/^```cypher\n(.*?);\n```$/gms)) {
  for (const statement of block.split(";\n")) connection.querySync(statement).close();
}
