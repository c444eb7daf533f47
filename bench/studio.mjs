// SPDX-License-Identifier: Apache-2.0
// node bench/studio.mjs [--headed]: frame times while panning and zooming a result in the studio.
// Without --headed, Chromium draws in software, which then dominates the frame time.
/* global document, requestAnimationFrame, KeyboardEvent */
import { Harness, runQuery, settledGraph } from "../studio/test/harness.mjs";

const FRAMES = 120;

/** A tree with one more edge from each node to a pseudo-random node. */
function records(nodes) {
  const rows = Array.from({ length: nodes }, (_, id) => [
    { id, labels: [`Kind${id % 5}`], data: { name: `node ${id}` } },
    { edge: "Parent", from: id, to: Math.floor(id / 6) },
    { edge: "Link", from: id, to: (id * 7919 + 13) % nodes },
  ]);
  return rows
    .flat()
    .map((row) => JSON.stringify(row))
    .join("\n");
}

/** Runs in the page. Holds each key for 15 frames, and returns the sorted frame times. */
async function frameTimes({ keys, frames }) {
  const canvas = document.querySelector(".canvas");
  const times = [];
  await new Promise(requestAnimationFrame);
  for (let frame = 0; frame < frames; frame++) {
    const start = performance.now();
    const key = keys[Math.floor((frame + 7) / 15) % keys.length];
    canvas.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
    await new Promise(requestAnimationFrame);
    times.push(performance.now() - start);
  }
  return times.sort((a, b) => a - b);
}

async function measure(harness, nodes) {
  harness.braid("init graph --schemaless");
  harness.braid("load graph --data", harness.write("rows.jsonl", records(nodes)));
  const url = await harness.start("studio graph --no-open");
  const headless = !process.argv.includes("--headed");
  const page = await harness.open(url, { headless, reducedMotion: "no-preference" });
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const scriptMs = async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return 1000 * metrics.find(({ name }) => name === "ScriptDuration").value;
  };
  await runQuery(page, "MATCH (a)-[r]->(b) RETURN a, r, b");
  if (nodes > 500) {
    await settledGraph(page);
    await page.getByRole("button", { name: "Show up to" }).click();
    await page.getByText("Showing the first").waitFor({ state: "detached" });
  }
  const start = performance.now();
  await settledGraph(page);
  const seconds = ((performance.now() - start) / 1000).toFixed(1);
  console.log(`${await page.getByRole("status").textContent()}; laid out after ${seconds} s`);
  for (const [name, keys] of Object.entries({
    pan: ["ArrowLeft", "ArrowRight"],
    zoom: ["+", "-"],
  })) {
    const before = await scriptMs();
    const times = await page.evaluate(frameTimes, { keys, frames: FRAMES });
    const script = (((await scriptMs()) - before) / FRAMES).toFixed(1);
    const [median, p95] = [0.5, 0.95].map((share) => times[Math.floor(share * FRAMES)].toFixed(1));
    console.log(`  ${name}: median ${median} ms, p95 ${p95} ms, JavaScript ${script} ms a frame`);
  }
}

for (const nodes of [50, 5000]) {
  const harness = new Harness();
  await measure(harness, nodes).finally(() => harness.close());
}
