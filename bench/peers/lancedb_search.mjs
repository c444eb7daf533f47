// SPDX-License-Identifier: Apache-2.0
// The ten nearest vectors in LanceDB, for the directory that `search_bench vectors` has left.
//   node lancedb_search.mjs DIRECTORY
import fs from "node:fs";
import lancedb from "@lancedb/lancedb";

const DIMENSIONS = 128;
const QUERIES = 500;
const directory = process.argv[2];
const floats = new Float32Array(fs.readFileSync(`${directory}/vectors.f32`).buffer);
const vectors = Array.from({ length: floats.length / DIMENSIONS }, (_, i) =>
  Array.from(floats.subarray(i * DIMENSIONS, (i + 1) * DIMENSIONS)));
const queries = vectors.splice(-QUERIES);
const database = await lancedb.connect(`${directory}/lance`);
const table = await database.createTable(
  "docs", vectors.map((vector, k) => ({ k, vector })), { mode: "overwrite" });

/** @type {(tune: (query: lancedb.VectorQuery) => lancedb.VectorQuery) => Promise<number[][]>} */
async function ask(tune) {
  const answers = [];
  for (const query of queries) {
    const rows = await tune(table.vectorSearch(query)).select(["k", "_distance"]).limit(10).toArray();
    answers.push(rows.map((row) => row.k));
  }
  return answers;
}

const exact = await ask((query) => query);
await table.createIndex("vector", { config: lancedb.Index.hnswSq({ numPartitions: 1 }) });
for (let ef = 40, recall = 0; recall < 0.99 && ef < 2000; ef += ef >> 2) {
  const start = performance.now();
  const found = await ask((query) => query.ef(ef).refineFactor(2));
  const rate = (1000 * QUERIES) / (performance.now() - start);
  recall = found.flatMap((keys, i) => keys.filter((k) => exact[i].includes(k))).length / QUERIES / 10;
  console.log(`ef ${ef}: ${rate.toFixed(0)}/s at recall ${recall.toFixed(4)}`);
}
