// SPDX-License-Identifier: Apache-2.0
// Converts between a node's properties and the fields of its form. Both ways use typed JSON.
import { BraidError } from "braid-client";
import { type GraphApi, identifier } from "../api/client";
import { isRow, member, parseInput, type Row, stringify, textOf, type Value } from "../api/json";
import type { Schema } from "../api/schema";
import { Transaction } from "../api/transaction";
import { plain, type Reader, unwrap } from "../api/typed";
import { briefText } from "../ui/vectors";
import { type GraphNode, matchElement } from "./model";

/** Each is also the name of a Cypher function, and in lower case a marker of typed JSON. */
const TEMPORAL_TYPES = ["Date", "DateTime", "Duration", "LocalDateTime", "LocalTime", "Time"];
export const FIELD_TYPES = ["String", "JSON", ...TEMPORAL_TYPES, "Point"];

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

/** `version` differs if any label or property does. */
export async function loadNode(api: Reader, schema: Schema, node: GraphNode) {
  const { rows } = await api.typed(`${matchElement(schema, node)} RETURN n`, { id: node.id });
  const found = rows[0]?.values[0];
  if (!isRow(found) || !isRow(found.$node))
    throw new Error("this node no longer exists on the branch");
  return { version: stringify(rows), fields: fieldsOf(schema, node, found.$node) };
}

function briefOf(typed: Value): string | undefined {
  const value = plain(typed);
  const brief = briefText(value);
  return brief === textOf(value) ? undefined : brief;
}

/** Writes extended JSON, in which 1.0 stays a float. A declared type needs no other marks. */
function jsonOf(typed: Value, isDeclared = false): string {
  const [marker, value] = unwrap(typed);
  if (Array.isArray(value)) return `[${value.map((item) => jsonOf(item, isDeclared)).join()}]`;
  if (isRow(value)) {
    const members = Object.entries(value).map(
      ([name, item]) => `${stringify(name)}:${jsonOf(item)}`,
    );
    const text = `{${members.join()}}`;
    return members.length === 1 && text.startsWith('{"$') ? `{"$object":${text}}` : text;
  }
  if (marker === "float" && Number.isFinite(Number(value))) return textOf(value);
  return stringify(isDeclared && marker !== "float" && marker !== "point" ? value : typed);
}

function fieldOf(name: string, typed: Value, declared?: string): Field {
  const [marker, value] = unwrap(typed);
  const named = FIELD_TYPES.find((one) => one.toLowerCase() === marker);
  const isText = typeof value === "string" && (!marker || named) && !declared?.startsWith("Json");
  const text = isText ? value : jsonOf(typed, !!declared && !declared.startsWith("Json"));
  return {
    name,
    type: declared ?? (isText ? (named ?? "String") : "JSON"),
    text: typed === null ? null : text,
    brief: briefOf(typed),
  };
}

function fieldsOf(schema: Schema, node: GraphNode, stored: Row): Field[] {
  if (!schema.isTyped) {
    return Object.entries(stored)
      .filter(([name]) => name !== "@id" && name !== "@labels")
      .map(([name, value]) => fieldOf(name, value));
  }
  const declared = schema.nodes.find((type) => type.name === node.labels[0])?.properties ?? [];
  return declared
    .filter(({ type }) => !type.startsWith("Blob"))
    .map(({ name, type, isKey }) => ({
      ...fieldOf(name, member(stored, name), type),
      isReadOnly: isKey,
    }));
}

function parameterOf({ name, type, text }: Field): unknown {
  if (text === null) return null;
  const [base = ""] = /^\w+/.exec(type) ?? [];
  if (base === "Point") return { $point: text };
  if (["String", "enum", ...TEMPORAL_TYPES].includes(base)) return text;
  if (/^[IUF]\d/.test(type) && Number.isNaN(Number(text || NaN)) && !text.includes("$float"))
    throw new Error(`the value of ${name} must be a number`);
  return parseInput(text, `the value of ${name}`);
}

/** A statement that sets the changed fields. Every value is a parameter. */
function updateStatement(schema: Schema, node: GraphNode, fields: Field[]) {
  const params: Record<string, unknown> = { id: node.id };
  const assignments = fields
    .filter((field) => field.isChanged)
    .map((field, index) => {
      const [, list, base = ""] = /^(\[?)(\w+)/.exec(field.type) ?? [];
      params[`v${index}`] = parameterOf(field);
      let value = `$v${index}`;
      if (TEMPORAL_TYPES.includes(base))
        value = list ? `[x IN ${value} | ${base}(x)]` : `${base}(${value})`;
      return `n.${identifier(field.name)} = ${value}`;
    });
  return { query: `${matchElement(schema, node)} SET ${assignments.join(", ")}`, params };
}

export type NodeForm = Awaited<ReturnType<typeof loadNode>>;

/** Commits, and looks the outcome up if no reply says that it has succeeded. */
async function commitOnce(api: GraphApi, transaction: Transaction, message: string, key: string) {
  try {
    await transaction.commit(message);
  } catch (error) {
    const hasCommitted = await Transaction.hasCommitted(api, key).catch((cause: unknown) => {
      throw new Error(
        "the server did not reply, so the edit may have been committed; send it again to find out",
        { cause },
      );
    });
    if (!hasCommitted) throw error;
  }
}

/**
 * Fails with `stale_version` or `read_set_changed` unless the node is as the form loaded it. It does
 * nothing if `key` has committed.
 */
export async function saveNode(
  api: GraphApi,
  schema: Schema,
  node: GraphNode,
  form: NodeForm,
  { message, key }: { message: string; key: string },
) {
  const { query, params } = updateStatement(schema, node, form.fields);
  const transaction = await Transaction.begin(api, key);
  try {
    if (transaction.isReplay) return;
    if ((await loadNode(transaction, schema, node)).version !== form.version)
      throw new BraidError(409, { code: "stale_version" });
    await transaction.typed(query, params);
    await commitOnce(api, transaction, message, key);
  } finally {
    transaction.close();
  }
}
