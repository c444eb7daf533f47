// SPDX-License-Identifier: Apache-2.0
// A query result as a table or a graph, with an inspector for the selected element.
import { useMutation } from "@tanstack/react-query";
import { ArrowRight, Palette, SearchX, Waypoints } from "lucide-react";
import { memo, useCallback, useState } from "react";
import type { Table } from "../api/client";
import { useApi } from "../api/context";
import type { Schema } from "../api/schema";
import { Dot, Segments, Select } from "../ui/controls";
import { DataTable } from "../ui/data_table";
import { counted } from "../ui/format";
import { Empty, ErrorBoundary, Failure } from "../ui/states";
import { GraphView } from "./graph_view";
import { Inspector } from "./inspector";
import {
  captionOf,
  elementOf,
  type GraphElement,
  type GraphNode,
  labelColor,
  ResultGraph,
} from "./model";

function ElementButton({
  schema,
  element,
  onClick,
}: {
  schema: Schema;
  element: GraphElement;
  onClick: (element: GraphElement) => void;
}) {
  return (
    <button className="chip" onClick={() => onClick(element)}>
      {element.kind === "edge" ? (
        <>
          <ArrowRight />
          {element.type}
        </>
      ) : (
        <>
          <Dot color={labelColor(schema, element.labels[0])} />
          {captionOf(element)}
        </>
      )}
    </button>
  );
}

function ColorChoice({
  model,
  ...choice
}: {
  model: ResultGraph;
  value: string;
  onChange: (property: string) => void;
}) {
  const names = model.graph.mapNodes((_, { element }) => Object.keys(element.properties)).flat();
  return (
    <Select
      icon={Palette}
      label="Colour by"
      options={["", ...names]}
      nameOf={(name) => name || "Type"}
      {...choice}
    />
  );
}

interface Props {
  table: Table;
  schema: Schema;
  elapsedMs?: number;
  prefersTable?: boolean;
}

function ResultTable({
  table,
  schema,
  onSelect,
}: Props & { onSelect: (element: GraphElement) => void }) {
  return (
    <DataTable
      table={table}
      cell={(column, row) => {
        const element = elementOf(schema, row[column]);
        return element && <ElementButton schema={schema} element={element} onClick={onSelect} />;
      }}
    />
  );
}

/** The graph is built once, so give each result its own key. */
export const Results = memo(function Results({ table, schema, elapsedMs, prefersTable }: Props) {
  const api = useApi();
  const [model] = useState(() => new ResultGraph(schema, table.rows));
  const { order, size } = model.graph;
  const [view, setView] = useState(order > 0 && !prefersTable ? "Graph" : "Table");
  const [colorBy, setColorBy] = useState("");
  const [selected, setSelected] = useState<GraphElement>();
  const { mutate: expand, error } = useMutation({
    mutationFn: (node: GraphNode) => model.expand(api, node),
  });
  const open = useCallback(
    (element?: GraphElement) => {
      setView("Graph");
      setSelected(element);
      if (element?.kind === "node") expand(element);
    },
    [expand],
  );
  if (table.rows.length === 0) return <Empty icon={SearchX} title="No results" />;
  const expansion = selected?.kind === "node" ? model.expansions.get(selected.key) : undefined;
  const summary =
    view === "Graph"
      ? [counted(order, "node"), counted(size, "edge")]
      : [counted(table.rows.length, "row")];
  if (elapsedMs !== undefined) summary.push(`${elapsedMs} ms`);
  return (
    <>
      <header className="bar">
        {order > 0 && (
          <Segments label="View" options={["Graph", "Table"]} value={view} onChange={setView} />
        )}
        <span className="muted grow" role="status">
          {summary.join(" · ")}
        </span>
        {view === "Graph" && <ColorChoice model={model} value={colorBy} onChange={setColorBy} />}
      </header>
      <Failure error={error} />
      <div className="split">
        <div className="column">
          <ErrorBoundary key={view}>
            {view === "Graph" ? (
              <GraphView model={model} colorBy={colorBy} selected={selected} onClick={open} />
            ) : (
              <ResultTable table={table} schema={schema} onSelect={setSelected} />
            )}
          </ErrorBoundary>
        </div>
        {selected && (
          <Inspector
            element={selected}
            schema={schema}
            model={model}
            onClose={() => setSelected(undefined)}
          >
            <button disabled={expansion?.hasMore === false} onClick={() => open(selected)}>
              <Waypoints />
              {expansion?.hasMore ? "Expand more" : "Expand"}
            </button>
          </Inspector>
        )}
      </div>
    </>
  );
});
