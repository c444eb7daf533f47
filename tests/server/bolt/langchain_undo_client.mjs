// SPDX-License-Identifier: Apache-2.0
// Six agents write through LangChain on branches. Reverting one must give the graph of the other
// five. javascript_test.py starts the server.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Document } from "@langchain/core/documents";
import { GraphDocument, Neo4jGraph, Node, Relationship } from "@langchain/neo4j";

const server = { url: process.env.BOLT_URL, username: "neo4j", password: "any" };
const AGENTS = [0, 1, 2, 3, 4, 5];

async function on(branch, work) {
  const graph = await Neo4jGraph.initialize({ ...server, database: `neo4j/${branch}` });
  try {
    return await work(graph);
  } finally {
    await graph.close();
  }
}

/** Neighbouring agents find some of the same people, firms and facts, and one text twice. */
function documentsOf(agent, baseEntityLabel) {
  // Otherwise LangChain sets properties only when it creates the node.
  const seen = baseEntityLabel ? { [`seen${agent}`]: true } : {};
  return [agent, agent + 1].map((text) => {
    const people = [text, text + 2].map((n) => new Node({
      id: `person ${n % 5}`, type: "Person", properties: { age: 30 + n % 5, ...seen },
    }));
    const firm = new Node({ id: `firm ${text % 3}`, type: "Company" });
    const own = new Node({ id: `idea ${agent}`, type: "Topic" });
    return new GraphDocument({
      nodes: [...people, firm, own],
      relationships: [
        ...people.map((source) => new Relationship({
          source, target: firm, type: "works at", properties: { role: "cook" } })),
        new Relationship({ source: firm, target: own, type: "studies" })],
      source: new Document({ pageContent: `Text ${text}` }),
    });
  });
}

async function content(graph) {
  const values = "[k IN keys(x) | [k, x[k]]] AS values";
  const rows = [
    ...await graph.query(`MATCH (x) RETURN labels(x) AS name, ${values}`),
    ...await graph.query(`MATCH (a)-[x]->(b) RETURN [a.id, type(x), b.id] AS name, ${values}`),
    ...await graph.query("SHOW CONSTRAINTS YIELD properties RETURN properties AS name, [] AS values")];
  return rows.map(({ name, values }) => JSON.stringify([name, values.sort()])).sort();
}

for (const baseEntityLabel of [false, true]) {
  for (const includeSource of [false, true]) {
    const name = `team-${baseEntityLabel}-${includeSource}`;
    const write = async (graph, agents) => {
      for (const agent of agents)
        await graph.addGraphDocuments(documentsOf(agent, baseEntityLabel),
          { baseEntityLabel, includeSource });
      return content(graph);
    };
    test(`baseEntityLabel=${baseEntityLabel}, includeSource=${includeSource}`, () =>
      on("main", async (main) => {
        const fork = (branch, from) =>
          main.query("CALL braid.branch.create($branch, $from)", { branch, from });
        await fork(name, "main");
        for (const agent of AGENTS) {
          await fork(`${name}-${agent}`, "main");
          await on(`${name}-${agent}`, (graph) => write(graph, [agent]));
        }
        await on(name, async (team) => {
          for (const agent of AGENTS)
            await team.query("CALL braid.branch.merge($source)", { source: `${name}-${agent}` });
        });
        for (const agent of AGENTS) {
          await fork(`${name}-five-${agent}`, "main");
          await fork(`${name}-undo-${agent}`, name);
          const expected = await on(`${name}-five-${agent}`,
            (graph) => write(graph, AGENTS.filter((other) => other !== agent)));
          await on(`${name}-undo-${agent}`, async (graph) => {
            assert.notDeepEqual(await content(graph), expected);
            const merge = `HEAD~${AGENTS.length - 1 - agent}`;
            const [{ value }] = await graph.query(
              "CALL braid.revert($merge, {dry_run: true})", { merge });
            assert.equal(value.complete, true);
            await graph.query("CALL braid.revert($merge)", { merge });
            assert.deepEqual(await content(graph), expected);
          });
        }
      }));
  }
}
