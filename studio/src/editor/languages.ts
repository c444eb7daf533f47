// SPDX-License-Identifier: Apache-2.0
// Highlighting, completion and a first query for each language. The server does the parsing.
import type { Completion, CompletionSource } from "@codemirror/autocomplete";
import { StreamLanguage } from "@codemirror/language";
import { identifier } from "../api/client";
import type { Schema } from "../api/schema";

export type Language = "cypher" | "gq" | "sql" | "graphql" | "sparql";
interface Syntax {
  title: string;
  comment: string;
  keywords: string[];
  functions: string[];
}

const words = (text: string) => text.split(/\s+/);
const lowerFirst = (name: string) => name.charAt(0).toLowerCase() + name.slice(1);

export const LANGUAGES: Record<Language, Syntax> = {
  cypher: {
    title: "Cypher",
    comment: "//",
    keywords: words(`MATCH OPTIONAL WHERE RETURN WITH UNWIND ORDER BY SKIP LIMIT CREATE MERGE SET
      DELETE DETACH REMOVE CALL YIELD UNION ALL DISTINCT AS AND OR XOR NOT IN IS NULL TRUE FALSE
      CASE WHEN THEN ELSE END ASC DESC STARTS ENDS CONTAINS EXISTS ON FOREACH`),
    functions: words(`count sum avg min max collect size length labels type id keys properties
      nodes relationships coalesce range toString toInteger toFloat toLower toUpper substring
      split replace round abs date datetime duration shortestPath`),
  },
  gq: {
    title: ".gq",
    comment: "//",
    keywords: words(`query match return order limit not insert update delete set where as asc desc
      contains true false`),
    functions: words("count sum avg min max search fuzzy nearest bm25 rrf date datetime now"),
  },
  sql: {
    title: "SQL",
    comment: "--",
    keywords: words(`SELECT FROM WHERE GROUP ORDER BY HAVING LIMIT OFFSET JOIN LEFT INNER ON USING
      AS WITH RECURSIVE UNION ALL DISTINCT AND OR NOT IN IS NULL LIKE BETWEEN CASE WHEN THEN ELSE
      END INSERT INTO VALUES UPDATE SET DELETE ASC DESC OVER PARTITION SHOW TABLES DESCRIBE`),
    functions: words("count sum avg min max coalesce lower upper length round row_number"),
  },
  graphql: {
    title: "GraphQL",
    comment: "#",
    keywords: words("query mutation fragment on where orderBy limit input true false null"),
    functions: [],
  },
  sparql: {
    title: "SPARQL",
    comment: "#",
    keywords: words(`PREFIX SELECT CONSTRUCT DESCRIBE ASK WHERE FILTER OPTIONAL UNION MINUS GRAPH
      BIND VALUES AS DISTINCT GROUP ORDER BY HAVING LIMIT OFFSET INSERT DELETE DATA NOT EXISTS`),
    functions: words("COUNT SUM AVG MIN MAX STR LANG DATATYPE BOUND REGEX CONTAINS CONCAT"),
  },
};

export function languagesOf(schema: Schema): Language[] {
  return schema.isTyped
    ? ["cypher", "gq", "sql", "graphql", "sparql"]
    : ["cypher", "sql", "sparql"];
}

/** Quotes a name only if it needs that. */
function cypherName(name: string): string {
  const isKeyword = LANGUAGES.cypher.keywords.includes(name.toUpperCase());
  return /^[a-z_]\w*$/i.test(name) && !isKeyword ? name : identifier(name);
}

export function nodesQuery(label?: string): string {
  return `MATCH (n${label === undefined ? "" : `:${cypherName(label)}`})\nRETURN n LIMIT 100`;
}

export function edgesQuery(type?: string): string {
  const edge = type === undefined ? "r" : `r:${cypherName(type)}`;
  return `MATCH (a)-[${edge}]->(b)\nRETURN a, r, b LIMIT 50`;
}

export function firstQuery(language: Language, schema: Schema): string {
  const type = schema.nodes[0]?.name ?? "Node";
  return {
    cypher: schema.edges.some(({ count }) => count > 0) ? edgesQuery() : nodesQuery(),
    gq: `query sample() {\n  match { $n: ${type} }\n  return { $n } limit 100\n}`,
    sql: `SELECT * FROM "${schema.isTyped ? type : "nodes"}" LIMIT 100`,
    graphql: `{\n  ${lowerFirst(type)}List(limit: 100) { _id }\n}`,
    sparql: "SELECT * WHERE { ?subject ?predicate ?object } LIMIT 100",
  }[language];
}

export function highlighting(language: Language) {
  const { comment, keywords } = LANGUAGES[language];
  const reserved = new Set(keywords.map((word) => word.toLowerCase()));
  return StreamLanguage.define({
    languageData: { commentTokens: { line: comment } },
    token(stream) {
      if (stream.match(comment)) {
        stream.skipToEnd();
        return "comment";
      }
      if (stream.match(/^(["'])(?:\\.|(?!\1).)*\1?|^<\w+:[^\s>]*>/)) return "string";
      if (stream.match(/^\d+(?:\.\d+)?/)) return "number";
      if (stream.match(/^[$?]\w+/)) return "atom";
      if (stream.match(/^\.[a-z_]\w*|^`[^`]*`/i)) return null;
      if (stream.match(/^\w+/)) {
        if (reserved.has(stream.current().toLowerCase())) return "keyword";
        return /^[A-Z]/.test(stream.current()) ? "typeName" : null;
      }
      stream.next();
      return null;
    },
  });
}

function typeNames(language: Language, schema: Schema): string[] {
  const nodes = schema.nodes.map((type) => type.name);
  const edges = schema.edges.map((type) => type.name);
  if (language === "gq") return [...nodes, ...edges.map(lowerFirst)];
  if (language === "sql" && !schema.isTyped) return ["nodes", "edges"];
  if (language !== "graphql") return [...nodes, ...edges];
  return [
    ...nodes.map(lowerFirst).flatMap((name) => [name, `${name}List`]),
    ...edges.map(lowerFirst).flatMap((name) => [name, `${name}In`, `${name}Edges`]),
  ];
}

export function completion(language: Language, schema: Schema): CompletionSource {
  const options = (labels: string[], detail: string): Completion[] =>
    [...new Set(labels)].map((label) => ({
      label,
      detail,
      apply: language === "cypher" && /\W|^\d/.test(label) ? identifier(label) : label,
    }));
  const types = [...schema.nodes, ...schema.edges];
  const propertiesOf = (owners: typeof types) =>
    options(
      owners.flatMap((type) => type.properties.map(({ name }) => name)),
      "property",
    );
  const names = options(typeNames(language, schema), "type");
  const { keywords, functions } = LANGUAGES[language];
  const all = [
    ...names,
    ...propertiesOf(types),
    ...options(keywords, "keyword"),
    ...options(functions, "function"),
  ];
  return (context) => {
    const from = context.matchBefore(/\w+/)?.from ?? context.pos;
    const result = (list: Completion[]) => ({ from, options: list, validFor: /^\w*$/ });
    if (context.tokenBefore(["string", "comment", "number", "atom"])) return null;
    const variable = context.matchBefore(/[a-zA-Z_]\w*\.\w*/)?.text.split(".")[0];
    if (variable) {
      const label = new RegExp(`\\b${variable}\\s*:\\s*(\\w+)`).exec(context.state.sliceDoc())?.[1];
      const owners = types.filter((type) => type.name === label);
      return result(propertiesOf(owners.length > 0 ? owners : types));
    }
    if (language === "cypher" && context.matchBefore(/[([]\w*:\w*/)) return result(names);
    // After a short variable, Enter must start a line and not accept a completion.
    return context.explicit || context.pos - from > 1 ? result(all) : null;
  };
}
