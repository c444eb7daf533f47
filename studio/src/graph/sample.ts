// SPDX-License-Identifier: Apache-2.0
// Reads a small connected part of a graph. Each query has a limit, whatever the size of the graph.
import { type GraphApi, identifier, type Table } from "../api/client";
import type { Schema } from "../api/schema";

const NODES = 45;
const ROUNDS = 10;
/** A round adds at most this many nodes, and this many of them at one node. */
const [ROUND_NODES, NEIGHBOURS] = [10, 4];
/** The edges that are read at each node. */
const SCANNED_EDGES = 60;
const SEEDED_TYPES = 12;

/** `a` and `b` are element ids. */
interface Link {
  a: string;
  type: string;
  b: string;
}
const LINK = "elementId(a) AS a, type(r) AS type, elementId(b) AS b";

/** The first edges of the most frequent types, with the types taking turns. */
async function seedsOf(api: GraphApi, schema: Schema): Promise<Link[]> {
  const types = schema.edges.filter(({ count }) => count > 0).sort((a, b) => b.count - a.count);
  const queries = types
    .slice(0, SEEDED_TYPES)
    .map(({ name }) => `MATCH (a)-[r:${identifier(name)}]->(b) RETURN ${LINK} LIMIT ${NODES}`);
  if (queries.length === 0) return [];
  const { rows } = await api.cypher<Link>(queries.join(" UNION ALL "));
  const turns = new Map<string, number>();
  return rows
    .map((link) => ({ link, turn: increase(turns, link.type) }))
    .sort((a, b) => a.turn - b.turn)
    .map(({ link }) => link);
}

function increase(counts: Map<string, number>, key: string): number {
  const count = (counts.get(key) ?? 0) + 1;
  counts.set(key, count);
  return count;
}

async function linksAt(api: GraphApi, ids: string[]): Promise<Link[]> {
  const side = (pattern: string) =>
    `MATCH (a) WHERE elementId(a) IN $ids
     CALL (a) { MATCH ${pattern} RETURN r, b LIMIT ${SCANNED_EDGES} } RETURN ${LINK}`;
  const query = `${side("(a)-[r]->(b)")} UNION ALL ${side("(a)<-[r]-(b)")}`;
  return (await api.cypher<Link>(query, { ids })).rows;
}

/** Grows from one edge, and prefers rare types. Starts again elsewhere only if it cannot grow. */
async function connectedIds(api: GraphApi, seeds: Link[]): Promise<string[]> {
  const chosen = new Set<string>();
  const [types, degrees] = [new Map<string, number>(), new Map<string, number>()];
  const cost = ({ a, type }: Link) => (types.get(type) ?? 0) + 2 * (degrees.get(a) ?? 0);
  let candidates: Link[] = [];
  let starts = 0;
  for (let round = 0; round < ROUNDS && chosen.size < NODES; round++) {
    const before = chosen.size;
    const taken = new Map<string, number>();
    while (chosen.size < Math.min(NODES, before + ROUND_NODES)) {
      candidates = candidates.filter(({ b }) => !chosen.has(b));
      const open = candidates.filter(({ a }) => (taken.get(a) ?? 0) < NEIGHBOURS);
      const [best] = open.sort((one, other) => cost(one) - cost(other));
      if (!best) break;
      chosen.add(best.b);
      increase(types, best.type);
      increase(degrees, best.a);
      increase(taken, best.a);
    }
    if (chosen.size === before) {
      // As many as would fill half of the rest, if they grow as the earlier ones did.
      const count = before && Math.ceil((starts * (NODES - before)) / (2 * before));
      const unused = seeds.filter(({ a }) => !chosen.has(a)).slice(0, count || 1);
      if (unused.length === 0) break;
      for (const { a, b } of unused) chosen.add(a).add(b);
      starts += unused.length;
    }
    if (chosen.size < NODES) candidates.push(...(await linksAt(api, [...chosen].slice(before))));
  }
  return [...chosen];
}

/** Returns a few nodes of each label that `ids` lack, and further nodes if those are too few. */
async function unconnectedIds(api: GraphApi, schema: Schema, ids: string[]): Promise<string[]> {
  const { rows } = await api.cypher<{ label: string }>(
    "MATCH (n) WHERE elementId(n) IN $ids UNWIND labels(n) AS label RETURN DISTINCT label",
    { ids },
  );
  const missing = schema.nodes.filter(
    ({ name, count }) => count > 0 && !rows.some(({ label }) => label === name),
  );
  const queries = missing
    .slice(0, SEEDED_TYPES)
    .map(
      ({ name }) => `MATCH (n:${identifier(name)}) RETURN elementId(n) AS id LIMIT ${NEIGHBOURS}`,
    );
  queries.push(`MATCH (n) RETURN elementId(n) AS id LIMIT ${ids.length < NODES ? NODES : 0}`);
  return (await api.cypher<{ id: string }>(queries.join(" UNION ALL "))).rows
    .map(({ id }) => id)
    .filter((id, index, all) => !ids.includes(id) && all.indexOf(id) === index)
    .slice(0, Math.max(NODES - ids.length, NEIGHBOURS * missing.length));
}

/** Returns the element ids of the sample's nodes. The graph view adds the edges between them. */
export async function sampleIds(api: GraphApi, schema: Schema): Promise<string[]> {
  const ids = await connectedIds(api, await seedsOf(api, schema));
  return [...ids, ...(await unconnectedIds(api, schema, ids))];
}

export function nodesById(api: GraphApi, ids: string[]): Promise<Table> {
  return api.cypher("MATCH (node) WHERE elementId(node) IN $ids RETURN node", { ids });
}
