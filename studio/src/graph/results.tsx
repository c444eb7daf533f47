// SPDX-License-Identifier: Apache-2.0
// A query result as a table or a graph, with an inspector for the selected element.
import { useMutation, useQuery } from "@tanstack/react-query";
import { ArrowRight, SearchX, Waypoints } from "lucide-react";
import { memo, useCallback, useId, useRef, useState } from "react";
import type { Table } from "../api/client";
import { useApi } from "../api/context";
import type { Schema } from "../api/schema";
import { Dot, Segments } from "../ui/controls";
import { DataTable } from "../ui/data_table";
import { counted } from "../ui/format";
import { Empty, ErrorBoundary, Failure } from "../ui/states";
import { useCaptions } from "./captions";
import { GraphView } from "./graph_view";
import { Inspector } from "./inspector";
import {
  captionOf,
  CONNECTED_EDGES,
  elementOf,
  type GraphElement,
  type GraphNode,
  labelColor,
  ResultGraph,
} from "./model";
import type { Renderer } from "./renderer";
import { DisplayMenu, DownloadMenu, useConnects } from "./result_menus";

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

/** Keeps the edges between the nodes of `model` in step with its nodes and the user's choice. */
function useConnection(model: ResultGraph, isShown: boolean) {
  const api = useApi();
  const connects = useConnects();
  return useQuery({
    queryKey: [useId(), connects, model.graph.order],
    queryFn({ signal }) {
      if (connects) return model.connect(api, signal);
      model.disconnect();
      return false;
    },
    enabled: isShown,
    staleTime: "static",
    gcTime: 0,
  });
}

function summaryOf({ graph }: ResultGraph, isGraph: boolean, { table, elapsedMs }: Props) {
  const parts = isGraph
    ? [counted(graph.order, "node"), counted(graph.size, "edge")]
    : [counted(table.rows.length, "row")];
  return [...parts, ...(elapsedMs === undefined ? [] : [`${elapsedMs} ms`])].join(" · ");
}

/** The graph is built once, so give each result its own key. */
export const Results = memo(function Results(props: Props) {
  const { table, schema, prefersTable } = props;
  const api = useApi();
  const [model] = useState(() => new ResultGraph(schema, table.rows));
  const hasNodes = model.graph.order > 0;
  const [view, setView] = useState(hasNodes && !prefersTable ? "Graph" : "Table");
  const isGraph = view === "Graph";
  const [colorBy, onColorBy] = useState("");
  const [selected, setSelected] = useState<GraphElement>();
  const renderer = useRef<Renderer>(null);
  const connection = useConnection(model, isGraph);
  useCaptions();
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
  return (
    <>
      <header className="bar">
        {hasNodes && (
          <Segments label="View" options={["Graph", "Table"]} value={view} onChange={setView} />
        )}
        <span className="muted grow" role="status">
          {summaryOf(model, isGraph, props)}
          {connection.data && isGraph && ` · connected by ${counted(CONNECTED_EDGES, "edge")} only`}
        </span>
        {hasNodes && <DisplayMenu {...{ model, schema, colorBy, onColorBy }} />}
        <DownloadMenu table={table} image={isGraph ? () => renderer.current?.image() : undefined} />
      </header>
      <Failure error={error ?? connection.error} />
      <div className="split">
        <div className="column">
          <ErrorBoundary key={view}>
            {isGraph ? (
              <GraphView ref={renderer} {...{ model, colorBy, selected }} onClick={open} />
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
