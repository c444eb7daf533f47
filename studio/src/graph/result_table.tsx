// SPDX-License-Identifier: Apache-2.0
// A result as a table. Nodes and edges appear by name, with their properties.
import { ArrowRight, SearchX } from "lucide-react";
import { useMemo } from "react";
import type { Table } from "../api/client";
import { isRow, member, type Row, stringify, type Value } from "../api/json";
import type { Schema } from "../api/schema";
import { Dot } from "../ui/controls";
import { DataTable, ValueText } from "../ui/data_table";
import { Empty } from "../ui/states";
import { captionOf, elementOf, type GraphElement, labelColor } from "./model";

const PROPERTY_COLUMNS_MAX = 60;
/** A longer list or path is shown as a value. */
const LISTED_ELEMENTS_MAX = 50;
const PREVIEW_LENGTH = 80;

interface Props {
  table: Table;
  schema: Schema;
  onSelect: (element: GraphElement) => void;
}
/** A column of the result, or one property of the elements in it. */
interface Column {
  source: string;
  property?: string;
  /** The properties have their own columns. */
  isSpread: boolean;
}

const typeOf = (element: GraphElement) =>
  element.kind === "edge" ? element.type : element.labels[0];
const filled = ({ properties }: GraphElement) =>
  Object.entries(properties).filter(([, value]) => value !== null);

/** Elements of one type get a column for each of their properties, after the result's own. */
function columnsOf({ columns, rows }: Table, schema: Schema): Column[] {
  const [own, spread]: [Column[], Column[]] = [[], []];
  for (const source of columns) {
    const [types, names] = [new Set<string | undefined>(), new Set<string>()];
    for (const row of rows) {
      const element = elementOf(schema, row[source]);
      if (!element) continue;
      types.add(typeOf(element));
      for (const [name] of filled(element)) names.add(name);
    }
    const isSpread = types.size === 1 && names.size <= PROPERTY_COLUMNS_MAX;
    own.push({ source, isSpread });
    if (isSpread) for (const property of names) spread.push({ source, property, isSpread });
  }
  return [...own, ...spread];
}

/** The elements of a path in its order, or of a list that has nothing else. */
function sequenceOf(schema: Schema, value: Value): GraphElement[] | undefined {
  let items = value;
  if (isRow(value) && Object.keys(value).length === 2) {
    const { nodes, edges } = value;
    if (Array.isArray(nodes) && Array.isArray(edges) && nodes.length === edges.length + 1)
      items = nodes.flatMap((node, index) => [node, ...edges.slice(index, index + 1)]);
  }
  if (!Array.isArray(items) || items.length === 0 || items.length > LISTED_ELEMENTS_MAX) return;
  const elements = items.map((item) => elementOf(schema, item));
  return elements.every((one) => one !== undefined) ? elements : undefined;
}

const headingOf = ({ source, property }: Column) =>
  property === undefined ? source : `${source}.${property}`;

function valueIn(schema: Schema, row: Row, { source, property }: Column): Value {
  const value = member(row, source);
  return property === undefined ? value : member(elementOf(schema, value)?.properties, property);
}

const nameOfElement = (element: GraphElement) =>
  element.kind === "node" ? captionOf(element) : element.type;

/** Returns the headings and then the rows of the table, with whole values instead of previews. */
export function recordsOf(table: Table, schema: Schema): Value[][] {
  const columns = columnsOf(table, schema);
  const shown = (row: Row, column: Column): Value => {
    const value = valueIn(schema, row, column);
    if (column.property !== undefined) return value;
    const element = elementOf(schema, value);
    if (!element) return sequenceOf(schema, value)?.map(nameOfElement).join(", ") ?? value;
    if (column.isSpread) return nameOfElement(element);
    const labels = element.kind === "node" ? element.labels : [];
    return [nameOfElement(element), ...labels, stringify(Object.fromEntries(filled(element)))].join(
      " ",
    );
  };
  return [
    columns.map(headingOf),
    ...table.rows.map((row) => columns.map((one) => shown(row, one))),
  ];
}

function ElementButton({
  schema,
  element,
  onSelect,
  hasArrow = true,
}: Omit<Props, "table"> & { element: GraphElement; hasArrow?: boolean }) {
  return (
    <button className="chip" title={typeOf(element)} onClick={() => onSelect(element)}>
      {element.kind === "node" && <Dot color={labelColor(schema, element.labels[0])} />}
      {element.kind === "edge" && hasArrow && <ArrowRight />}
      {nameOfElement(element)}
    </button>
  );
}

function PropertyList({ element }: { element: GraphElement }) {
  return (
    <p className="properties small">
      {filled(element).map(([name, value]) => (
        <span key={name}>
          <bdi className="muted">{name}</bdi> <ValueText value={value} length={PREVIEW_LENGTH} />
        </span>
      ))}
    </p>
  );
}

export function ResultTable({ table, ...props }: Props) {
  const { schema } = props;
  const columns = useMemo(() => columnsOf(table, schema), [table, schema]);
  const columnAt = (index: string) => columns[Number(index)] ?? { source: "", isSpread: false };
  const cellValue = (index: string, row: Row) => valueIn(schema, row, columnAt(index));
  const nameOf = (index: string) => headingOf(columnAt(index));
  const cell = (index: string, row: Row) => {
    const { property, isSpread } = columnAt(index);
    const value = cellValue(index, row);
    if (property !== undefined)
      return (
        <span className="property">
          <ValueText value={value} length={PREVIEW_LENGTH} />
        </span>
      );
    const element = elementOf(schema, value);
    if (element)
      return (
        <>
          <ElementButton {...props} element={element} />
          {!isSpread && element.kind === "node" && (
            <bdi className="muted small labels">{element.labels.join(", ")}</bdi>
          )}
          {!isSpread && <PropertyList element={element} />}
        </>
      );
    const sequence = sequenceOf(schema, value);
    return (
      sequence && (
        <div className="row wrap">
          {/* A path may follow an edge against its direction. */}
          {sequence.map((one, place) => (
            <ElementButton key={place} {...props} element={one} hasArrow={false} />
          ))}
        </div>
      )
    );
  };
  if (table.rows.length === 0)
    return <Empty icon={SearchX} title="The query no longer returns any row" />;
  // The columns are numbered, because a result may itself have a column such as n.name.
  const numbered = { columns: Object.keys(columns), rows: table.rows };
  return <DataTable table={numbered} {...{ nameOf, cellValue, cell }} />;
}
