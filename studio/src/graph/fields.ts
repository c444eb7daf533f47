// SPDX-License-Identifier: Apache-2.0
// Converts between a node's properties and the fields of its form.
import { BraidError } from "braid-client";
import { type GraphApi, identifier } from "../api/client";
import { member, parseInput, type Row, stringify, textOf, type Value } from "../api/json";
import type { Schema } from "../api/schema";
import { Transaction } from "../api/transaction";
import { briefText, vectorText } from "../ui/vectors";
import { type GraphNode, matchNode } from "./model";

/** Each is also the name of a Cypher function. The first pattern that matches determines the type. */
const TEMPORAL_TYPES = {
  Duration: /^-?P/,
  DateTime: /T.*[Z+-]/,
  LocalDateTime: /T/,
  Time: /:.*[Z+-]/,
  LocalTime: /:/,
  Date: /^[+-]?\d+-/,
};
export const FIELD_TYPES = ["String", "JSON", ...Object.keys(TEMPORAL_TYPES).sort()];

export interface Field {
  name: string;
  /** One of FIELD_TYPES, or a type of the schema. */
  type: string;
  /** Null for a property that is not set. */
  text: string | null;
  /** Shown instead of a text with vectors, until the user asks for it. It is never written. */
  brief?: string;
  isReadOnly?: boolean;
  isNew?: boolean;
  isChanged?: boolean;
}

/** The types and texts in `described` are those that JSON loses: a date's, or that of 1.0. */
interface StoredNode {
  n: Row;
  described: { name: string; text: string | null; isString: boolean }[];
}

/** `version` differs if any label or property does. */
export async function loadNode(api: Pick<GraphApi, "cypher">, schema: Schema, node: GraphNode) {
  const described = `[name IN keys(n) |
    {name: name, text: toStringOrNull(n[name]), isString: n[name] = toStringOrNull(n[name])}]`;
  const { rows } = await api.cypher<StoredNode>(
    `${matchNode(schema, node)} RETURN n, ${schema.isTyped ? "[]" : described} AS described`,
    { id: node.id },
  );
  if (!rows[0]) throw new Error("this node no longer exists on the branch");
  return { version: stringify(rows), fields: fieldsOf(schema, node, rows[0]) };
}

function briefOf(value: Value): string | undefined {
  const brief = briefText(value);
  return brief === textOf(value) ? undefined : brief;
}

/** Writes 1.0 in a vector of floats, so that an edit of another item leaves it a float. */
function jsonOf(value: Value): string {
  const items = vectorText(value) ? (value as Value[]) : [];
  if (!items.some((item) => typeof item === "number" && !Number.isInteger(item)))
    return stringify(value);
  return `[${items.map((item) => stringify(item).replace(/^-?\d+$/, "$&.0")).join()}]`;
}

function fieldsOf(schema: Schema, node: GraphNode, { n, described }: StoredNode): Field[] {
  if (schema.isTyped) {
    const declared = schema.nodes.find((type) => type.name === node.labels[0])?.properties ?? [];
    return declared
      .filter(({ type }) => !type.startsWith("Blob"))
      .map(({ name, type, isKey }) => {
        const value = member(n, name);
        const text = type.startsWith("Json") ? stringify(value) : textOf(value);
        return {
          name,
          type,
          text: value === null ? null : text,
          brief: briefOf(value),
          isReadOnly: isKey,
        };
      });
  }
  return described.map(({ name, text, isString }) => {
    const value = member(n, name);
    if (typeof value !== "string")
      return {
        name,
        type: "JSON",
        text: typeof value === "number" ? text : jsonOf(value),
        brief: briefOf(value),
      };
    const temporal = Object.entries(TEMPORAL_TYPES).find(([, pattern]) => pattern.test(value));
    return { name, type: !isString && temporal ? temporal[0] : "String", text: value };
  });
}

/** A statement that sets the changed fields. Every value is a parameter. */
function updateStatement(schema: Schema, node: GraphNode, fields: Field[]) {
  const params: Record<string, unknown> = { id: node.id };
  const assignments = fields
    .filter((field) => field.isChanged)
    .map(({ name, type, text }, index) => {
      const [, list, base = ""] = /^(\[?)(\w+)/.exec(type) ?? [];
      const isTemporal = base in TEMPORAL_TYPES;
      const isText = !list && (isTemporal || base === "String" || base === "enum");
      if (text !== null && /^[IUF]\d/.test(type) && Number.isNaN(Number(text || NaN))) {
        throw new Error(`the value of ${name} must be a number`);
      }
      params[`v${index}`] =
        isText || text === null ? text : parseInput(text, `the value of ${name}`);
      let value = `$v${index}`;
      if (isTemporal) value = list ? `[x IN ${value} | ${base}(x)]` : `${base}(${value})`;
      return `n.${identifier(name)} = ${value}`;
    });
  return { query: `${matchNode(schema, node)} SET ${assignments.join(", ")}`, params };
}

export type NodeForm = Awaited<ReturnType<typeof loadNode>>;

/** Fails with `stale_version` or `read_set_changed` unless the node is as the form loaded it. */
export async function saveNode(
  api: GraphApi,
  schema: Schema,
  node: GraphNode,
  form: NodeForm,
  message: string,
) {
  const { query, params } = updateStatement(schema, node, form.fields);
  const transaction = await Transaction.begin(api);
  try {
    if ((await loadNode(transaction, schema, node)).version !== form.version)
      throw new BraidError(409, { code: "stale_version" });
    await transaction.cypher(query, params);
    await transaction.commit(message);
  } finally {
    transaction.close();
  }
}
