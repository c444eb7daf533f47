// SPDX-License-Identifier: Apache-2.0
// Captions for the rows that a conflict or a comment names only by id.
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { type NamedNode, typeOf } from "../api/changes";
import type { GraphApi } from "../api/client";
import { useApi } from "../api/context";
import type { Row } from "../api/json";
import type { RowName } from "../api/review";
import { loadSchema, type Schema } from "../api/schema";
import { useCaptions } from "../graph/captions";
import { Ends, NodeName } from "../ui/changes";
import { reveal } from "../ui/contrast";

/** `kind` is that of a conflict. */
type Named = RowName & { kind?: string; subject?: string };
type Found = { key: string; a: Row; b?: Row };

const QUERIES = {
  node: "MATCH (a) WHERE elementId(a) IN $ids RETURN elementId(a) AS key, a",
  edge: "MATCH (a)-[r]->(b) WHERE elementId(r) IN $ids RETURN elementId(r) AS key, a, b",
};

const keyOf = ({ type, edge, id, kind }: Named) => JSON.stringify([type, edge, id, kind]);

/** A cardinality violation has the type of an edge and the id of its source node. */
function elementName(schema: Schema, row: Named) {
  let { kind, type } = typeOf(row);
  if (row.kind === "cardinality_violation" && kind === "edge") {
    const sources = new Set(
      schema.edges.find((one) => one.name === type)?.pairs.map(([from]) => from),
    );
    [kind, type] = ["node", [...sources].join()];
  }
  return { row, kind, id: schema.isTyped ? `${type}:${row.id}` : row.id };
}

/** Takes each row from the first of the commits that has it. */
async function findRows(api: GraphApi, rows: Named[], commits: string[]) {
  const found = new Map<string, Found>();
  for (const commit of commits) {
    const missing = rows.filter((row) => !found.has(keyOf(row)));
    if (missing.length === 0) break;
    const schema = await loadSchema(api.at(commit));
    for (const [kind, query] of Object.entries(QUERIES)) {
      const names = missing
        .map((row) => elementName(schema, row))
        .filter((one) => one.kind === kind);
      if (names.length === 0) continue;
      const result = await api.at(commit).cypher<Found>(query, { ids: names.map(({ id }) => id) });
      for (const { row, id } of names) {
        const match = result.rows.find(({ key }) => key === id);
        if (match) found.set(keyOf(row), match);
      }
    }
  }
  return found;
}

function namedNode(properties: Row): NamedNode {
  const labels = properties["@labels"] as string[];
  return { type: labels[0] ?? "", labels, id: properties["@id"] as string, properties };
}

/** A row keeps its id until it is found. */
export function useRowNames(rows: Named[], commits: (string | null | undefined)[]) {
  const api = useApi();
  useCaptions();
  const { data } = useQuery({
    queryKey: [api.graph, "row names", rows.map(keyOf), commits],
    queryFn: () =>
      findRows(
        api,
        rows,
        commits.filter((one) => typeof one === "string"),
      ),
    staleTime: "static",
    gcTime: 0,
  });
  return (row: Named): ReactNode => {
    const { a, b } = data?.get(keyOf(row)) ?? {};
    if (!a) return <bdi>{reveal(row.subject ?? row.id)}</bdi>;
    return b ? <Ends ends={[namedNode(a), namedNode(b)]} /> : <NodeName node={namedNode(a)} />;
  };
}

/** Gives the type to send with a row's id. With a schemaless label, the id could be read as a key. */
export async function exactTypes(api: GraphApi, commit: string | null) {
  const { isTyped } = await loadSchema(api.at(commit ?? ""));
  return (type: string) => (isTyped ? type : "*");
}
