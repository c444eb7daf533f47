// SPDX-License-Identifier: Apache-2.0
// Reads the first rows of a result, and leaves the rest uncomputed.
import type { Body, GraphApi, Table } from "./client";
import { parse, type Row } from "./json";

/** In the order of the text. Object.keys() would move a name such as "1" to the front. */
function columnsOf(line: string): string[] {
  const columns: string[] = [];
  let depth = 0;
  for (const [token] of line.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*":?|[{}]/g)) {
    if (token.length === 1) depth += token === "{" ? 1 : -1;
    else if (depth === 1 && token.endsWith(":")) columns.push(JSON.parse(token.slice(0, -1)));
  }
  return columns;
}

/** Returns at least `count` lines, unless the stream has fewer. */
async function readLines(stream: ReadableStream<BufferSource>, count: number) {
  const reader = stream.pipeThrough(new TextDecoderStream()).getReader();
  const lines: string[] = [];
  for (let rest = ""; lines.length < count;) {
    const { done, value } = await reader.read();
    if (done) break;
    const parts = value.split("\n");
    parts[0] = rest + parts[0];
    rest = parts.pop() ?? "";
    for (const line of parts) lines.push(line);
  }
  await reader.cancel();
  return lines;
}

/** The headers have only the first warnings, shortened and in ASCII. The plan has them in full. */
async function warningsOf(
  api: GraphApi,
  query: Body<"query">,
  { headers }: Response,
  signal: AbortSignal,
) {
  const notice = headers.get("Braid-Notice");
  if (notice === null) return [];
  const plan = api.post("query", { ...query, explain: true }, { signal }) as Promise<Table>;
  return (await plan.catch(() => undefined))?.warnings ?? [notice];
}

export async function firstRows(
  api: GraphApi,
  query: Body<"query">,
  limit: number,
  signal: AbortSignal,
): Promise<Table> {
  const body = { ...query, ...api.state };
  const response = (await api.post("query", body, { signal, streams: true })) as Response;
  try {
    const lines = response.body ? await readLines(response.body, limit + 1) : [];
    // A proxy may end a broken stream as if it were complete.
    if (lines.at(-1)?.startsWith('{"@error":')) throw new Error("the query failed");
    const rows = lines.slice(0, limit).map((line) => parse(line) as Row);
    const warnings = await warningsOf(api, body, response, signal);
    return { columns: columnsOf(lines[0] ?? ""), rows, hasMore: lines.length > limit, warnings };
  } catch {
    // A query that fails after its first rows breaks the stream, and the browser then discards the
    // line with the reason. A plain request reports it.
    return (await api.post("query", { ...body, max_rows: 10 * limit }, { signal })) as Table;
  }
}
