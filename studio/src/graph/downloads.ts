// SPDX-License-Identifier: Apache-2.0
// A result as a file.
import type { Table } from "../api/client";
import { stringify, textOf, type Value } from "../api/json";

/** Text that a spreadsheet would evaluate gets an apostrophe, as in the format csv-excel. */
function csvCell(value: Value): string {
  if (value === null) return "";
  if (typeof value !== "string" && typeof value !== "object") return String(value);
  return `"${textOf(value)
    .replace(/^(?=[\s\p{C}]*[=+\-@])/u, "'")
    .replaceAll('"', '""')}"`;
}

export function csvFile(records: Value[][]): Blob {
  const lines = records.map((cells) => `${cells.map(csvCell).join(",")}\r\n`);
  return new Blob(["\uFEFF", ...lines], { type: "text/csv" });
}

export function jsonFile({ rows }: Table): Blob {
  return new Blob([`[\n${rows.map(stringify).join(",\n")}\n]\n`], { type: "application/json" });
}

export function download(name: string, file: Blob) {
  const href = URL.createObjectURL(file);
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
