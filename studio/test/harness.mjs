// SPDX-License-Identifier: Apache-2.0
// Starts Braid and Chromium for the test, the benchmark and the screenshot.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import http from "node:http";
import os from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";

export const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const BRAID = path.resolve(process.env.BRAID_BINARY ?? `${ROOT}/build/release/bin/braid`);
const TIMEOUT_MS = Number(process.env.BRAID_BROWSER_TIMEOUT_MS ?? 120_000);

function chromiumPath() {
  const candidates = process.env.PATH.split(":").map((folder) => path.join(folder, "chromium"));
  const found = process.env.BRAID_CHROMIUM ?? candidates.find((file) => fs.existsSync(file));
  if (!found) throw new Error("chromium is not on the PATH; install it or set BRAID_CHROMIUM");
  return found;
}

export class Harness {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), "braid-studio-"));
  /** Uncaught errors, violations of the security policy, and requests to other hosts. */
  problems = [];
  #cleanups = [() => fs.rmSync(this.folder, { recursive: true })];

  /** Splits `command` at spaces, and appends `rest` unchanged. */
  braid(command, ...rest) {
    return execFileSync(BRAID, [...command.split(" "), ...rest], {
      cwd: this.folder,
      encoding: "utf8",
      stdio: "pipe",
    });
  }

  write(name, text) {
    fs.writeFileSync(path.join(this.folder, name), text);
    return name;
  }

  /** Starts an HTTP server on loopback, and returns it with its URL. */
  async listen(handler) {
    const server = http.createServer(handler).listen(0, "127.0.0.1");
    await once(server, "listening");
    this.#cleanups.push(() => server.close().closeAllConnections());
    return { server, url: `http://127.0.0.1:${server.address().port}` };
  }

  /** Runs `braid serve` or `braid studio`, and returns its URL. */
  async start(command, settings = {}) {
    const env = { ...process.env, ...settings };
    const server = spawn(BRAID, [...command.split(" "), "--json"], { cwd: this.folder, env });
    const closed = once(server, "close");
    this.#cleanups.push(() => {
      server.kill();
      return closed;
    });
    let log = "";
    server.stderr.on("data", (text) => (log += text));
    const [line] = await Promise.race([once(createInterface(server.stdout), "line"), closed]);
    if (typeof line !== "string") throw new Error(`the server did not start: ${log}`);
    return JSON.parse(line).url;
  }

  async open(url, { headless = true, ...options } = {}) {
    const browser = await chromium.launch({
      executablePath: chromiumPath(),
      headless,
      args: [
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
        ...(headless ? ["--disable-gpu"] : []),
      ],
    });
    this.#cleanups.push(() => browser.close());
    const page = await browser.newPage({
      viewport: { width: 1280, height: 800 },
      reducedMotion: "reduce",
      ...options,
    });
    page.setDefaultTimeout(TIMEOUT_MS);
    page.on("pageerror", (error) => this.problems.push(error.stack));
    page.on("console", (message) => {
      if (/Content.Security.Policy/.test(message.text())) this.problems.push(message.text());
    });
    page.on("request", (request) => {
      if (!request.url().startsWith("http://127.0.0.1:")) this.problems.push(request.url());
    });
    await page.goto(url);
    return page;
  }

  async close() {
    for (const cleanup of [...this.#cleanups].reverse()) await cleanup();
  }
}

export async function enterQuery(page, text) {
  await page.getByRole("textbox", { name: "Query" }).press("Control+a");
  // When text replaces a selection, Chromium itself adds an inline style, which the policy blocks.
  await page.keyboard.press("Backspace");
  await page.keyboard.insertText(text);
}

export async function runQuery(page, text) {
  await enterQuery(page, text);
  await page.keyboard.press("Control+Enter");
}

/** Waits for the layout to finish, and returns the graph view. */
export async function settledGraph(page) {
  const canvas = page.locator('.canvas[aria-busy="false"]:visible');
  // A layout starts a frame after the counts change, and is painted a frame after it ends.
  do {
    await canvas.waitFor();
    for (let frame = 0; frame < 2; frame++)
      await page.evaluate(() => new Promise(globalThis.requestAnimationFrame));
  } while (!(await canvas.isVisible()));
  return canvas;
}

/**
 * The steps that tests share. If BRAID_SCREENSHOTS names a directory, each checkpoint saves a
 * picture there in both themes, and one of a narrow window.
 */
export function actions(harness, page) {
  const click = (name) => page().getByRole("button", { name, exact: true }).click();
  return {
    click,
    field: (name) => page().getByLabel(name, { exact: true }),
    visit: (name) => page().getByRole("link", { name }).click(),
    see: (text) => page().getByText(text).filter({ visible: true }).first().waitFor(),
    async submit(name) {
      await click(name);
      await page().getByRole("dialog").waitFor({ state: "detached" });
    },
    async checkpoint(name) {
      assert.equal(await page().locator("#injected").count(), 0);
      assert.deepEqual(harness.problems, []);
      if (!process.env.BRAID_SCREENSHOTS) return;
      const size = page().viewportSize();
      await page().setViewportSize({ ...size, width: 800 });
      await page().screenshot({ path: `${process.env.BRAID_SCREENSHOTS}/${name}-800.png` });
      await page().setViewportSize(size);
      for (const colorScheme of ["dark", "light"]) {
        await page().emulateMedia({ colorScheme });
        await page().locator(`[data-theme=${colorScheme}]`).waitFor();
        await page().screenshot({
          path: `${process.env.BRAID_SCREENSHOTS}/${name}-${colorScheme}.png`,
        });
      }
    },
  };
}

/** Runs each step as a test of its own, and tells what the page shows if one fails. */
export async function runSteps(context, harness, page, steps) {
  try {
    for (const [name, step] of Object.entries(steps)) {
      await context.test(name, async (own) => {
        try {
          await step();
          assert.deepEqual(harness.problems, []);
        } catch (error) {
          own.diagnostic(`The page shows: ${await page()?.innerText("body")}`);
          throw error;
        }
      });
    }
  } finally {
    await harness.close();
  }
}
