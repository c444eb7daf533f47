// SPDX-License-Identifier: Apache-2.0
// Finds the nodes and edges in query results, and collects them in a graph for drawing.
import { MultiDirectedGraph } from "graphology";
import { type GraphApi, identifier } from "../api/client";
import { isRow, member, type Row, textOf, type Value } from "../api/json";
import type { Schema } from "../api/schema";
import { paletteColor } from "../ui/theme";
import { briefText } from "../ui/vectors";
import { captionFor } from "./captions";

export interface GraphNode {
  kind: "node";
  /** Unique in the graph. In a typed graph, `id` is unique only within a type. */
  key: string;
  id: string;
  labels: string[];
  properties: Row;
}
export interface GraphEdge {
  kind: "edge";
  id: string;
  type: string;
  source: string;
  target: string;
  properties: Row;
}
export type GraphElement = GraphNode | GraphEdge;
export interface NodeAttributes {
  element: GraphNode;
  x: number;
  y: number;
}
export interface EdgeAttributes {
  element: GraphEdge;
  /** Found by connect(), and not in the result. */
  isImplied: boolean;
}
export interface Coloring {
  /** The legend. */
  groups: { name: string; count: number; color: string }[];
  /** Undefined stands for the neutral colour. */
  colorOf: (element: GraphElement) => string | undefined;
}

export const EXPANDED_EDGES = 100;
export const CONNECTED_EDGES = 10_000;
const SYSTEM_MEMBERS = ["@id", "@labels", "@type", "@src", "@dst"];

function makeNode(schema: Schema, id: string, labels: string[], properties: Row = {}): GraphNode {
  return { kind: "node", key: `${schema.isTyped ? labels[0] : ""}:${id}`, id, labels, properties };
}

export function elementOf(schema: Schema, value: Value | undefined): GraphElement | undefined {
  if (!isRow(value) || typeof value["@id"] !== "string") return;
  const { "@id": id, "@labels": labels, "@type": type, "@src": source, "@dst": target } = value;
  const properties = Object.fromEntries(
    Object.entries(value).filter(([name]) => !SYSTEM_MEMBERS.includes(name)),
  );
  if (Array.isArray(labels)) return makeNode(schema, id, labels.map(textOf), properties);
  if (typeof source === "string" && typeof target === "string") {
    return typeof type === "string"
      ? { kind: "edge", id, type, source, target, properties }
      : undefined;
  }
  // .gq returns a node without its type, which the names of its properties usually determine.
  const owners = schema.nodes.filter((owner) =>
    Object.keys(properties).every((name) => owner.properties.some((one) => one.name === name)),
  );
  return schema.isTyped && owners.length === 1
    ? makeNode(
        schema,
        id,
        owners.map(({ name }) => name),
        properties,
      )
    : undefined;
}

function elementsIn(schema: Schema, value: Value): GraphElement[] {
  if (typeof value !== "object" || value === null) return [];
  const element = elementOf(schema, value);
  return element ? [element] : Object.values(value).flatMap((item) => elementsIn(schema, item));
}

export function captionOf({ labels, properties, id }: GraphNode): string {
  return captionFor(labels, properties, id);
}

export function labelColor(schema: Schema, label: string | undefined): string {
  return paletteColor(schema.nodes.findIndex((type) => type.name === label));
}

/** A Cypher clause that binds `n` to the node or edge, given the parameter `id`. */
export function matchElement(schema: Schema, element: GraphElement): string {
  if (element.kind === "edge")
    return `MATCH ()-[n:${identifier(element.type)}]->() WHERE id(n) = $id`;
  const label = schema.isTyped ? `:${identifier(element.labels[0] ?? "")}` : "";
  return `MATCH (n${label}) WHERE id(n) = $id`;
}

export class ResultGraph {
  readonly graph = new MultiDirectedGraph<NodeAttributes, EdgeAttributes>();
  /** For each expanded node, the number of edges read and whether it has more. */
  expansions = new Map<string, { count: number; hasMore: boolean }>();
  /** Increases with each expansion, dismissal and undo. */
  revision = 0;
  private readonly undos: (() => void)[] = [];

  constructor(
    private readonly schema: Schema,
    rows: Row[],
  ) {
    this.add(rows);
  }

  get canUndo() {
    return this.undos.length > 0;
  }

  has(element: GraphElement): boolean {
    return element.kind === "node"
      ? this.graph.hasNode(element.key)
      : this.keyOfEdge(element) !== undefined;
  }

  async expand(api: GraphApi, node: GraphNode) {
    const { graph } = this;
    const expansion = this.expansions.get(node.key);
    const { count = 0, hasMore = true } = expansion ?? {};
    if (!hasMore) return;
    const wasDrawn = this.has(node);
    const { rows } = await api.cypher(
      `${matchElement(this.schema, node)} MATCH (n)-[r]-(m)
       RETURN n, r, m ORDER BY elementId(r) SKIP $skip LIMIT ${EXPANDED_EDGES + 1}`,
      { id: node.id, skip: count },
    );
    // Another step has overtaken this one.
    if (wasDrawn !== this.has(node) || expansion !== this.expansions.get(node.key)) return;
    const nodes = new Set(graph.nodes());
    const edges = new Set(graph.filterEdges((_, edge) => !edge.isImplied));
    const implied = new Set(graph.filterEdges((_, edge) => edge.isImplied));
    if (!wasDrawn) this.put(node);
    this.add(rows.slice(0, EXPANDED_EDGES), graph.getNodeAttributes(node.key));
    const newNodes = graph.filterNodes((key) => !nodes.has(key));
    const newEdges = graph
      .filterEdges((key, edge) => !edge.isImplied && !edges.has(key))
      .map((key) => ({ key, wasImplied: implied.has(key) }));
    this.record(() => {
      for (const { key, wasImplied } of newEdges) {
        if (wasImplied) graph.setEdgeAttribute(key, "isImplied", true);
        else graph.dropEdge(key);
      }
      for (const key of newNodes) graph.dropNode(key);
    });
    this.expansions.set(node.key, {
      count: count + EXPANDED_EDGES,
      hasMore: rows.length > EXPANDED_EDGES,
    });
  }

  /** Removes a node and its edges from the picture. Expanding a neighbour brings it back. */
  dismiss({ key }: GraphNode) {
    const { graph } = this;
    if (!graph.hasNode(key)) return;
    const attributes = graph.getNodeAttributes(key);
    const edges = graph.mapEdges(key, (_, edge, source, target) => ({ ...edge, source, target }));
    this.record(() => {
      graph.addNode(key, attributes);
      for (const { element, source, target, isImplied } of edges)
        this.link(element, source, target, isImplied);
    });
    for (const other of [key, ...graph.neighbors(key)]) this.expansions.delete(other);
    graph.dropNode(key);
  }

  /** Takes the present values of the nodes that are drawn. */
  update(rows: Row[]) {
    for (const element of elementsIn(this.schema, rows)) {
      if (element.kind === "node" && this.has(element)) this.put(element);
    }
  }

  /** Reverses the last expansion or dismissal. */
  undo() {
    this.undos.pop()?.();
  }

  /** Adds the edges between the nodes, and returns whether there are more than it may add. */
  async connect(api: GraphApi, signal: AbortSignal): Promise<boolean> {
    // A key is the element id, after a colon in a schemaless graph.
    const prefix = this.schema.isTyped ? "" : ":";
    const { rows } = await api.cypher<{ r: Row; source: string; target: string }>(
      `MATCH (a) WHERE elementId(a) IN $ids MATCH (a)-[r]->(b) WHERE elementId(b) IN $ids
       RETURN r, elementId(a) AS source, elementId(b) AS target LIMIT ${CONNECTED_EDGES + 1}`,
      { ids: this.graph.mapNodes((key) => key.slice(prefix.length)) },
    );
    signal.throwIfAborted();
    for (const { r, source, target } of rows.slice(0, CONNECTED_EDGES)) {
      const edge = elementOf(this.schema, r);
      if (edge?.kind === "edge") this.link(edge, prefix + source, prefix + target, true);
    }
    return rows.length > CONNECTED_EDGES;
  }

  disconnect() {
    for (const key of this.graph.filterEdges((_, edge) => edge.isImplied)) this.graph.dropEdge(key);
  }

  /** `source` and `target` are the keys of nodes in the graph. */
  link(element: GraphEdge, source: string, target: string, isImplied = false) {
    const key = JSON.stringify([element.type, element.id, source, target]);
    const hasEnds = this.graph.hasNode(source) && this.graph.hasNode(target);
    if (!hasEnds || (isImplied && this.graph.hasEdge(key))) return;
    this.graph.mergeEdgeWithKey(key, source, target, { element, isImplied });
  }

  /** The captions of the nodes that an edge joins, or their ids if it is not drawn. */
  endsOf(edge: GraphEdge): string[] {
    const key = this.keyOfEdge(edge);
    if (key === undefined) return [edge.source, edge.target];
    return this.graph
      .extremities(key)
      .map((end) => captionOf(this.graph.getNodeAttribute(end, "element")));
  }

  /** A new node starts on a spiral around `origin`. */
  put(element: GraphNode, origin = { x: 0, y: 0 }) {
    const radius = 10 * Math.sqrt(this.graph.order);
    const angle = 2.4 * this.graph.order;
    this.graph.updateNode(element.key, (old) => ({
      x: old.x ?? origin.x + radius * Math.cos(angle),
      y: old.y ?? origin.y + radius * Math.sin(angle),
      element,
    }));
  }

  /** Groups the nodes by a property, or by their first label if `property` is empty. */
  coloring(property: string): Coloring {
    const groupOf = (node: GraphNode) =>
      property ? briefText(member(node.properties, property)) : (node.labels[0] ?? "No label");
    const counts = new Map<string, number>();
    this.graph.forEachNode((_, { element }) => {
      const name = groupOf(element);
      counts.set(name, (counts.get(name) ?? 0) + 1);
    });
    const groups = [...counts]
      .sort((a, b) => b[1] - a[1])
      .map(([name, count], index) => ({
        name,
        count,
        color: property ? paletteColor(index < 8 ? index : -1) : labelColor(this.schema, name),
      }));
    const colors = new Map(groups.map(({ name, color }) => [name, color]));
    return {
      groups,
      colorOf: (element) => (element.kind === "node" ? colors.get(groupOf(element)) : undefined),
    };
  }

  private keyOfEdge(edge: GraphEdge) {
    const names = ["type", "id", "source", "target"] as const;
    return this.graph.findEdge((_, { element }) =>
      names.every((name) => element[name] === edge[name]),
    );
  }

  /** Call it before the step changes `expansions`. */
  private record(reverse: () => void) {
    const expansions = new Map(this.expansions);
    this.revision++;
    this.undos.push(() => {
      reverse();
      this.expansions = expansions;
      this.revision++;
    });
  }

  private add(rows: Row[], origin?: NodeAttributes) {
    for (const row of rows) {
      const elements = elementsIn(this.schema, Object.values(row));
      const nodes = elements.filter((element) => element.kind === "node");
      const keys = new Set(nodes.map((node) => node.key));
      for (const node of nodes) this.put(node, origin);
      for (const element of elements) if (element.kind === "edge") this.addEdge(element, keys);
    }
  }

  private addEdge(edge: GraphEdge, rowKeys: Set<string>) {
    const ends = this.endpoints(edge, rowKeys);
    if (!ends) return;
    for (const node of ends) if (!this.graph.hasNode(node.key)) this.put(node);
    this.link(edge, ends[0].key, ends[1].key);
  }

  /** An edge names its endpoints without their types. Undefined if the row does not settle them. */
  private endpoints(edge: GraphEdge, rowKeys: Set<string>) {
    const { schema } = this;
    const between = (from: string[], to: string[]) =>
      [makeNode(schema, edge.source, from), makeNode(schema, edge.target, to)] as const;
    if (!schema.isTyped) return between([], []);
    const pairs = schema.edges.find((type) => type.name === edge.type)?.pairs ?? [];
    let candidates = pairs.map(([from, to]) => between([from], [to]));
    if (candidates.length > 1)
      candidates = candidates.filter((ends) => ends.every(({ key }) => rowKeys.has(key)));
    if (candidates.length > 1) candidates = candidates.filter(([from, to]) => from.key !== to.key);
    return candidates.length === 1 ? candidates[0] : undefined;
  }
}
