// SPDX-License-Identifier: Apache-2.0
// The types of a graph: declared by its schema, or those of its rows if it is schemaless.
import { type GraphApi, identifier } from "./client";

export interface Property {
  name: string;
  type: string;
  isKey?: boolean;
}
export interface GraphType {
  name: string;
  count: number;
  properties: Property[];
  /** The source and target types of an edge type. */
  pairs: [string, string][];
}
export interface Schema {
  source: string;
  isTyped: boolean;
  nodes: GraphType[];
  edges: GraphType[];
}
interface Snapshot {
  datasets: { entity_kind: string; type_name: string; entity_count: number }[];
}

/** Reads the text as the server prints it, with one declaration or property on each line. */
function declarations(source: string) {
  const types = new Map<string, Pick<GraphType, "properties" | "pairs">>();
  const implementers = new Map<string, string[]>();
  let properties: Property[] = [];
  for (const line of source.replace(/"(?:[^"\\]|\\.)*"/g, '""').split("\n")) {
    const [heading] = /^(?:node|edge|interface) \w+/.exec(line) ?? [];
    if (heading) {
      const interfaces = / implements ([^{]*)/.exec(line)?.[1]?.match(/\w+/g) ?? [];
      for (const name of interfaces)
        implementers.set(name, [...(implementers.get(name) ?? []), heading.replace("node ", "")]);
      properties = structuredClone(
        interfaces.flatMap((name) => types.get(`interface ${name}`)?.properties ?? []),
      );
      const pairs = [...line.matchAll(/(\w+) -> (\w+)/g)];
      types.set(heading, { properties, pairs: pairs.map(([, from = "", to = ""]) => [from, to]) });
    }
    const [, name, type] = /^\s+(\w+): ([^@]+)/.exec(line) ?? [];
    if (name && type) {
      properties.push({ name, type: type.trim(), isKey: /@key\b/.test(line) });
    }
    const key = /^\s+@key\((.*)\)/.exec(line)?.[1]?.split(", ");
    for (const property of properties) property.isKey ||= key?.includes(property.name);
  }
  // An endpoint that is an interface stands for each node type that implements it.
  const ends = (name: string) =>
    types.has(`node ${name}`) ? [name] : (implementers.get(name) ?? []);
  for (const type of types.values()) {
    const pairs = type.pairs.flatMap(([from, to]) =>
      ends(from).flatMap((source) => ends(to).map((target): [string, string] => [source, target])),
    );
    type.pairs = [...new Map(pairs.map((pair) => [pair.join(), pair])).values()];
    type.properties = [...new Map(type.properties.map((one) => [one.name, one])).values()];
  }
  return types;
}

export async function loadSchema(api: GraphApi): Promise<Schema> {
  const [{ schema_source: source }, { datasets }] = await Promise.all([
    api.get("schema", api.state) as Promise<{ schema_source: string }>,
    api.get("snapshot", api.state) as Promise<Snapshot>,
  ]);
  const declared = declarations(source);
  const typesOf = (kind: string): GraphType[] =>
    datasets
      .filter((one) => one.entity_kind === kind && one.type_name !== "")
      .map((one) => ({
        name: one.type_name,
        count: one.entity_count,
        properties: [],
        pairs: [],
        ...declared.get(`${kind} ${one.type_name}`),
      }));
  return {
    source,
    isTyped: !source.startsWith("schemaless"),
    nodes: typesOf("node"),
    edges: typesOf("edge"),
  };
}

/** The number of edges of a type between two node types. */
export interface Arrow {
  type: string;
  from: string;
  to: string;
  count: number;
}

/** Reads every edge of the types that can join several pairs, so it is slow on a large graph. */
export async function countArrows(api: GraphApi, schema: Schema): Promise<Arrow[]> {
  const types = schema.edges.filter(({ count, pairs }) => count > 0 && pairs.length !== 1);
  if (types.length === 0) return [];
  const names = schema.isTyped ? `:${types.map(({ name }) => identifier(name)).join("|")}` : "";
  const { rows } = await api.cypher<Arrow>(
    `MATCH (a)-[r${names}]->(b)
     WITH type(r) AS type, labels(a) AS sources, labels(b) AS targets, count(*) AS edges
     UNWIND sources AS source UNWIND targets AS target
     RETURN type, source AS from, target AS to, sum(edges) AS count ORDER BY type, from, to`,
  );
  return rows;
}

/** Adds the properties that the rows of a schemaless graph have. */
export async function withProperties(api: GraphApi, schema: Schema): Promise<Schema> {
  if (schema.isTyped) return schema;
  const complete = async (types: GraphType[], query: string) => {
    const { rows } = await api.cypher<{ owners: string[]; name: string | null }>(query);
    return types.map((type) => {
      const own = rows.filter(({ owners }) => owners.includes(type.name));
      const names = new Set(own.flatMap(({ name }) => name ?? []));
      return { ...type, properties: [...names].map((name) => ({ name, type: "" })) };
    });
  };
  return {
    ...schema,
    nodes: await complete(
      schema.nodes,
      `CALL db.schema.nodeTypeProperties() YIELD nodeLabels, propertyName
       RETURN nodeLabels AS owners, propertyName AS name`,
    ),
    // The procedure writes a type as :`NAME`.
    edges: await complete(
      schema.edges,
      `CALL db.schema.relTypeProperties() YIELD relType, propertyName
       RETURN [substring(relType, 2, size(relType) - 3)] AS owners, propertyName AS name`,
    ),
  };
}
