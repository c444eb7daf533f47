// SPDX-License-Identifier: Apache-2.0
// Calls the HTTP API. The compiler checks routes and request fields against the OpenAPI document.
import { BraidError, connect, type paths } from "braid-client";
import { parse, stringify, type Row, type Value } from "./json";

type GraphRoutes = {
  [Path in keyof paths as Path extends `/graphs/{graph}/${infer Rest}` ? Rest : never]: paths[Path];
};
type Route = keyof GraphRoutes;
export type Body<R extends Route> = GraphRoutes[R] extends {
  post: { requestBody?: { content: { "application/json": infer Fields } } };
}
  ? Fields
  : never;
type Query<R extends Route> = GraphRoutes[R] extends {
  get: { parameters: { query?: infer Fields } };
}
  ? Fields
  : never;

export interface Table<T = Row> {
  columns: string[];
  rows: T[];
  /** The rows are only the first of the result. */
  hasMore?: boolean;
  warnings?: string[];
}
export interface Span {
  line: number;
  column: number;
  byte: number;
  length?: number;
}
interface ErrorBody {
  code?: string;
  details?: Record<string, string>;
  span?: Span | null;
  result?: unknown;
}

export function errorBody(error: unknown): ErrorBody {
  return error instanceof BraidError ? (error.body as ErrorBody) : {};
}

/** crypto.randomUUID() is unavailable on a page that is served over plain HTTP. */
export function newKey(): string {
  return `braid-auto-${crypto.getRandomValues(new BigUint64Array(2)).join("-")}`;
}

interface RequestOptions {
  params?: object;
  body?: unknown;
  key?: string;
  purpose?: string;
  signal?: AbortSignal;
  /** Asks for NDJSON, and returns the response with its body unread. */
  streams?: boolean;
}

/** A header is a string of bytes, which the server reads as UTF-8. */
function headerValue(text: string): string {
  return String.fromCharCode(...new TextEncoder().encode(text.replace(/\p{Cc}/gu, " ")));
}

/** Retries only a request that has an idempotency key. */
export async function request(
  token: string,
  method: "get" | "post",
  path: string,
  { key, purpose, streams, ...options }: RequestOptions = {},
): Promise<unknown> {
  const client = connect(new URL(".", location.href).href, {
    token: token || undefined,
    attempts: key ? 4 : 1,
  });
  const isTyped = (options.body as Row | undefined)?.typed_values === true;
  client.use({
    // The client would round the integers in an error, such as the values of a conflict.
    async onResponse({ response }) {
      if (response.ok) return;
      const isJson = response.headers.get("Content-Type")?.includes("json");
      throw new BraidError(response.status, isJson ? parse(await response.text(), isTyped) : {});
    },
    onError: ({ error }) =>
      new Error("the server cannot be reached; check that it is running", { cause: error }),
  });
  const send = client.request as (
    method: string,
    path: string,
    options: object,
  ) => Promise<{ data?: string; response: Response }>;
  // The steps of a transaction use the key of its first request.
  const hasKey = method === "post" && !path.includes("/transactions/");
  const { data, response } = await send(method, path, {
    ...options,
    headers: {
      ...(hasKey && { "Idempotency-Key": key ?? newKey() }),
      ...(purpose && { "Braid-Purpose": headerValue(purpose) }),
      ...(streams && { Accept: "application/x-ndjson" }),
    },
    bodySerializer: stringify,
    parseAs: streams ? "stream" : "text",
  });
  return streams ? response : parse(data || "null", isTyped);
}

export class GraphApi {
  constructor(
    private readonly token: string,
    readonly graph: string,
    readonly branch: string,
    private readonly revision?: string,
  ) {}

  /** The fields of a read that select the branch and the commit. */
  get state() {
    return { branch: this.branch, snapshot: this.revision };
  }

  at(revision: string) {
    return new GraphApi(this.token, this.graph, this.branch, revision);
  }

  on(branch: string) {
    return new GraphApi(this.token, this.graph, branch);
  }

  get<R extends Route>(route: R, query?: Query<R>, placeholders: Record<string, string> = {}) {
    const params = { path: { graph: this.graph, ...placeholders }, query };
    return request(this.token, "get", `/graphs/{graph}/${route}`, { params });
  }

  post<R extends Route>(
    route: R,
    body: Body<R>,
    { id, ...options }: Omit<RequestOptions, "params" | "body"> & { id?: string } = {},
  ) {
    const params = { path: { graph: this.graph, id } };
    return request(this.token, "post", `/graphs/{graph}/${route}`, { params, body, ...options });
  }

  async cypher<T = Row>(query: string, params: Row = {}) {
    return (await this.post("query", {
      lang: "cypher",
      ...this.state,
      query,
      params,
    })) as Table<T>;
  }

  async typed(query: string, params: Row) {
    const body = { lang: "cypher", ...this.state, query, params, typed_values: true } as const;
    return (await this.post("query", body)) as Table<{ values: Value[] }>;
  }
}

/** Quotes a label or a property name for Cypher. */
export function identifier(name: string): string {
  return `\`${name.replaceAll("`", "``")}\``;
}
