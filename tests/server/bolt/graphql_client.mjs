// SPDX-License-Identifier: Apache-2.0
// Tests @neo4j/graphql. javascript_test.py starts the server.
import assert from "node:assert/strict";
import { after, beforeEach, describe, test } from "node:test";
import { Neo4jGraphQL } from "@neo4j/graphql";
import { graphql } from "graphql";
import neo4j from "neo4j-driver";

const typeDefs = `
  interface Named { name: String! }
  union Anything = Book | Author
  type Book implements Named @node
    @fulltext(indexes: [{indexName: "names", queryName: "search", fields: ["name"]}])
    @vector(indexes: [{indexName: "topics", queryName: "similar", embeddingProperty: "topic"}]) {
    id: ID! @id
    name: String!
    pages: Int
    topic: [Float!]
    authors: [Author!]! @relationship(type: "WROTE", direction: IN, properties: "Wrote")
    sheets: Int @cypher(statement: "RETURN this.pages / 2 AS n", columnName: "n")
  }
  type Author implements Named @node {
    name: String!
    books: [Book!]! @relationship(type: "WROTE", direction: OUT, properties: "Wrote")
  }
  type Wrote @relationshipProperties { share: Float }
  type Event @node {
    at: DateTime
    day: Date
    lasts: Duration
    place: Point
    visitors: BigInt
    created: DateTime! @timestamp(operations: [CREATE])
  }
  type Note @node @authorization(validate: [{where: {node: {owner: {eq: "$jwt.sub"}}}}]) {
    owner: String!
  }`;
const driver = neo4j.driver(process.env.BOLT_URL, neo4j.auth.basic("neo4j", "any"),
  { telemetryDisabled: true });
const library = new Neo4jGraphQL({ typeDefs, driver, features: { authorization: { key: "k" } } });
const schema = await library.getSchema();

async function run(source) {
  const { data, errors } = await graphql({ schema, source, contextValue: { jwt: { sub: "ann" } } });
  if (errors) throw errors[0];
  return JSON.parse(JSON.stringify(Object.values(data)[0]));
}
const names = async (field) => (await run(`{ ${field} { name } }`)).map(({ name }) => name);

describe("@neo4j/graphql", () => {
  after(() => driver.close());
  beforeEach(async () => {
    await driver.executeQuery("MATCH (n) DETACH DELETE n");
    assert.deepEqual(await run(`mutation { createBooks(input: [
      {name: "Tides", pages: 100, topic: [1, 0], authors: {create: [
        {node: {name: "Ann"}, edge: {share: 0.75}}, {node: {name: "Bob"}, edge: {share: 0.25}}]}},
      {name: "Rocks", pages: 300, topic: [0, 1]}]) { info { nodesCreated relationshipsCreated } }
    }`), { info: { nodesCreated: 4, relationshipsCreated: 2 } });
  });

  test("the library accepts the server", () => assert.doesNotReject(library.checkNeo4jCompat()));

  test("filters, sorting, interfaces and unions", async () => {
    assert.deepEqual(await run(`{ books(where: {authors: {some: {name: {startsWith: "A"}}}}) {
      sheets authors(sort: {name: DESC}) { name } } }`),
    [{ sheets: 50, authors: [{ name: "Bob" }, { name: "Ann" }] }]);
    assert.deepEqual(await names("nameds(sort: {name: ASC}, offset: 1, limit: 2)"),
      ["Bob", "Rocks"]);
    assert.deepEqual(await run(`{ anythings(where: {Book: {pages: {gt: 200}}}) {
      ... on Book { name } } }`), [{ name: "Rocks" }]);
  });

  test("connections and aggregates", async () => {
    assert.deepEqual(await run(`{ booksConnection(first: 1, sort: {pages: ASC}) {
      totalCount pageInfo { hasNextPage } aggregate { node { pages { average max } } }
      edges { node { authorsConnection(where: {edge: {share: {gt: 0.5}}}) {
        edges { properties { share } node { name } } } } } } }`), {
      totalCount: 2, pageInfo: { hasNextPage: true },
      aggregate: { node: { pages: { average: 200, max: 300 } } },
      edges: [{ node: { authorsConnection: {
        edges: [{ properties: { share: 0.75 }, node: { name: "Ann" } }] } } }],
    });
  });

  test("nested updates and deletes", async () => {
    await run(`mutation { updateAuthors(where: {name: {eq: "Bob"}}, update: {books: [{
      disconnect: {where: {node: {name: {eq: "Tides"}}}},
      connect: {where: {node: {name: {eq: "Rocks"}}}}}]}) { authors { name } } }`);
    assert.deepEqual(await run(`mutation { updateBooks(where: {name: {eq: "Rocks"}},
      update: {pages: {add: 5}}) { books { pages authors { name } } } }`),
    { books: [{ pages: 305, authors: [{ name: "Bob" }] }] });
    assert.deepEqual(await run(`mutation { deleteBooks(where: {name: {eq: "Tides"}},
      delete: {authors: [{}]}) { nodesDeleted relationshipsDeleted } }`),
    { nodesDeleted: 2, relationshipsDeleted: 1 });
    assert.deepEqual(await names("authors"), ["Bob"]);
  });

  test("temporal and spatial fields", async () => {
    await run(`mutation { createEvents(input: {at: "2024-03-05T10:15:00.250+01:00",
      day: "2024-03-05", lasts: "P1M2DT3S", place: {longitude: 10, latitude: 60},
      visitors: "9007199254740993"}) { events { created } } }`);
    assert.deepEqual(await run(`{ events(where: {at: {gt: "2024-01-01T00:00:00Z"},
      place: {distance: {from: {longitude: 10, latitude: 60.001}, lt: 200}}}) {
      at day lasts place { latitude } visitors } }`), [{
      at: "2024-03-05T09:15:00.250Z", day: "2024-03-05", lasts: "P1M2DT3S",
      place: { latitude: 60 }, visitors: "9007199254740993" }]);
  });

  test("a failed authorisation rule rolls the mutation back", async () => {
    const create = (input) => run(`mutation { createNotes(input: ${input}) { notes { owner } } }`);
    await create('{owner: "ann"}');
    await assert.rejects(create('[{owner: "ann"}, {owner: "bob"}]'), { message: "Forbidden" });
    assert.deepEqual(await run("{ notes { owner } }"), [{ owner: "ann" }]);
  });

  test("a unique constraint", async () => {
    await driver.executeQuery("CREATE CONSTRAINT FOR (a:Author) REQUIRE a.name IS UNIQUE");
    await assert.rejects(run('mutation { createAuthors(input: {name: "Ann"}) { __typename } }'),
      { message: "Constraint validation failed" });
  });

  test("full-text and vector search", async () => {
    await assert.rejects(library.assertIndexesAndConstraints(), /Missing @fulltext index/);
    await driver.executeQuery("CREATE FULLTEXT INDEX names FOR (b:Book) ON EACH [b.name]");
    await driver.executeQuery("CREATE VECTOR INDEX topics FOR (b:Book) ON b.topic");
    await library.assertIndexesAndConstraints();
    for (const field of ['search(phrase: "rocks")', "similar(vector: [0.1, 0.9], first: 1)"]) {
      assert.deepEqual(await run(`{ ${field} { edges { node { name } } } }`),
        { edges: [{ node: { name: "Rocks" } }] });
    }
  });
});
