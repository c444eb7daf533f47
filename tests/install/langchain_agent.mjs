// SPDX-License-Identifier: Apache-2.0
// An agent of check_serve.py. Standard input has its connection and the fact that it stores.
import { readFileSync } from "node:fs";
import { Document } from "@langchain/core/documents";
import { GraphDocument, Neo4jGraph, Node, Relationship } from "@langchain/neo4j";

const { connection, person, company, text } = JSON.parse(readFileSync(0, "utf8"));

const graph = await Neo4jGraph.initialize(connection);
const source = new Node({ id: person, type: "Person" });
const target = new Node({ id: company, type: "Company" });
await graph.addGraphDocuments([new GraphDocument({
  nodes: [source, target],
  relationships: [new Relationship({ source, target, type: "works at" })],
  source: new Document({ pageContent: text }),
})], { baseEntityLabel: true, includeSource: true });
await graph.refreshSchema();
console.log(graph.getSchema());
await graph.close();
