// SPDX-License-Identifier: Apache-2.0
// A transaction on the server. It commits exactly the rows that it has staged, or fails.
import type { Page } from "./changes";
import { type Body, type GraphApi, newKey, type Table } from "./client";
import type { Row, Value } from "./json";

export interface Total {
  type?: string;
  edge?: string;
  inserted: number;
  updated: number;
  deleted: number;
}
type Step = `transactions/{id}/${"run" | "changes" | "commit"}`;

/** A quarter of the server's default idle timeout. */
const KEEP_ALIVE_MS = 15_000;

export class Transaction {
  private previous: Promise<unknown> = Promise.resolve();
  private readonly timer = setInterval(
    () => this.cypher("RETURN 1").catch(() => undefined),
    KEEP_ALIVE_MS,
  );

  private constructor(
    private readonly api: GraphApi,
    readonly id: string,
    /** Its idempotency key has committed already. */
    readonly isReplay: boolean,
  ) {}

  /** The caller must call close(). */
  static async begin(api: GraphApi, key?: string) {
    const begun = await api.post("transactions", { branch: api.branch, all: true }, { key });
    const { id, is_replay } = begun as { id: string; is_replay: boolean };
    return new Transaction(api, id, is_replay);
  }

  static async hasCommitted(api: GraphApi, key: string) {
    const transaction = await Transaction.begin(api, key);
    transaction.close();
    return transaction.isReplay;
  }

  async run<T = Row>(statement: Body<"transactions/{id}/run">) {
    return (await this.send("transactions/{id}/run", statement)) as Table<T>;
  }

  cypher<T = Row>(query: string, params: Record<string, unknown> = {}) {
    return this.run<T>({ lang: "cypher", query, params });
  }

  typed(query: string, params: Record<string, unknown>) {
    return this.run<{ values: Value[] }>({ lang: "cypher", query, params, typed_values: true });
  }

  async changes(page: Body<"transactions/{id}/changes">) {
    return (await this.send("transactions/{id}/changes", page)) as Page & {
      totals: Total[];
      is_complete: boolean;
    };
  }

  /** May be repeated: the server returns the first outcome. */
  async commit(purpose: string) {
    clearInterval(this.timer);
    await this.send("transactions/{id}/commit", { purpose }, newKey());
  }

  /** Rolls back unless it has committed. If the request is lost, the transaction expires. */
  close() {
    clearInterval(this.timer);
    this.api.post("transactions/{id}/rollback", {}, { id: this.id }).catch(() => undefined);
  }

  /** The server takes one step at a time. */
  private send<S extends Step>(step: S, body: Body<S>, key?: string) {
    const result = this.previous.then(() => this.api.post(step, body, { id: this.id, key }));
    this.previous = result.catch(() => undefined);
    return result;
  }
}
