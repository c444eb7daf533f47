// SPDX-License-Identifier: Apache-2.0
import dagre from "@dagrejs/dagre";
import { KeyRound, Shapes } from "lucide-react";
import { useMemo, useState } from "react";
import { useRead } from "../api/context";
import {
  type Arrow,
  countArrows,
  type GraphType,
  type Schema,
  withProperties,
} from "../api/schema";
import { labelColor } from "../graph/model";
import { Dot, PageHeading, Segments } from "../ui/controls";
import { counted } from "../ui/format";
import { Empty, Failure, Loaded } from "../ui/states";

interface Point {
  x: number;
  y: number;
}
interface Box extends Point {
  type: GraphType;
  isEdge: boolean;
  /** Undefined while the edges are being counted. */
  count?: number;
  width: number;
  height: number;
}

/** The overview of a larger diagram leaves out the properties, which would be too small to read. */
const LEGIBLE = { width: 1700, height: 1000 };

/** Of a schemaless graph, whose labels can form any number of pairs. */
const ARROWS_MAX = 60;

/** The pairs that an edge type joins, each with its own count. */
function arrowsOf(schema: Schema, type: GraphType, counts?: Arrow[]) {
  const own = counts?.filter((arrow) => arrow.type === type.name);
  if (own && !schema.isTyped) return own;
  const isKnown = schema.isTyped && (type.pairs.length === 1 || type.count === 0);
  return type.pairs.map(([from, to]) => {
    const count = own && (own.find((arrow) => arrow.from === from && arrow.to === to)?.count ?? 0);
    return { from, to, count: isKnown ? type.count : count };
  });
}

/** The types and arrows to draw. `isCut` if these are only the arrows with the most edges. */
function partsOf(schema: Schema, counts?: Arrow[]) {
  const all = schema.edges.flatMap((type) =>
    arrowsOf(schema, type, counts).map((arrow) => ({ ...arrow, type })),
  );
  if (schema.isTyped || all.length <= ARROWS_MAX) {
    const loose = schema.edges.filter((type) => !all.some((arrow) => arrow.type === type));
    return { nodes: schema.nodes, arrows: all, loose, isCut: false };
  }
  const arrows = all.sort((a, b) => (b.count ?? 0) - (a.count ?? 0)).slice(0, ARROWS_MAX);
  const ends = new Set(arrows.flatMap(({ from, to }) => [from, to]));
  return {
    nodes: schema.nodes.filter(({ name }) => ends.has(name)),
    arrows,
    loose: [],
    isCut: true,
  };
}

/** Edge types are boxes too, because they have properties. */
function layOut({ nodes, arrows, loose }: ReturnType<typeof partsOf>, isBrief = false) {
  const graph = new dagre.graphlib.Graph();
  graph.setGraph({
    rankdir: "LR",
    nodesep: isBrief ? 10 : 36,
    edgesep: isBrief ? 10 : 30,
    ranksep: isBrief ? 26 : 70,
    marginx: 28,
    marginy: 28,
  });
  const boxes: Box[] = [];
  const add = (key: string, type: GraphType, isEdge: boolean, count?: number) => {
    const properties = isBrief ? [] : type.properties;
    const rows = properties.length;
    const capitals = type.name.replace(/\P{Lu}/gu, "").length;
    const letters = type.name.length + capitals / 4 + type.count.toLocaleString("en").length;
    const titleWidth = Math.min(280, (isEdge ? 40 : 58) + 7.5 * letters);
    const box = {
      type: { ...type, properties },
      isEdge,
      count,
      x: 0,
      y: 0,
      width: Math.max(titleWidth, isBrief ? 0 : isEdge ? 160 : 220),
      height: 38 + (rows > 0 ? 26 * rows + 8 : 0),
    };
    boxes.push(box);
    graph.setNode(key, box);
  };
  for (const type of nodes) add(`node ${type.name}`, type, false, type.count);
  for (const type of loose) add(`edge ${boxes.length}`, type, true, type.count);
  for (const arrow of arrows) {
    const [from, to, key] = [`node ${arrow.from}`, `node ${arrow.to}`, `edge ${boxes.length}`];
    if (!graph.hasNode(from) || !graph.hasNode(to)) continue;
    add(key, arrow.type, true, arrow.count);
    graph.setEdge(from, key, {});
    graph.setEdge(key, to, { hasArrow: true });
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

function Diagram({ schema, counts, fits }: { schema: Schema; counts?: Arrow[]; fits: boolean }) {
  const { boxes, lines, width, height, isBrief, isCut } = useMemo(() => {
    const parts = partsOf(schema, counts);
    const whole = layOut(parts);
    const isBrief = fits && (whole.width > LEGIBLE.width || whole.height > LEGIBLE.height);
    return { ...(isBrief ? layOut(parts, true) : whole), isBrief, isCut: parts.isCut };
  }, [schema, counts, fits]);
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
        {boxes.map(({ type, isEdge, count, x, y, ...size }, index) => (
          <foreignObject key={index} x={x - size.width / 2} y={y - size.height / 2} {...size}>
            <div className="type" data-edge={isEdge}>
              <header className="row">
                {!isEdge && <Dot color={labelColor(schema, type.name)} />}
                <strong className="grow clip" title={type.name}>
                  {type.name}
                </strong>
                <span className="muted small">{count?.toLocaleString("en")}</span>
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
      <p className="legend muted small">
        {isCut && `Only ${ARROWS_MAX} arrows and their labels are drawn. `}
        {isBrief && "Full size also shows the properties."}
      </p>
    </div>
  );
}

export function SchemaPage({ schema }: { schema: Schema }) {
  const [view, setView] = useState("Overview");
  const complete = useRead(["properties", schema], (api) => withProperties(api, schema));
  const counts = useRead(["arrows", schema], (api) => countArrows(api, schema));
  const hint = schema.isTyped
    ? `${counted(schema.nodes.length, "node type")} and ${counted(schema.edges.length, "edge type")}.`
    : "This graph is schemaless. The properties are those that its rows have.";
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
        <Failure error={counts.error} />
        {view === "Source" ? (
          <pre className="scroll mono">{schema.source}</pre>
        ) : (
          <Loaded read={complete}>
            {(data) => <Diagram schema={data} counts={counts.data} fits={view === "Overview"} />}
          </Loaded>
        )}
      </section>
    </>
  );
}
