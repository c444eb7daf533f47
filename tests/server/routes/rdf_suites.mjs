// SPDX-License-Identifier: Apache-2.0
// Runs W3C manifests against a served graph, with N3.js as the reference parser.
// Usage: node rdf_suites.mjs GRAPH_URL MANIFEST. Prints {passed, failed: {test: reason}}.
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { URL, pathToFileURL } from 'node:url';
import { Parser, Store } from 'n3';
import { isomorphic } from 'rdf-isomorphic';

const [graphUrl, manifestPath] = process.argv.slice(2);
const MEDIA = { ttl: 'text/turtle', nt: 'application/n-triples', nq: 'application/n-quads',
  trig: 'application/trig' };
const STATUSES = { OK: '200', Created: '201', NoContent: '204', NotFound: '404',
  StatusCode2xx: '2', StatusCode3xx: '3', StatusCode4xx: '4' };

const read = (url) => readFileSync(new URL(url));
const parse = (text, baseIRI, format) =>
  [...new Store(new Parser({ baseIRI, format }).parse(text.toString()))];
const manifestUrl = pathToFileURL(manifestPath).href;
const manifest = new Store(parse(read(manifestUrl), manifestUrl));
const localName = (term) => term.value.split('#').pop();
const all = (subject, name) => subject === undefined ? [] : manifest.getQuads(subject)
  .filter((quad) => localName(quad.predicate) === name).map((quad) => quad.object);
const one = (subject, name) => all(subject, name)[0];
const text = (subject, name) => one(subject, name)?.value;
const list = (head) => one(head, 'first') ? [one(head, 'first'), ...list(one(head, 'rest'))] : [];
const headersOf = (message) => Object.fromEntries(list(one(message, 'headers'))
  .map((header) => [text(header, 'fieldName'), text(header, 'fieldValue')]));

async function send(method, path, headers, body) {
  const response = await globalThis.fetch(`${graphUrl}/${path}`, { method, headers, body });
  return { status: response.status, headers: response.headers, body: await response.text() };
}

async function runSyntaxTest(test) {
  const file = text(test, 'action');
  const media = MEDIA[file.split('.').pop()];
  const base = (text(null, 'assumedTestBase') ?? 'urn:base/') + file.split('/').pop();
  const target = `rdf?${/\.(ttl|nt)$/.test(file) ? 'default' : ''}`;
  const loaded = await send('POST', `${target}&base=${base}`, { 'content-type': media }, read(file));
  const isNegative = text(test, 'type').includes('Negative');
  assert.equal(loaded.status, isNegative ? 400 : 200, isNegative ? 'accepted' : loaded.body);
  if (isNegative) return false;
  const { body } = await send('GET', target, { accept: media });
  const expected = parse(read(text(test, 'result') ?? file), base);
  assert(isomorphic(parse(body, undefined, media), expected), `another graph: ${body.slice(-200)}`);
  return true;
}

function checkResponse(response, expected) {
  assert(all(expected, 'expectedStatus').some((status) =>
    String(response.status).startsWith(STATUSES[localName(status)])), response.body);
  for (const [name, value] of Object.entries(headersOf(expected))) {
    assert.equal(response.headers.get(name), value);
  }
  const format = text(expected, 'expectedFormat');
  if (format) {
    assert.match(response.headers.get('content-type'), format === 'RDF' ? /turtle/ : /results\+json/);
  }
  if (format === 'RDF') parse(response.body);
  const answer = text(expected, 'expectedBoolean');
  if (answer) assert.equal(String(JSON.parse(response.body).boolean), answer);
  const graph = text(one(expected, 'body'), 'chars');
  if (graph) assert(isomorphic(parse(response.body), parse(graph)), response.body);
}

async function runProtocolTest(test) {
  for (const data of all(test, 'graphData')) {
    const loaded = await send('PUT', `rdf?graph=${text(data, 'label')}`,
      { 'content-type': MEDIA.nt }, read(text(data, 'graph')));
    assert.equal(loaded.status, 201, loaded.body);
  }
  let created = '';
  for (const request of list(one(one(test, 'action'), 'requests'))) {
    const path = text(request, 'absolutePath').replace(/^\/sparql\//, 'sparql')
      .replace(/^\/gsp/, 'rdf').replace('$LOCATION$', created);
    const body = one(request, 'body');
    const encoding = text(body, 'characterEncoding') === 'UTF-16' ? 'utf16le' : 'utf8';
    const response = await send(text(request, 'methodName'), path, headersOf(request),
      body && Buffer.from(text(body, 'chars'), encoding));
    created = response.headers.get('location') ?? created;
    checkResponse(response, one(request, 'resp'));
  }
  return true;
}

const report = { passed: 0, failed: {} };
for (const test of list(one(null, 'entries'))) {
  const run = text(test, 'type').endsWith('ProtocolTest') ? runProtocolTest : runSyntaxTest;
  let hasWritten = true;
  try {
    hasWritten = await run(test);
    report.passed += 1;
  } catch (error) {
    report.failed[localName(test)] = error.message.slice(0, 300);
  }
  if (!hasWritten) continue;
  const reset = await send('POST', 'sparql', { 'content-type': 'application/sparql-update' }, 'DROP ALL');
  assert.equal(reset.status, 200, reset.body);
}
console.log(JSON.stringify(report));
