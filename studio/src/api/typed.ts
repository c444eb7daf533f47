// SPDX-License-Identifier: Apache-2.0
// Lists of changes come as plain JSON, in which a date is a string and 1.0 is 1. This reads such
// values again as typed JSON (docs/formats/typed-json.md).
import type { Table } from "./client";
import { isRow, type Row, stringify, type Value } from "./json";

const MARKER = /^\$(object|float|base64|point|duration|date|(local)?(date)?time)$/;
/** Matches the JSON of each value that may have lost a type. */
const AMBIGUOUS = /^([-\d[{]|"([-+\d]|P[-T\d]|SRID=|NaN|Infinity|base64:))/;
const PATTERNS = { node: "(x)", edge: "()-[x]->()" };

/** A commit or a transaction. */
export interface Reader {
  typed(query: string, params: Row): Promise<Table<{ values: Value[] }>>;
}
/** A property of a row, with its name and plain value for each reader. */
export interface Cell {
  kind: "node" | "edge";
  type: string;
  id: string;
  names: string[];
  values: Value[];
}

/** Turns {"$date": TEXT} into ["date", TEXT]. */
export function unwrap(value: Value): [marker: string | undefined, content: Value] {
  const [only, other] = isRow(value) ? Object.entries(value) : [];
  return only && !other && MARKER.test(only[0]) ? [only[0].slice(1), only[1]] : [undefined, value];
}

export function plain(typed: Value): Value {
  const [marker, value] = unwrap(typed);
  if (Array.isArray(value)) return value.map(plain);
  if (isRow(value))
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, plain(item)]));
  if (marker === "base64") return `base64:${value}`;
  return marker === "float" && Number.isFinite(Number(value)) ? Number(value) : value;
}

async function readCells(reader: Reader, side: number, cells: Cell[]) {
  const found = new Map<Cell, Value>();
  for (const [kind, pattern] of Object.entries(PATTERNS)) {
    const wanted = cells.filter((cell) => cell.kind === kind && cell.values[side] !== null);
    if (wanted.length === 0) continue;
    // An element id begins with the type only if the graph has a schema.
    const ids = [...new Set(wanted.flatMap(({ type, id }) => [id, `${type}:${id}`]))];
    const names = [...new Set(wanted.map((cell) => cell.names[side] ?? ""))];
    const { rows } = await reader.typed(
      `MATCH ${pattern} WHERE elementId(x) IN $ids
       RETURN id(x), elementId(x), [name IN $names | x[name]]`,
      { ids, names },
    );
    for (const cell of wanted) {
      const row = rows.find(
        ({ values: [id, key] }) => id === cell.id && (key === id || key === `${cell.type}:${id}`),
      );
      const value = (row?.values[2] as Value[] | undefined)?.[
        names.indexOf(cell.names[side] ?? "")
      ];
      if (value !== undefined && stringify(plain(value)) === stringify(cell.values[side]))
        found.set(cell, value);
    }
  }
  return found;
}

/** Has no values for a cell that needs no types, cannot be read, or has another value by now. */
export async function typedValues(readers: Reader[], cells: Cell[]) {
  const wanted = cells.filter(({ values }) => values.some((one) => AMBIGUOUS.test(stringify(one))));
  const found = await Promise.all(
    readers.map((reader, side) => readCells(reader, side, wanted).catch(() => undefined)),
  );
  return cells.map((cell) => {
    const values = cell.values.map((one, side) => (one === null ? null : found[side]?.get(cell)));
    return values.every((one) => one !== undefined) ? values : undefined;
  });
}
