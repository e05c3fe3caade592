/** What traces show of the extended protocol, however its bytes are cut. */
import { expect, test } from 'vitest';
import { Secrets } from '../../../../../src/additions/node-pods/protocols/secrets.ts';
import { encode, startMessage } from '../../../../../src/additions/node-pods/servers/postgres/messages.ts';
import { PostgresReader } from '../../../../../src/additions/node-pods/servers/postgres/reader.ts';
import { isTrafficNamed } from '../../../../../src/cluster/faults/core/requests.ts';

const counted = (items: readonly string[]): string => `\0${String.fromCharCode(items.length)}${items.join('')}`;
const values = (...all: readonly string[]): string =>
  counted(all.map((value) => `\0\0\0${String.fromCharCode(value.length)}${value}`));
const columns = (...names: readonly string[]): Buffer =>
  encode('T', counted(names.map((name) => name + '\0'.repeat(19))));
const execute = (sql: string, ...all: readonly string[]): readonly Buffer[] => [
  encode('P', `\0${sql}\0\0\0`),
  encode('B', `\0\0\0\0${values(...all)}\0\0`),
  encode('E', '\0\0\0\0\0'),
];
const sync = encode('S', '');
const ready = encode('Z', 'I');
const done = (tag: string): Buffer => encode('C', `${tag}\0`);

/** The client and the server take turns. */
const conversation = [
  [encode('p', 'sesame\0')],
  [ready],
  [...execute('SELECT * FROM users WHERE id = $1', '7'), sync],
  [columns('name', 'password_hash'), encode('D', values('ada', 'x')), done('SELECT 1'), ready],
  [...execute('UPDATE users SET password = $1', 'y'), sync],
  [encode('E', 'SERROR\0VERROR\0C40001\0Mcould not serialize\0\0'), ready],
  [...execute('BEGIN'), ...execute("INSERT INTO t VALUES ($1, 'b')", 'a'), ...execute('COMMIT'), sync],
  [done('BEGIN'), done('INSERT 0 1'), done('COMMIT'), ready, encode('E', 'VFATAL\0C57P01\0Mterminating\0\0')],
];

test.for([1, 7, Infinity])('in pieces of %d bytes', (size) => {
  const reader = new PostgresReader(new Secrets());
  const found = [...reader.read(startMessage({ user: 'shop' }), true)];
  for (const [turn, messages] of conversation.entries()) {
    const bytes = Buffer.concat(messages);
    for (let at = 0; at < bytes.length; at += size)
      found.push(...reader.read(bytes.subarray(at, at + size), turn % 2 === 0));
  }
  expect(found.map(({ traffic: { type, head, payload } }) => [type, head, payload?.()])).toEqual([
    ['request', 'SQL login', { user: 'shop' }],
    ['response', 'ready', undefined],
    ['request', 'SQL SELECT * FROM users WHERE id = $1', ['7']],
    ['response', 'SELECT 1', [{ name: 'ada', password_hash: '<redacted>' }]],
    ['request', 'SQL UPDATE users SET password = $1', ['<redacted>']],
    ['response', 'error 40001', 'could not serialize'],
    ['request', 'SQL BEGIN', undefined],
    ['bytes', "SQL INSERT INTO t VALUES ($1, '…')", ['a', 'b']],
    ['bytes', 'SQL COMMIT', { wrote: ['a', 'b'] }],
    ['response', 'COMMIT', undefined],
    ['body', 'error 57P01', 'terminating'],
  ]);
});

test('a stream that stops being the protocol is shown as bytes', () => {
  const reader = new PostgresReader(new Secrets());
  reader.read(startMessage({ user: 'shop' }), true);
  reader.read(encode('B', ''), true);
  expect(reader.read(sync, true)).toEqual([{ stream: 0, traffic: { type: 'bytes', head: 'bytes' } }]);
});

test('a simple query fires the trigger of each of its statements', () => {
  const reader = new PostgresReader(new Secrets());
  reader.read(startMessage({ user: 'shop' }), true);
  const [{ traffic }] = reader.read(encode('Q', 'BEGIN; UPDATE stock SET n = 1; COMMIT\0'), true);
  const names = ['SQL BEGIN', 'SQL UPDATE stock', 'SQL COMMIT', 'SQL ROLLBACK'];
  expect(names.map((name) => isTrafficNamed(traffic, name))).toEqual([true, true, true, false]);
});
