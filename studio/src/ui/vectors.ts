// SPDX-License-Identifier: Apache-2.0
// A long list of numbers is shown by its size.
import { isRow, stringify, type Value } from "../api/json";

/** Lists of integers, such as ids, stay readable for longer. */
const [FLOATS_MIN, INTEGERS_MIN] = [32, 256];

/** Also reads a float of typed JSON. */
function numberOf(item: Value): number | undefined {
  if (typeof item === "number" || typeof item === "bigint") return Number(item);
  return isRow(item) && typeof item.$float === "string" ? Number(item.$float) : undefined;
}

/** The text that stands for a vector, or undefined for any other value. */
export function vectorText(value: Value | undefined): string | undefined {
  if (!Array.isArray(value) || value.length < FLOATS_MIN) return;
  const numbers = value.map(numberOf);
  if (numbers.includes(undefined)) return;
  if (value.length < INTEGERS_MIN && numbers.every(Number.isInteger)) return;
  return `<vector of ${value.length} numbers>`;
}

/** As textOf(), with each vector replaced. The result is for display, and is never written. */
export function briefText(value: Value, isNested = false): string {
  const inner = (item: Value) => briefText(item, true);
  if (Array.isArray(value)) return vectorText(value) ?? `[${value.map(inner).join()}]`;
  if (!isRow(value)) return typeof value === "string" && !isNested ? value : stringify(value);
  const members = Object.entries(value).map(([name, item]) => `${inner(name)}:${inner(item)}`);
  return `{${members.join()}}`;
}
