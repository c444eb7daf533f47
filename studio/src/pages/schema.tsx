// SPDX-License-Identifier: Apache-2.0
import dagre from "@dagrejs/dagre";
import { KeyRound, Shapes } from "lucide-react";
import { useMemo, useState } from "react";
import { useRead } from "../api/context";
import { type GraphType, SAMPLED_ROWS, type Schema, withSamples } from "../api/schema";
import { labelColor } from "../graph/model";
import { Dot, PageHeading, Segments } from "../ui/controls";
import { counted } from "../ui/format";
import { Empty, Loaded } from "../ui/states";

interface Point {
  x: number;
  y: number;
}
interface Box extends Point {
  type: GraphType;
  isEdge: boolean;
  width: number;
  height: number;
}

/** Edge types are boxes too, because they have properties. */
function layOut(schema: Schema) {
  const graph = new dagre.graphlib.Graph();
  graph.setGraph({
    rankdir: "LR",
    nodesep: 36,
    ranksep: 70,
    edgesep: 30,
    marginx: 28,
    marginy: 28,
  });
  const boxes: Box[] = [];
  const add = (key: string, type: GraphType, isEdge: boolean) => {
    const rows = type.properties.length;
    const box = {
      type,
      isEdge,
      x: 0,
      y: 0,
      width: isEdge ? 160 : 220,
      height: 38 + (rows > 0 ? 26 * rows + 8 : 0),
    };
    boxes.push(box);
    graph.setNode(key, box);
  };
  for (const type of schema.nodes) add(`node ${type.name}`, type, false);
  for (const type of schema.edges) {
    if (type.pairs.length === 0) add(`edge ${boxes.length}`, type, true);
    for (const pair of type.pairs) {
      const [from, to, key] = [`node ${pair[0]}`, `node ${pair[1]}`, `edge ${boxes.length}`];
      if (!graph.hasNode(from) || !graph.hasNode(to)) continue;
      add(key, type, true);
      graph.setEdge(from, key, {});
      graph.setEdge(key, to, { hasArrow: true });
    }
  }
  dagre.layout(graph);
  const lines = graph
    .edges()
    .map((edge) => graph.edge(edge) as { points: Point[]; hasArrow?: boolean });
  const { width, height } = graph.graph() as { width: number; height: number };
  return { boxes, lines, width, height };
}

function curveThrough(points: Point[]): string {
  return points
    .map(({ x, y }, index) => {
      const next = points[index + 1];
      if (index === 0) return `M${x},${y}`;
      return next ? `Q${x},${y} ${(x + next.x) / 2},${(y + next.y) / 2}` : `L${x},${y}`;
    })
    .join("");
}

function Diagram({ schema, fits }: { schema: Schema; fits: boolean }) {
  const { boxes, lines, width, height } = useMemo(() => layOut(schema), [schema]);
  if (boxes.length === 0) return <Empty icon={Shapes} title="This graph has no types yet" />;
  return (
    <div className="scroll dotted diagram" data-fits={fits}>
      <svg
        width={width}
        height={height}
        viewBox={`0 0 ${width} ${height}`}
        aria-label="Schema diagram"
      >
        <marker id="arrow" markerWidth="7" markerHeight="6" refX="7" refY="3" orient="auto">
          <polygon points="0,0 7,3 0,6" />
        </marker>
        {lines.map(({ points, hasArrow }, index) => (
          <path
            key={index}
            d={curveThrough(points)}
            markerEnd={hasArrow ? "url(#arrow)" : undefined}
          />
        ))}
        {boxes.map(({ type, isEdge, x, y, ...size }, index) => (
          <foreignObject key={index} x={x - size.width / 2} y={y - size.height / 2} {...size}>
            <div className="type" data-edge={isEdge}>
              <header className="row">
                {!isEdge && <Dot color={labelColor(schema, type.name)} />}
                <strong className="grow clip" title={type.name}>
                  {type.name}
                </strong>
                <span className="muted small">{type.count.toLocaleString("en")}</span>
              </header>
              {type.properties.map((property) => (
                <p className="row" key={property.name} title={`${property.name} ${property.type}`}>
                  <span className="clip">{property.name}</span>
                  {property.isKey && <KeyRound aria-label="Key" />}
                  <span className="muted mono clip grow numeric">{property.type}</span>
                </p>
              ))}
            </div>
          </foreignObject>
        ))}
      </svg>
    </div>
  );
}

export function SchemaPage({ schema }: { schema: Schema }) {
  const [view, setView] = useState("Overview");
  const sampled = useRead(["samples", schema], (api) => withSamples(api, schema));
  const hint = schema.isTyped
    ? `${counted(schema.nodes.length, "node type")} and ${counted(schema.edges.length, "edge type")}.`
    : `This graph is schemaless. The diagram samples ${SAMPLED_ROWS} rows of each label and edge type.`;
  return (
    <>
      <PageHeading title="Schema" hint={hint}>
        <Segments
          label="View"
          options={["Overview", "Full size", ...(schema.isTyped ? ["Source"] : [])]}
          value={view}
          onChange={setView}
        />
      </PageHeading>
      <section className="card fill">
        {view === "Source" ? (
          <pre className="scroll mono">{schema.source}</pre>
        ) : (
          <Loaded read={sampled}>
            {(data) => <Diagram schema={data} fits={view === "Overview"} />}
          </Loaded>
        )}
      </section>
    </>
  );
}
