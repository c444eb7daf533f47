// SPDX-License-Identifier: Apache-2.0
// Uses sparql-http-client on an empty schemaless graph. Usage: node sparql_client.mjs GRAPH_URL
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { DataFactory } from 'n3';
import { ParsingClient, StreamClient } from 'sparql-http-client';

const { literal, namedNode, quad } = DataFactory;
const endpointUrl = `${process.argv[2]}/sparql`;
const { query } = new ParsingClient({ endpointUrl, updateUrl: endpointUrl });
await query.update('INSERT DATA { <x:a> <x:p> "blå"@no }');
// Without the header, the client declares a direct update to be a query.
await query.update('INSERT DATA { <x:a> <x:q> 01 }',
  { operation: 'postDirect', headers: { 'content-type': 'application/sparql-update' } });
for (const operation of ['get', 'postUrlencoded', 'postDirect']) {
  const [row] = await query.select('SELECT * { ?s <x:p> ?p ; <x:q> ?q }', { operation });
  assert.deepEqual([row.s.value, row.p.value, row.p.language, row.q.value], ['x:a', 'blå', 'no', '01']);
  assert.equal(await query.ask('ASK { <x:b> ?p ?o }', { operation }), false);
  assert.equal([...await query.construct('CONSTRUCT WHERE { ?s ?p ?o }', { operation })].length, 2);
}
await assert.rejects(query.select('SELECT'), { status: 400 });

const { store } = new StreamClient({ storeUrl: `${process.argv[2]}/rdf` });
const graph = namedNode('x:g');
const one = (text) => Readable.from([quad(namedNode('x:s'), namedNode('x:p'), literal(text))]);
await store.post(one('replaced'), { graph });
await store.put(one('first'), { graph });
await store.post(one('second'), { graph });
const values = [];
for await (const { object } of store.get(graph)) values.push(object.value);
assert.deepEqual(values.sort(), ['first', 'second']);
