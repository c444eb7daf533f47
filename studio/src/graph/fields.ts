// SPDX-License-Identifier: Apache-2.0
// Converts between a node's properties and the fields of its form.
import { type GraphApi, identifier } from "../api/client";
import { member, parseInput, stringify, textOf, type Value } from "../api/json";
import type { Schema } from "../api/schema";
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
  isReadOnly?: boolean;
  isNew?: boolean;
  isChanged?: boolean;
}

export async function loadFields(api: GraphApi, schema: Schema, node: GraphNode): Promise<Field[]> {
  if (schema.isTyped) {
    const declared = schema.nodes.find((type) => type.name === node.labels[0])?.properties ?? [];
    return declared
      .filter(({ type }) => !type.startsWith("Blob"))
      .map(({ name, type, isKey }) => {
        const value = member(node.properties, name);
        const text = type.startsWith("Json") ? stringify(value) : textOf(value);
        return { name, type, text: value === null ? null : text, isReadOnly: isKey };
      });
  }
  // A JSON result does not distinguish a date from a string, or 1.0 from 1.
  const { rows } = await api.cypher<{
    name: string;
    value: Value;
    text: string | null;
    isString: boolean;
  }>(
    `${matchNode(schema, node)} UNWIND keys(n) AS name
     WITH name, n[name] AS value, toStringOrNull(n[name]) AS text
     RETURN name, value, text, value = text AS isString`,
    { id: node.id },
  );
  return rows.map(({ name, value, text, isString }) => {
    if (typeof value !== "string")
      return { name, type: "JSON", text: typeof value === "number" ? text : stringify(value) };
    const temporal = Object.entries(TEMPORAL_TYPES).find(([, pattern]) => pattern.test(value));
    return { name, type: !isString && temporal ? temporal[0] : "String", text: value };
  });
}

/** A statement that sets the changed fields. Every value is a parameter. */
export function updateStatement(schema: Schema, node: GraphNode, fields: Field[]) {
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
