// SPDX-License-Identifier: Apache-2.0
// Warm SPARQL joins in Braid, over HTTP, and in oxigraph, within this process. Results must agree.
// Usage: node oxigraph_joins.mjs GRAPH_URL [PEOPLE], where the graph is empty and schemaless.
import assert from 'node:assert/strict';
import { performance } from 'node:perf_hooks';
import oxigraph from 'oxigraph';

const [graphUrl, people = 50_000] = process.argv.slice(2);
const PATTERNS = {
  star: '?a a :Person ; :age ?age ; :city :c7 ; :name ?name',
  two_hops: '?a :knows ?b . ?b :knows ?c',
  triangle: '?a :knows ?b . ?b :knows ?c . ?c :knows ?a',
  same_city: '?a :knows ?b ; :city ?c . ?b :city ?c',
  filter: '?a :knows ?b ; :age ?x . ?b :age ?y FILTER(?x > ?y + 50)',
};

let seed = 1;
const draw = (count) => (seed = (seed * 48_271) % 2_147_483_647) % count;
let turtle = 'PREFIX : <urn:bench:>\n';
for (let i = 0; i < people; i++) {
  const friends = Array.from({ length: 6 }, () => `:p${draw(people)}`).join(', ');
  turtle += `:p${i} a :Person ; :name "n${i}" ; :age ${draw(90)} ; :city :c${draw(100)} ; :knows ${friends} .\n`;
}

async function post(path, type, body) {
  const response = await globalThis.fetch(`${graphUrl}/${path}`,
    { method: 'POST', headers: { 'content-type': type, connection: 'close' }, body });
  const answer = await response.json();
  assert(response.ok, JSON.stringify(answer));
  return answer;
}

async function measure(run) {
  const result = await run();
  const times = [];
  for (let i = 0; i < 3; i++) {
    const start = performance.now();
    await run();
    times.push(performance.now() - start);
  }
  return [result, times.sort((a, b) => a - b)[1].toFixed(1)];
}

const store = new oxigraph.Store();
store.load(turtle, { format: 'text/turtle' });
await post('rdf?default', 'text/turtle', turtle);
console.log(`${store.size} triples\nquery\tsolutions\tBraid ms\toxigraph ms`);
for (const [name, pattern] of Object.entries(PATTERNS)) {
  const query = `PREFIX : <urn:bench:> SELECT (COUNT(*) AS ?n) { ${pattern} }`;
  const [ours, ourTime] = await measure(() => post('sparql', 'application/sparql-query', query));
  const [theirs, theirTime] = await measure(() => store.query(query)[0].get('n').value);
  assert.equal(ours.results.bindings[0].n.value, theirs);
  console.log([name, theirs, ourTime, theirTime].join('\t'));
}
