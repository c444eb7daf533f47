// SPDX-License-Identifier: Apache-2.0
// A client for Braid's HTTP API. schema.ts is generated from the server's /openapi.json.
import createClient, { type Client } from "openapi-fetch";

import type { operations, paths } from "./schema.js";
import { parse, stringify } from "./values.js";

export type { operations, paths } from "./schema.js";

export interface Options {
  /** A bearer token or a JWT. */
  token?: string;
  /** How often a request is sent before its failure is returned. The default is 4. */
  attempts?: number;
  fetch?: (request: Request) => Promise<Response>;
}

export class BraidError extends Error {
  override readonly name = "BraidError";
  /** Such as "key_conflict". Undefined if the response came from a proxy. */
  readonly code: string | undefined;

  constructor(
    readonly status: number,
    readonly body: unknown,
  ) {
    const members = (body ?? {}) as { error?: string; code?: string };
    super(members.error ?? `HTTP status ${status}`);
    this.code = members.code;
  }
}

const RETRIED_STATUSES = [429, 502, 503];
const TRANSACTION_STEP = /\/graphs\/[^/]+\/transactions\/[^/]+\/(.+)$/;

function sleep(milliseconds: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const wake = () => {
      clearTimeout(timer);
      signal.removeEventListener("abort", wake);
      resolve();
    };
    const timer = setTimeout(wake, milliseconds);
    signal.addEventListener("abort", wake);
  });
}

/** The prefix tells the server not to store the rows that the write returns. */
function generatedKey(): string {
  return `braid-auto-${crypto.randomUUID()}`;
}

async function send(request: Request, options: Options): Promise<Response> {
  const { attempts = 4, fetch = globalThis.fetch } = options;
  const step = TRANSACTION_STEP.exec(new URL(request.url).pathname)?.[1];
  // A repetition of any other step would stage it twice.
  if (step !== undefined && step !== "commit" && step !== "rollback") return fetch(request);
  // All attempts have the same key, so the server applies a write once.
  const needsKey = step === undefined && !["GET", "HEAD"].includes(request.method);
  if (needsKey && !request.headers.has("Idempotency-Key")) {
    request.headers.set("Idempotency-Key", generatedKey());
  }
  // Not clone(): in Node.js 20, the garbage collection of a clone can consume the original's body.
  const body = ["GET", "HEAD"].includes(request.method) ? null : await request.arrayBuffer();
  const copy = () => new Request(request, { body });
  for (let attempt = 1; attempt < attempts; attempt++) {
    let delay = Math.min(50 * 2 ** attempt, 5000);
    try {
      const response = await fetch(copy());
      if (!RETRIED_STATUSES.includes(response.status)) return response;
      delay = Number(response.headers.get("Retry-After")) * 1000 || delay;
      await response.body?.cancel();
    } catch (error) {
      if (request.signal.aborted) throw error;
    }
    await sleep(delay * (1 + Math.random() / 2), request.signal);
  }
  return fetch(copy());
}

const METHODS = ["GET", "PUT", "POST", "DELETE", "OPTIONS", "HEAD", "PATCH", "TRACE"] as const;
type Send = (
  method: string,
  path: string,
  init?: { parseAs?: string },
) => Promise<{ data?: unknown; error?: unknown; response: Response }>;

/** Lets the text of a response be read again, after openapi-fetch has rounded its integers. */
function keepingText(response: Response): Response {
  const read = response.text.bind(response);
  let text: Promise<string> | undefined;
  return Object.assign(response, { text: () => (text ??= read()) });
}

function withExactIntegers(send: Send): Send {
  return async (method, path, init) => {
    const isJson = (init?.parseAs ?? "json") === "json";
    const result = await send(method, path, isJson ? { ...init, parseAs: "text" } : init);
    if (typeof result.error === "object") result.error = parse(await result.response.text());
    if (isJson && typeof result.data === "string") {
      result.data = result.data === "" ? undefined : parse(result.data);
    }
    return result;
  };
}

/** Returns a client that retries after a lost connection or an overload, and changes no value. */
export function connect(baseUrl: string, options: Options = {}): Client<paths> {
  const client = createClient<paths>({
    baseUrl,
    headers: options.token === undefined ? {} : { Authorization: `Bearer ${options.token}` },
    fetch: (request) => send(request, options),
    bodySerializer: (body: unknown) => (body instanceof FormData ? body : stringify(body)),
  });
  // The first middleware sees a response last.
  client.use({ onResponse: ({ response }) => (response.ok ? undefined : keepingText(response)) });
  const request = withExactIntegers(client.request as Send);
  const methods = METHODS.map((method) => [method, request.bind(undefined, method)]);
  return { ...client, ...Object.fromEntries(methods), request } as Client<paths>;
}

/** Returns the JSON body of a successful call, or throws a BraidError. */
export async function unwrap<T>(
  call: Promise<{ data?: T; error?: unknown; response: Response }>,
): Promise<Exclude<T, string>> {
  const { data, error, response } = await call;
  if (!response.ok) throw new BraidError(response.status, error);
  return data as Exclude<T, string>;
}

type Json<T> = NonNullable<T> extends { content: { "application/json": infer Body } } ? Body : never;
type Reply<Name extends "transactions_run" | "transactions_commit"> = Json<
  operations[Name]["responses"][200]
>;

export type TransactionOptions = Json<operations["transactions_begin"]["requestBody"]> & {
  /** The idempotency key. */
  key?: string;
};

export interface Transaction {
  /** Whether the key has already committed. Writes are then not executed. */
  readonly isReplay: boolean;
  run(query: string, params?: Record<string, unknown>): Promise<Reply<"transactions_run">>;
  /** Adds a domain operation, such as `{ op: "kv.put", key: "a", value: "b" }`. */
  stage(operation: Record<string, unknown>): Promise<void>;
}

/** Whether the server has said that the request had no effect. */
function isRefusal(error: unknown): error is BraidError {
  return error instanceof BraidError && ![undefined, "outcome_unknown"].includes(error.code);
}

/** Runs `work` in a transaction. Commits if it returns, and rolls back if it throws. */
export async function transaction(
  client: Client<paths>,
  graph: string,
  work: (transaction: Transaction) => Promise<unknown>,
  options: TransactionOptions = {},
): Promise<Reply<"transactions_commit">> {
  const { key = generatedKey(), ...body } = options;
  const headers = { "Idempotency-Key": key };
  const begun = await unwrap(
    client.POST("/graphs/{graph}/transactions", { params: { path: { graph } }, body, headers }),
  );
  const params = { path: { graph, id: begun.id } };
  // Steps run in order. After a lost reply this stays rejected, even if `work` catches the error.
  let previous: Promise<unknown> = Promise.resolve();
  function inTurn<T>(step: () => Promise<T>): Promise<T> {
    const result = previous.then(step);
    previous = result.catch((error: unknown) => {
      if (!isRefusal(error)) throw error;
    });
    previous.catch(() => undefined);
    return result;
  }
  const path = "/graphs/{graph}/transactions/{id}";
  let isCommitting = false;
  try {
    await work({
      isReplay: begun.is_replay,
      run: (query, values = {}) =>
        inTurn(() =>
          unwrap(client.POST(`${path}/run`, { params, body: { query, params: values } })),
        ),
      stage: async (operation) => {
        await inTurn(() => unwrap(client.POST(`${path}/stage`, { params, body: { operation } })));
      },
    });
    await previous;
    isCommitting = true;
    return await unwrap(client.POST(`${path}/commit`, { params }));
  } catch (error) {
    // A rollback succeeds only if the transaction has not committed.
    const ended = await client.POST(`${path}/rollback`, { params }).catch(() => undefined);
    if (!isCommitting || ended?.response.ok) throw error;
    const message = "the transaction may have committed; run it again with the same key";
    throw new BraidError(503, { code: "outcome_unknown", error: message, key });
  }
}

/** Yields the objects of an NDJSON response. Throws if the response is incomplete. */
export async function* records(
  call: Promise<{ error?: unknown; response: Response }>,
): AsyncGenerator<Record<string, unknown>> {
  await unwrap(call);
  const { body } = (await call).response;
  if (body === null) return;
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let rest = "";
  try {
    for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
      const lines = decoder.decode(piece.value, { stream: true }).split("\n");
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? "";
      for (const line of lines) {
        const record = parse(line) as Record<string, unknown>;
        if ("@error" in record) throw new BraidError(200, record["@error"]);
        yield record;
      }
    }
    if (rest !== "") throw new Error("the response ends in the middle of a record");
  } finally {
    // Cancelling a broken stream fails, which must not replace the first error.
    await reader.cancel().catch(() => undefined);
  }
}
