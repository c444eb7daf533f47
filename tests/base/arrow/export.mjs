// SPDX-License-Identifier: Apache-2.0
// What `braid export` and `braid query` write with `--format arrow`, read by Apache's own
// JavaScript library.
//
//   node export.mjs BRAID SCRATCH
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const arrow = await import('apache-arrow').catch(() => {
  console.error('export.mjs: the npm packages of tests/base/arrow are missing: run tools/setup');
  process.exit(1);
});

const [braid, scratch] = process.argv.slice(2);
rmSync(scratch, { recursive: true, force: true });
mkdirSync(scratch, { recursive: true });

const graph = join(scratch, 'g.braid');
const schema = join(scratch, 'schema.pg');
writeFileSync(schema, `
node Thing {
  name: String @key
  yes: Bool?
  small: I32?
  large: I64?
  total: U64?
  exact: F64?
  day: Date?
  at: DateTime?
  names: [String]?
  mood: enum(calm, wild)?
  place: Vector(3)?
}
node Nothing { name: String @key }
edge Near: Thing -> Thing { metres: I32? }
`);

// The last thing has only its key.
const things = [
  { name: 'a', yes: true, small: -7, large: '9007199254740993', total: '18446744073709551615',
    exact: 0.1, day: '2024-02-29', at: '2024-02-29T12:30:45.678Z', names: ['x', '', 'ü'],
    mood: 'wild', place: [1, -2, 0.5] },
  { name: 'b', names: [] },
  { name: 'ü' },
];
const lines = things.map((data) => {
  const text = JSON.stringify({ type: 'Thing', data });
  return text.replace('"9007199254740993"', '9007199254740993')
    .replace('"18446744073709551615"', '18446744073709551615');
});
// More rows than a batch of the writer's takes: ids in order, as an export gives them.
const many = 70_000;
const id = (i) => `t${String(i).padStart(6, '0')}`;
for (let i = 0; i < many; ++i) lines.push(`{"type":"Thing","data":{"name":"${id(i)}","small":${i}}}`);
lines.push('{"edge":"Near","from":"a","to":"b","data":{"metres":12}}');
lines.push('{"edge":"Near","from":"b","to":"b"}');

const run = (words, input) =>
  execFileSync(braid, words, { input, maxBuffer: 1 << 28, stdio: ['pipe', 'pipe', 'inherit'] });
run(['init', graph, '--schema', schema]);
run(['load', graph, '--data', '-'], lines.join('\n'));
const exported = (type) =>
  arrow.tableFromIPC(run(['export', graph, '--type', type, '--format', 'arrow'], ''));

const table = exported('Thing');
assert.deepEqual(table.schema.fields.map((field) => field.name),
  ['id', 'name', 'yes', 'small', 'large', 'total', 'exact', 'day', 'at', 'names', 'mood', 'place']);
assert.equal(table.numRows, things.length + many);
assert.ok(table.batches.length > 1);

const row = (index) => table.get(index).toJSON();
const first = row(0);
assert.equal(first.id, 'a');
assert.equal(first.name, 'a');
assert.equal(first.yes, true);
assert.equal(first.small, -7);
assert.equal(first.large, 9007199254740993n);
assert.equal(first.total, 18446744073709551615n);
assert.equal(first.exact, 0.1);
assert.equal(new Date(first.day).toISOString().slice(0, 10), '2024-02-29');
assert.equal(new Date(Number(first.at)).toISOString(), '2024-02-29T12:30:45.678Z');
assert.deepEqual([...first.names], ['x', '', 'ü']);
assert.equal(first.mood, 'wild');
assert.deepEqual([...first.place], [1, -2, 0.5]);
const second = row(1);
assert.equal(second.id, 'b');
assert.deepEqual([...second.names], []);
const last = row(table.numRows - 1);
assert.equal(last.name, 'ü');
for (const name of ['yes', 'small', 'large', 'total', 'exact', 'day', 'at', 'names', 'mood', 'place']) {
  assert.equal(last[name], null, name);
}
for (let i = 0; i < many; i += 997) {
  assert.equal(row(2 + i).id, id(i));
  assert.equal(row(2 + i).small, i);
}

const edges = exported('Near').toArray().map((edge) => edge.toJSON());
assert.equal(edges.length, 2);
assert.ok(edges[0].id < edges[1].id);
assert.deepEqual(edges.map(({ src, dst, metres }) => ({ src, dst, metres }))
  .sort((a, b) => (a.src < b.src ? -1 : 1)),
[{ src: 'a', dst: 'b', metres: 12 }, { src: 'b', dst: 'b', metres: null }]);

const none = exported('Nothing');
assert.equal(none.numRows, 0);
assert.deepEqual(none.schema.fields.map((field) => field.name), ['id', 'name']);

const answered = (text) =>
  arrow.tableFromIPC(run(['query', graph, '-e', `query q() { ${text} }`, '--format', 'arrow'], ''));
const answer = answered(`
  match { $t: Thing  $t.name in ["a", "ü"] }
  return {
    $t.yes, $t.small, $t.large, $t.total, $t.exact as exact, $t.day, $t.at, $t.names, $t.mood,
    $t.place, [$t.small, 1] as pair, null as nothing, $t.small * 2 as twice, $t as whole
  }
  order { $t.name }`);
assert.equal(answer.numRows, 2);
assert.deepEqual(answer.schema.fields.map((field) => `${field.name}: ${field.type}`), [
  't.yes: Bool', 't.small: Int32', 't.large: Int64', 't.total: Uint64', 'exact: Float64',
  't.day: Date32<DAY>', 't.at: Timestamp<MILLISECOND, UTC>', 't.names: List<Utf8>', 't.mood: Utf8',
  't.place: FixedSizeList[3]<Float32>', 'pair: List<Int64>', 'nothing: Utf8',
  'twice: Int64', 'whole: Utf8',
]);
const full = answer.get(0).toJSON();
assert.equal(full['t.yes'], true);
assert.equal(full['t.small'], -7);
assert.equal(full['t.large'], 9007199254740993n);
assert.equal(full['t.total'], 18446744073709551615n);
assert.equal(full.exact, 0.1);
assert.equal(new Date(full['t.day']).toISOString().slice(0, 10), '2024-02-29');
assert.equal(new Date(Number(full['t.at'])).toISOString(), '2024-02-29T12:30:45.678Z');
assert.deepEqual([...full['t.names']], ['x', '', 'ü']);
assert.equal(full['t.mood'], 'wild');
assert.deepEqual([...full['t.place']], [1, -2, 0.5]);
assert.deepEqual([...full.pair], [-7n, 1n]);
assert.equal(full.twice, -14n);
assert.equal(JSON.parse(full.whole)['@id'], 'a');
const bare = answer.get(1).toJSON();
assert.deepEqual([...bare.pair], [null, 1n]);
assert.equal(JSON.parse(bare.whole).name, 'ü');
for (const name of Object.keys(bare)) {
  if (!['pair', 'whole'].includes(name)) assert.equal(bare[name], null, name);
}
const all = answered('match { $t: Thing } return { $t.name } order { $t.name }');
assert.equal(all.numRows, things.length + many);
assert.ok(all.batches.length > 1);
assert.equal(all.get(2 + 69_999).toJSON()['t.name'], id(69_999));
assert.equal(answered('match { $t: Nothing } return { $t.name }').numRows, 0);

// Types whose exported columns differ from the stored ones.
const converted = (name, text, records, type) => {
  const path = join(scratch, name);
  execFileSync(braid, ['init', path, '--schema', '-'], { input: text });
  execFileSync(braid, ['load', path, '--data', '-'], { input: records });
  const file = execFileSync(braid, ['export', path, '--type', type, '--format', 'arrow']);
  return JSON.parse(JSON.stringify(arrow.tableFromIPC(file).toArray()));
};
assert.deepEqual(
  converted('pairs', 'node A {} node B {} edge E: A -> A, A -> B { extra: Json? }', `
    {"type":"A","data":{"id":"a"}} {"type":"B","data":{"id":"b"}}
    {"edge":"E","from":"a","to":"a","data":{"id":"2"}}
    {"edge":"E","from":"a","to":"b","data":{"id":"1","extra":[1.0]}}`, 'E'),
  [{ id: '2', src: 'a', dst: 'a', extra: null, '@from_type': 'A', '@to_type': 'A' },
    { id: '1', src: 'a', dst: 'b', extra: '[1.0]', '@from_type': 'A', '@to_type': 'B' }]);
assert.deepEqual(
  converted('schemaless', 'schemaless', '{"id":"a","labels":["B","A"],"data":{"n":1}} {"id":"b"}', 'B'),
  [{ id: 'a', labels: ['A', 'B'], properties: '{"n":1}' }]);
rmSync(scratch, { recursive: true });
