// SPDX-License-Identifier: Apache-2.0
// Pages of changed rows, and the groups in which a review lists them.
import type { GraphApi } from "./client";
import { member, type Row, type Value } from "./json";
import type { Schema } from "./schema";
import type { Total } from "./transaction";
import { type Reader, typedValues } from "./typed";

/** In the order of a review. The values name the members of a Total. */
export const OUTCOMES = { delete: "deleted", update: "updated", insert: "inserted" } as const;
export type Operation = keyof typeof OUTCOMES;
export const OPERATIONS = Object.keys(OUTCOMES) as Operation[];

export interface NamedNode {
  type: string;
  id: string;
  labels?: string[];
  properties: Row;
}
export interface RowState {
  properties: Row;
  labels?: string[];
  endpoints?: { from: string; to: string; from_type?: string; to_type?: string };
  /** Added by changesOf(). */
  ends?: [NamedNode, NamedNode];
  /** Added by addTypes(): typed JSON, in the order of `changed`. */
  typed?: (Value | undefined)[];
}
export interface Change {
  kind: "node" | "edge";
  type: { name: string };
  id: string;
  op: Operation;
  before?: RowState;
  after?: RowState;
  changed?: string[];
  changed_before?: string[];
}
export interface Subject {
  type?: string;
  edge?: string;
  property: string | null;
}
export interface SchemaChange extends Subject {
  change: string;
  before: string | null;
  after: string | null;
}
export interface Page {
  changes: Change[];
  nodes?: NamedNode[];
  schema_changes?: (SchemaChange & { type_name: string })[];
  next_page_token?: string;
}
/** Null stands for the empty graph. */
export interface Range {
  base: string | null;
  commit: string | null;
}
export interface Group {
  kind: Change["kind"];
  type: string;
  op: Operation;
  count: number;
}

export function nodeOf({ type, id, before, after }: Change): NamedNode {
  const { labels, properties = {} } = after ?? before ?? {};
  return { type: type.name, id, labels, properties };
}

/** Gives each edge its nodes. The endpoints of a schemaless graph have no type. */
export function changesOf({ changes, nodes = [] }: Page): Change[] {
  const find = (id: string, type = ""): NamedNode =>
    nodes.find((node) => node.id === id && (!type || node.type === type)) ?? {
      type,
      id,
      properties: {},
    };
  const complete = (state?: RowState): RowState | undefined => {
    if (!state?.endpoints) return state;
    const { from, to, from_type, to_type } = state.endpoints;
    return { ...state, ends: [find(from, from_type), find(to, to_type)] };
  };
  return changes.map((one) => ({
    ...one,
    before: complete(one.before),
    after: complete(one.after),
  }));
}

export function typeOf({ type, edge }: Pick<Total, "type" | "edge">): Pick<Group, "kind" | "type"> {
  return { kind: edge === undefined ? "node" : "edge", type: edge ?? type ?? "" };
}

/** Deletions come first. */
export function groupsOf(totals: Total[]): Group[] {
  return OPERATIONS.flatMap((op) =>
    totals.map((total) => ({ ...typeOf(total), op, count: total[OUTCOMES[op]] })),
  ).filter((group) => group.count > 0);
}

export function rowCount(groups: Group[]): number {
  return groups.reduce((sum, group) => sum + group.count, 0);
}

/** `readers` have the rows before and after the changes. */
export async function addTypes({ changes }: Page, ...readers: [Reader, Reader]) {
  const cells = changes.flatMap(({ kind, type, id, before, after, changed = [], changed_before }) =>
    changed.map((name, index) => {
      const earlier = changed_before?.[index] ?? name;
      const values = [member(before?.properties, earlier), member(after?.properties, name)];
      return { kind, type: type.name, id, names: [earlier, name], values, states: [before, after] };
    }),
  );
  const found = await typedValues(readers, cells);
  for (const [index, { states }] of cells.entries())
    states.forEach((state, side) => state && (state.typed ??= []).push(found[index]?.[side]));
}

export async function loadCommit(api: GraphApi, id: string, range: { page_token?: string }) {
  const query = { ...range, endpoints: true };
  const page = (await api.get("commits/{id}/changes", query, { id })) as Page;
  await addTypes(page, api.at(`${id}~1`), api.at(id));
  return page;
}

export async function loadGroup(
  api: GraphApi,
  range: Range,
  { kind, type, op }: Group,
  limit: number,
  token?: string,
) {
  const page = (await api.get("diff", {
    from: range.base ?? undefined,
    to: range.commit ?? "",
    kind: [kind],
    type: [type],
    op: [op],
    exact_type: true,
    endpoints: true,
    limit,
    page_token: token,
  })) as Page;
  await addTypes(page, api.at(range.base ?? ""), api.at(range.commit ?? ""));
  return { changes: changesOf(page), token: page.next_page_token };
}

/** Adds the nodes of the edges, for captions. Reading them in a transaction would add conflicts. */
export async function withNodes(api: GraphApi, schema: Schema, page: Page): Promise<Page> {
  const ids = page.changes.flatMap(({ type, before, after }) => {
    const ends = (after ?? before)?.endpoints;
    if (!ends) return [];
    if (!schema.isTyped) return [ends.from, ends.to];
    const [from, to] = schema.edges.find(({ name }) => name === type.name)?.pairs[0] ?? [];
    ends.from_type ??= from;
    ends.to_type ??= to;
    return [`${ends.from_type}:${ends.from}`, `${ends.to_type}:${ends.to}`];
  });
  if (ids.length === 0) return page;
  const { rows } = await api.cypher<NamedNode>(
    `MATCH (n) WHERE elementId(n) IN $ids
     RETURN coalesce(labels(n)[0], '') AS type, id(n) AS id, properties(n) AS properties`,
    { ids },
  );
  const changed = page.changes.filter(({ kind }) => kind === "node").map(nodeOf);
  return { ...page, nodes: [...changed, ...rows] };
}
