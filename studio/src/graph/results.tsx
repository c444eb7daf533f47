// SPDX-License-Identifier: Apache-2.0
// A query result as a table or a graph, with an inspector for the selected element.
import { useQuery } from "@tanstack/react-query";
import { SearchX, Undo2 } from "lucide-react";
import { memo, useCallback, useId, useRef, useState } from "react";
import type { Table } from "../api/client";
import { useApi } from "../api/context";
import type { Schema } from "../api/schema";
import { Segments } from "../ui/controls";
import { counted } from "../ui/format";
import { Empty, ErrorBoundary, Failure, Warnings } from "../ui/states";
import { useCaptions } from "./captions";
import { NodeSteps, useExploration } from "./exploration";
import { GraphView } from "./graph_view";
import { Inspector } from "./inspector";
import { CONNECTED_EDGES, type GraphNode, ResultGraph } from "./model";
import type { Renderer } from "./renderer";
import { DisplayMenu, DownloadMenu, useConnects } from "./result_menus";
import { ResultTable } from "./result_table";

interface Props {
  table: Table;
  schema: Schema;
  elapsedMs?: number;
  prefersTable?: boolean;
  /** The rows are nodes that the studio has chosen, and always get their edges. */
  isSample?: boolean;
}

/** Keeps the edges between the nodes of `model` in step with its nodes and the user's choice. */
function useConnection(model: ResultGraph, isShown: boolean, isSample = false) {
  const api = useApi();
  const connects = useConnects() || isSample;
  return useQuery({
    queryKey: [useId(), connects, model.revision],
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

function Rows(props: Props) {
  const { table, schema, prefersTable, isSample } = props;
  const [model] = useState(() => new ResultGraph(schema, table.rows));
  const [hasNodes] = useState(model.graph.order > 0);
  const [view, setView] = useState(hasNodes && !prefersTable ? "Graph" : "Table");
  const isGraph = view === "Graph";
  const [colorBy, onColorBy] = useState("");
  const renderer = useRef<Renderer>(null);
  const { selected, select, expand, dismiss, undo, press, error } = useExploration(model, renderer);
  const connection = useConnection(model, isGraph, isSample);
  useCaptions();
  const open = useCallback(
    (node: GraphNode) => {
      setView("Graph");
      expand(node);
    },
    [expand],
  );
  return (
    <>
      <header className="bar">
        {hasNodes && (
          <Segments label="View" options={["Graph", "Table"]} value={view} onChange={setView} />
        )}
        <span className="muted grow" role="status">
          {isSample && "A sample of the graph · "}
          {summaryOf(model, isGraph, props)}
          {connection.data && isGraph && ` · connected by ${counted(CONNECTED_EDGES, "edge")} only`}
        </span>
        {isGraph && (
          <button className="quiet" disabled={!model.canUndo} title="Ctrl Z" onClick={undo}>
            <Undo2 />
            Undo
          </button>
        )}
        {hasNodes && <DisplayMenu {...{ model, schema, colorBy, onColorBy }} />}
        <DownloadMenu table={table} image={isGraph ? () => renderer.current?.image() : undefined} />
      </header>
      <Failure error={error ?? connection.error} />
      <div className="split" onKeyDown={isGraph ? press : undefined}>
        <div className="column">
          <ErrorBoundary key={view}>
            {isGraph ? (
              <GraphView
                ref={renderer}
                {...{ model, colorBy, selected }}
                onClick={select}
                onOpen={open}
              />
            ) : (
              <ResultTable table={table} schema={schema} onSelect={select} />
            )}
          </ErrorBoundary>
        </div>
        {selected && (
          <Inspector {...{ schema, model }} element={selected} onClose={() => select(undefined)}>
            {selected.kind === "node" && (
              <NodeSteps
                model={model}
                node={selected}
                onExpand={open}
                onDismiss={isGraph ? dismiss : undefined}
              />
            )}
          </Inspector>
        )}
      </div>
    </>
  );
}

/** The graph is built once, so give each result its own key. */
export const Results = memo(function Results(props: Props) {
  const warnings = <Warnings warnings={props.table.warnings} />;
  return props.table.rows.length > 0 ? (
    <>
      {warnings}
      <Rows {...props} />
    </>
  ) : (
    <Empty icon={SearchX} title="No results">
      {warnings}
    </Empty>
  );
});
