// SPDX-License-Identifier: Apache-2.0
// A query result as a table or a graph, with an inspector for the selected element.
import { useQuery } from "@tanstack/react-query";
import { SearchX, Undo2 } from "lucide-react";
import { memo, useCallback, useEffect, useId, useRef, useState } from "react";
import type { Table } from "../api/client";
import { useApi } from "../api/context";
import type { Schema } from "../api/schema";
import { Segments } from "../ui/controls";
import { counted } from "../ui/format";
import { useLocation } from "../ui/location";
import { Empty, ErrorBoundary, Failure, Warnings } from "../ui/states";
import { useCaptions } from "./captions";
import { NodeSteps, useExploration } from "./exploration";
import { GraphView } from "./graph_view";
import { Inspector } from "./inspector";
import { CONNECTED_EDGES, type GraphElement, type GraphNode, ResultGraph } from "./model";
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
  /** The rows cannot be read again, so they would not show an edit. */
  isFixed?: boolean;
  /** The rows are being read again. */
  isOutdated?: boolean;
  /** The user has selected a node or an edge in the table. */
  onSelect?: () => void;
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

function summaryOf({ graph }: ResultGraph, isGraph: boolean, props: Props, isCut?: boolean) {
  const { table, elapsedMs, isSample } = props;
  return [
    isSample && "A sample of the graph",
    ...(isGraph
      ? [counted(graph.order, "node"), counted(graph.size, "edge")]
      : [counted(table.rows.length, "row")]),
    elapsedMs !== undefined && `${elapsedMs} ms`,
    isCut && isGraph && `connected by ${counted(CONNECTED_EDGES, "edge")} only`,
  ]
    .filter(Boolean)
    .join(" · ");
}

function UndoButton(props: { disabled: boolean; onClick: () => void }) {
  return (
    <button className="quiet" title="Ctrl Z" {...props}>
      <Undo2 /> Undo
    </button>
  );
}

function Rows(props: Props) {
  const { table, schema, prefersTable, isSample, isFixed, isOutdated } = props;
  const [model] = useState(() => new ResultGraph(schema, table.rows));
  const [hasNodes] = useState(model.graph.order > 0);
  const [view, setView] = useState(hasNodes && !prefersTable ? "Graph" : "Table");
  const isGraph = view === "Graph";
  const [colorBy, onColorBy] = useState("");
  const renderer = useRef<Renderer>(null);
  const { selected, select, expand, dismiss, undo, press, error } = useExploration(model, renderer);
  const connection = useConnection(model, isGraph, isSample);
  useCaptions();
  useEffect(() => model.update(table.rows), [model, table]);
  const onOpen = useCallback(
    (node: GraphNode) => {
      setView("Graph");
      expand(node);
    },
    [expand],
  );
  const choose = (element: GraphElement) => {
    select(element);
    props.onSelect?.();
  };
  const onClose = () => select(undefined);
  const onDismiss = isGraph ? dismiss : undefined;
  const image = isGraph ? () => renderer.current?.image() : undefined;
  return (
    <>
      <header className="bar">
        {hasNodes && (
          <Segments label="View" options={["Graph", "Table"]} value={view} onChange={setView} />
        )}
        <span className="muted grow" role="status">
          {summaryOf(model, isGraph, props, connection.data)}
        </span>
        {isGraph && <UndoButton disabled={!model.canUndo} onClick={undo} />}
        {hasNodes && <DisplayMenu {...{ model, schema, colorBy, onColorBy }} />}
        {!isOutdated && <DownloadMenu {...{ table, schema, image }} />}
      </header>
      <Failure error={error ?? connection.error} />
      <div className="split" onKeyDown={isGraph ? press : undefined}>
        <div className="column" aria-busy={!isGraph && isOutdated}>
          <ErrorBoundary key={view}>
            {isGraph ? (
              <GraphView
                {...{ model, colorBy, selected, onOpen }}
                ref={renderer}
                onClick={select}
              />
            ) : (
              <ResultTable table={table} schema={schema} onSelect={choose} />
            )}
          </ErrorBoundary>
        </div>
        {selected && (
          <Inspector {...{ schema, model, isFixed, onClose }} element={selected}>
            {selected.kind === "node" && (
              <NodeSteps model={model} node={selected} onExpand={onOpen} onDismiss={onDismiss} />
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
  // The picture and the selection stay if an edit takes the last row out of the result.
  const [hadRows] = useState(props.table.rows.length > 0);
  return hadRows || props.table.rows.length > 0 ? (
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

/** Reads the rows again after each write, as soon as the query page is shown. */
export function CurrentResults({
  table,
  reload,
  ...props
}: Props & { reload: (signal: AbortSignal) => Promise<Table> }) {
  const { data, error, isFetching } = useQuery({
    queryKey: [useId()],
    queryFn: ({ signal }) => reload(signal),
    initialData: table,
    enabled: (useLocation().get("page") ?? "query") === "query",
    staleTime: Infinity,
    gcTime: 0,
  });
  return (
    <>
      <Failure error={error} />
      <Results {...props} table={data} isOutdated={isFetching || !!error} />
    </>
  );
}
