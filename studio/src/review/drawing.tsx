// SPDX-License-Identifier: Apache-2.0
// The changed subgraph, or a part of each group if it is large.
import { useQuery } from "@tanstack/react-query";
import { Equal } from "lucide-react";
import { useMemo, useState } from "react";
import {
  type Change,
  type Group,
  loadGroup,
  type NamedNode,
  nodeOf,
  OPERATIONS,
  OUTCOMES,
  type Range,
  rowCount,
} from "../api/changes";
import type { GraphApi } from "../api/client";
import { useApi } from "../api/context";
import { loadSchema, type Schema } from "../api/schema";
import { GraphView } from "../graph/graph_view";
import {
  type Coloring,
  type GraphEdge,
  type GraphElement,
  type GraphNode,
  ResultGraph,
} from "../graph/model";
import { NodeName } from "../ui/changes";
import { counted, sentence } from "../ui/format";
import { Empty, ErrorBoundary, Loaded } from "../ui/states";
import { DiscussedRow } from "./comments";
import { keepsResult, type Review } from "./hooks";
import { Filters, type RowsProps, useFilter } from "./rows";

const DRAWN_ROWS = 300;
const DRAWN_GROUPS = 30;
/** Legible in both themes. */
const COLORS = { delete: "#e5566a", update: "#7470f0", insert: "#1fa97a", none: "#8b93a8" };

/** Starts the connected components apart, because the layout does not untangle them. */
function separateComponents({ graph }: ResultGraph) {
  const left = new Set(graph.nodes());
  for (const [index, first] of graph.nodes().entries()) {
    if (!left.has(first)) continue;
    const radius = 120 * Math.sqrt(graph.order - left.size);
    const component = new Set([first]);
    for (const key of component) {
      left.delete(key);
      graph.forEachNeighbor(key, (next) => component.add(next));
      graph.updateNodeAttribute(key, "x", (x = 0) => x + radius * Math.cos(2.4 * index));
      graph.updateNodeAttribute(key, "y", (y = 0) => y + radius * Math.sin(2.4 * index));
    }
  }
}

function subgraphOf(schema: Schema, changes: Change[]) {
  const model = new ResultGraph(schema, []);
  const changeOf = new Map<GraphElement, Change>();
  const put = ({ type, id, labels = [type], properties }: NamedNode, change?: Change) => {
    const key = `${schema.isTyped ? type : ""}:${id}`;
    const node: GraphNode = { kind: "node", key, id, labels, properties };
    if (change) changeOf.set(node, change);
    if (change || !model.graph.hasNode(key)) model.put(node);
    return key;
  };
  for (const change of changes) {
    const { ends, properties = {} } = change.after ?? change.before ?? {};
    if (!ends) {
      put(nodeOf(change), change);
      continue;
    }
    const [from, to] = ends;
    const edge: GraphEdge = {
      kind: "edge",
      id: change.id,
      type: change.type.name,
      source: from.id,
      target: to.id,
      properties,
    };
    changeOf.set(edge, change);
    model.link(edge, put(from), put(to));
  }
  separateComponents(model);
  const endpoints = model.graph.filterNodes((_, { element }) => !changeOf.has(element));
  const coloring: Coloring = {
    groups: [
      ...OPERATIONS.map((op) => ({
        name: sentence(OUTCOMES[op]),
        count: changes.filter((change) => change.op === op).length,
        color: COLORS[op],
      })),
      { name: "Other endpoints", count: endpoints.length, color: COLORS.none },
    ].filter((group) => group.count > 0),
    colorOf: (element) => COLORS[changeOf.get(element)?.op ?? "none"],
  };
  return { model, changeOf, coloring };
}

/** Each group gets an equal share of the rows, and a small group leaves the rest to the others. */
async function loadSample(api: GraphApi, range: Range, groups: Group[]) {
  const drawn = groups.slice(0, DRAWN_GROUPS).sort((a, b) => a.count - b.count);
  const changes: Change[] = [];
  for (const [index, group] of drawn.entries()) {
    const share = Math.floor((DRAWN_ROWS - changes.length) / (drawn.length - index));
    const page = await loadGroup(api, range, group, Math.min(share, group.count));
    changes.push(...page.changes);
  }
  return { schema: await loadSchema(api.at(range.commit ?? "")), changes };
}

function Subgraph({
  schema,
  changes,
  review,
}: {
  schema: Schema;
  changes: Change[];
  review?: Review;
}) {
  const { model, changeOf, coloring } = useMemo(
    () => subgraphOf(schema, changes),
    [schema, changes],
  );
  const [selected, select] = useState<GraphElement>();
  const change = selected && changeOf.get(selected);
  return (
    <>
      <GraphView
        label="Changed subgraph"
        model={model}
        coloring={coloring}
        selected={selected}
        onClick={select}
      />
      {selected && (
        <aside className="card selection" aria-label="Selection">
          {change ? (
            <DiscussedRow key={changes.indexOf(change)} change={change} review={review} />
          ) : (
            selected.kind === "node" && (
              <p className="bar">
                <span className="muted">{selected.labels.join(":")}</span>
                <NodeName node={{ ...selected, type: "" }} />
              </p>
            )
          )}
        </aside>
      )}
    </>
  );
}

export function Drawing({ proposal, review }: RowsProps) {
  const api = useApi();
  const { groups } = useFilter(proposal);
  const read = useQuery({
    queryKey: [api.graph, "subgraph", proposal.base, proposal.commit, groups],
    queryFn: () => loadSample(api, proposal, groups),
    enabled: groups.length > 0,
    staleTime: keepsResult,
    gcTime: 0,
  });
  const total = rowCount(groups);
  const drawn = read.data?.changes.length ?? total;
  return (
    <section className="card drawing">
      <header className="bar">
        <Filters proposal={proposal} />
        <span className="grow" />
        <span className="muted">
          {drawn < total && `Showing ${drawn} of `}
          {counted(total, "changed row")}
        </span>
      </header>
      {total === 0 ? (
        <Empty icon={Equal} title="No rows to draw" />
      ) : (
        <ErrorBoundary>
          <Loaded read={read}>{(sample) => <Subgraph {...sample} review={review} />}</Loaded>
        </ErrorBoundary>
      )}
    </section>
  );
}
