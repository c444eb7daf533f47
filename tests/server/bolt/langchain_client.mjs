// SPDX-License-Identifier: Apache-2.0
// Tests LangChain's Neo4j classes. javascript_test.py starts the server.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Document } from "@langchain/core/documents";
import {
  GraphDocument, Neo4jChatMessageHistory, Neo4jGraph, Neo4jVectorStore, Node, Relationship,
} from "@langchain/neo4j";

const server = { url: process.env.BOLT_URL, username: "neo4j", password: "any" };
const embed = (text) => ["sea", "rock", "sky"].map((word) => Number(text.includes(word)));
const embeddings = { embedQuery: embed, embedDocuments: (texts) => texts.map(embed) };
const texts = (documents) => documents.map((document) => document.pageContent);

async function open(context, opening) {
  const client = await opening;
  context.after(() => client.close());
  return client;
}

for (const baseEntityLabel of [false, true]) {
  test(`graph documents and the schema, baseEntityLabel=${baseEntityLabel}`, async (context) => {
    const graph = await open(context, Neo4jGraph.initialize({ ...server, enhancedSchema: true }));
    await graph.query("MATCH (n) DETACH DELETE n");
    const source = new Node({ id: "ann", type: "Person", properties: { height: 1.5 } });
    const target = new Node({ id: "acme", type: "Company" });
    const document = new GraphDocument({
      nodes: [source, target],
      relationships: [
        new Relationship({ source, target, type: "works at", properties: { role: "cook" } })],
      source: new Document({ pageContent: "Ann cooks at Acme." }),
    });
    await graph.addGraphDocuments([document, document], { baseEntityLabel, includeSource: true });
    assert.deepEqual(await graph.query("MATCH (:Document)-->(a:Person)-[r]->(b) RETURN a, r, b"),
      [{ a: { id: "ann", height: 1.5 }, r: { role: "cook" }, b: { id: "acme" } }]);

    await graph.refreshSchema();
    const { relationships, metadata } = graph.getStructuredSchema();
    assert.deepEqual(relationships.map(({ start, type, end }) => `${start} ${type} ${end}`).sort(),
      ["Document MENTIONS Company", "Document MENTIONS Person", "Person WORKS_AT Company"]);
    assert.equal(metadata.constraint.length, Number(baseEntityLabel));
    assert.match(graph.getSchema(), /`height`: FLOAT Min: 1.5, Max: 1.5/);
    assert.match(graph.getSchema(), /`role`: STRING Available options: cook/);
  });
}

test("vector search, with a filter and with keywords", async (context) => {
  const hybrid = await open(context, Neo4jVectorStore.fromTexts(
    ["calm sea", "rock in the sea", "blue sky"], [{ year: 1 }, { year: 2 }, { year: 3 }],
    embeddings, { ...server, searchType: "hybrid" }));
  assert.deepEqual(texts(await hybrid.similaritySearch("blue seaside", 2)).sort(),
    ["blue sky", "calm sea"]);

  const store = await open(context, Neo4jVectorStore.fromExistingIndex(embeddings, server));
  const found = await store.similaritySearchWithScore("sea", 3);
  // The score is (1 + cosine) / 2.
  assert.deepEqual(found.map(([document, score]) => [document.metadata, score.toFixed(3)]),
    [[{ year: 1 }, "1.000"], [{ year: 2 }, "0.854"], [{ year: 3 }, "0.500"]]);
  assert.deepEqual(texts(await store.similaritySearch("sea", 1, { filter: { year: { $gt: 1 } } })),
    ["rock in the sea"]);

  const replaced = await open(context, Neo4jVectorStore.fromTexts(
    ["grey sky"], {}, embeddings, { ...server, preDeleteCollection: true }));
  assert.deepEqual(texts(await replaced.similaritySearch("sea", 3)), ["grey sky"]);
});

test("embeddings for existing nodes", async (context) => {
  const graph = await open(context, Neo4jGraph.initialize(server));
  await graph.query("CREATE (:Photo {title: 'a rock'}), (:Photo {title: 'the sky'})");
  const store = await open(context, Neo4jVectorStore.fromExistingGraph(embeddings,
    { ...server, indexName: "photos", nodeLabel: "Photo", textNodeProperties: ["title"] }));
  assert.deepEqual(texts(await store.similaritySearch("sky", 1)), ["\ntitle: the sky"]);
});

test("chat history", async (context) => {
  const history = await open(context,
    Neo4jChatMessageHistory.initialize({ ...server, windowSize: 1 }));
  for (const text of ["one", "two", "three"]) await history.addUserMessage(text);
  assert.deepEqual((await history.getMessages()).map(({ content }) => content), ["two", "three"]);
  await history.clear();
  assert.deepEqual(await history.getMessages(), []);
});
