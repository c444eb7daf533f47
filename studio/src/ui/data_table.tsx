// SPDX-License-Identifier: Apache-2.0
import { ChevronLeft, ChevronRight } from "lucide-react";
import { type ReactNode, useState } from "react";
import type { Table } from "../api/client";
import { member, type Row, textOf, type Value } from "../api/json";
import { IconButton } from "./controls";
import { shorten } from "./format";
import { briefText, vectorText } from "./vectors";

const PAGE_ROWS = 100;
const PREVIEW_LENGTH = 240;

export function ValueText({ value, length = PREVIEW_LENGTH }: { value: Value; length?: number }) {
  const [isWhole, setWhole] = useState(false);
  const text = value === "" ? '""' : textOf(value);
  const preview = value === "" ? text : shorten(briefText(value), length);
  if (!isWhole && vectorText(value))
    return <VectorButton text={preview} onClick={() => setWhole(true)} />;
  return (
    <span className="value" data-type={value === null || value === "" ? "blank" : typeof value}>
      {isWhole ? text : preview}
      {preview !== text && (
        <button type="button" className="link" onClick={() => setWhole(!isWhole)}>
          {isWhole ? "Less" : "More"}
        </button>
      )}
    </span>
  );
}

export function VectorButton({ text, onClick }: { text: string; onClick: () => void }) {
  return (
    <button type="button" className="link vector" title="Show the numbers" onClick={onClick}>
      {text}
    </button>
  );
}

interface Props {
  table: Table;
  nameOf?: (column: string) => string;
  cellValue?: (column: string, row: Row) => Value;
  /** Returns undefined for a cell that shows its plain value. */
  cell?: (column: string, row: Row) => ReactNode;
}

export function DataTable({
  table: { columns, rows },
  nameOf = String,
  cellValue = (column, row) => member(row, column),
  cell,
}: Props) {
  const [wanted, setStart] = useState(0);
  const start = wanted < rows.length ? wanted : 0;
  const shown = rows.slice(start, start + PAGE_ROWS);
  const classes = columns.map((column) =>
    shown.some((row) => ["number", "bigint"].includes(typeof cellValue(column, row)))
      ? "numeric"
      : undefined,
  );
  return (
    <>
      <div className="scroll" key={start}>
        <table>
          <thead>
            <tr>
              {columns.map((column, index) => (
                <th key={index} className={classes[index]}>
                  {nameOf(column)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {shown.map((row, position) => (
              <tr key={position}>
                {columns.map((column, index) => (
                  <td key={index} className={classes[index]}>
                    {cell?.(column, row) ?? <ValueText value={cellValue(column, row)} />}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {rows.length > PAGE_ROWS && (
        <footer className="bar end muted">
          {start + 1}–{start + shown.length} of {rows.length.toLocaleString("en")}
          <IconButton
            icon={ChevronLeft}
            label="Previous page"
            disabled={start === 0}
            onClick={() => setStart(start - PAGE_ROWS)}
          />
          <IconButton
            icon={ChevronRight}
            label="Next page"
            disabled={start + PAGE_ROWS >= rows.length}
            onClick={() => setStart(start + PAGE_ROWS)}
          />
        </footer>
      )}
    </>
  );
}
