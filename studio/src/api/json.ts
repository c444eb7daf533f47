// SPDX-License-Identifier: Apache-2.0
// JSON that keeps 64-bit integers exact.

export type Value = null | boolean | number | bigint | string | Value[] | Row;
export interface Row {
  [name: string]: Value;
}

declare global {
  interface JSON {
    rawJSON(text: string): unknown;
    parse(
      text: string,
      reviver: (key: string, value: unknown, context: { source: string }) => unknown,
    ): unknown;
  }
}

/** Integers beyond 2^53 become bigints. In typed JSON, each float becomes {"$float": TEXT}. */
export function parse(text: string, isTyped = false): unknown {
  if (!isTyped && !/\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_, value, { source }) => {
    if (typeof value !== "number") return value;
    if (/^-?\d+$/.test(source)) return Number.isSafeInteger(value) ? value : BigInt(source);
    return isTyped ? { $float: source } : value;
  });
}

/** Parses the user's input for a request. Numbers keep their spelling, so 1.0 remains a float. */
export function parseInput(text: string, subject: string): unknown {
  try {
    return JSON.parse(text, (_, value, { source }) =>
      typeof value === "number" ? JSON.rawJSON(source) : value,
    );
  } catch (cause) {
    throw new Error(`${subject} must be valid JSON: ${(cause as Error).message}`, { cause });
  }
}

export function stringify(value: unknown): string {
  return JSON.stringify(value, (_, item) =>
    typeof item === "bigint" ? JSON.rawJSON(String(item)) : item,
  );
}

export function textOf(value: Value | undefined): string {
  return typeof value === "string" ? value : stringify(value ?? null);
}

export function isRow(value: Value | undefined): value is Row {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Ignores inherited members, because a property may have a name such as "constructor". */
export function member(row: Row | undefined, name: string): Value {
  return row && Object.hasOwn(row, name) ? (row[name] ?? null) : null;
}
