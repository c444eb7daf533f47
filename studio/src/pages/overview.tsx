// SPDX-License-Identifier: Apache-2.0
// What the query page offers before the first query: the types with their counts, and a sample.
import { useQuery } from "@tanstack/react-query";
import { ArrowRight, Waypoints } from "lucide-react";
import { useId, useState } from "react";
import { useApi } from "../api/context";
import type { GraphType, Schema } from "../api/schema";
import { edgesQuery, nodesQuery } from "../editor/languages";
import { labelColor } from "../graph/model";
import { CurrentResults } from "../graph/results";
import { nodesById, sampleIds } from "../graph/sample";
import { Dot } from "../ui/controls";
import { shorten } from "../ui/format";
import { Empty, Loaded } from "../ui/states";

/** Of nodes, and of edges. */
const FIRST_TYPES = 6;

interface Props {
  schema: Schema;
  showsSample: boolean;
  onSample: () => void;
  onRun: (query: string) => void;
}

export function TypeCounts({ schema, showsSample, onSample, onRun }: Props) {
  const [isWhole, setWhole] = useState(false);
  const [nodes = [], edges = []] = [schema.nodes, schema.edges].map((types) =>
    types.filter(({ count }) => count > 0).sort((a, b) => b.count - a.count),
  );
  const chips = (types: GraphType[], isEdge: boolean) =>
    types.slice(0, isWhole ? undefined : FIRST_TYPES).map(({ name, count }) => (
      <button
        key={name}
        className="chip"
        title={`Show ${name} ${isEdge ? "edges" : "nodes"}`}
        onClick={() => onRun(isEdge ? edgesQuery(name) : nodesQuery(name))}
      >
        {isEdge ? <ArrowRight /> : <Dot color={labelColor(schema, name)} />}
        {shorten(name, 32)} <span className="muted">{count.toLocaleString("en")}</span>
      </button>
    ));
  const rest = Math.max(0, nodes.length - FIRST_TYPES) + Math.max(0, edges.length - FIRST_TYPES);
  if (nodes.length + edges.length === 0) return null;
  return (
    <div className="row wrap type-counts" role="group" aria-label="Labels and edge types">
      <button className="chip" aria-pressed={showsSample} onClick={onSample}>
        <Waypoints />
        Sample
      </button>
      {chips(nodes, false)}
      {chips(edges, true)}
      {rest > 0 && (
        <button className="link" onClick={() => setWhole(!isWhole)}>
          {isWhole ? "Fewer" : `${rest.toLocaleString("en")} more`}
        </button>
      )}
    </div>
  );
}

export function Sample({ schema }: { schema: Schema }) {
  const api = useApi();
  const isEmpty = [...schema.nodes, ...schema.edges].every(({ count }) => count === 0);
  // A write must not replace what the user has explored, so only the values are read again.
  const read = useQuery({
    queryKey: [useId(), isEmpty],
    async queryFn() {
      const ids = await sampleIds(api, schema);
      return { ids, table: await nodesById(api, ids) };
    },
    staleTime: (query) => (query.state.data?.ids.length ? "static" : 0),
    gcTime: 0,
  });
  return (
    <Loaded read={read}>
      {({ ids, table }) =>
        table.rows.length > 0 ? (
          <CurrentResults
            key={read.dataUpdatedAt}
            reload={() => nodesById(api, ids)}
            table={table}
            schema={schema}
            isSample
          />
        ) : (
          <Empty icon={Waypoints} title="There are no nodes to show">
            <p>
              Load some with <kbd>braid load</kbd>, or run a <kbd>CREATE</kbd> statement.
            </p>
          </Empty>
        )
      }
    </Loaded>
  );
}
