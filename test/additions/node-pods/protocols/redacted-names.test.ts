/** A trigger matches what was sent, while the names that plans and reports get have no Secret. */
import { expect, test } from 'vitest';
import { Secrets } from '../../../../src/additions/node-pods/protocols/secrets.ts';
import { TrafficReader } from '../../../../src/additions/node-pods/protocols/traffic-reader.ts';
import { encode, startMessage } from '../../../../src/additions/node-pods/servers/postgres/messages.ts';
import { PostgresReader } from '../../../../src/additions/node-pods/servers/postgres/reader.ts';
import { isTrafficNamed, nameOfTraffic } from '../../../../src/cluster/faults/core/requests.ts';
import type { Traffic } from '../../../../src/runtime/host/traffic.ts';

const secrets = new Secrets();
secrets.add({ stringData: { a: 'orders', b: 'password', c: 'secrets', d: 'POST' } });

const http = (target: string): Traffic =>
  new TrafficReader(secrets).read(Buffer.from(`${target} HTTP/1.1\r\n\r\n`), false) as Traffic;

function sql(statement: string): Traffic {
  const reader = new PostgresReader(secrets);
  reader.read(startMessage({ user: 'shop' }), true);
  return reader.read(encode('Q', `${statement}\0`), true)[0]?.traffic as Traffic;
}

test.for([
  [http('POST /orders/7?all'), 'POST /orders/*', 'POST /<redacted>/*'],
  [sql('INSERT INTO "orders" VALUES (1)'), 'SQL INSERT INTO orders', 'SQL INSERT INTO <redacted>'],
] as const)('traffic has two names', ([traffic, sent, shown]) => {
  expect(nameOfTraffic(traffic)).toBe(shown);
  expect(traffic.head).not.toContain('orders');
  expect([sent, shown, 'POST /other'].map((name) => isTrafficNamed(traffic, name))).toEqual([true, true, false]);
});

test('a Secret does not hide the words by which other secrets are found', () => {
  expect(sql("ALTER USER clerk password 'hunter'").payload?.()).toEqual(['<redacted>']);
  const patch = Buffer.from('PATCH /api/v1/namespaces/default/secrets/a HTTP/1.1\r\n\r\n{"data":{"pin":"123"}}');
  expect(new TrafficReader(secrets).read(patch, true)?.payload?.()).toBe('<redacted>');
});

test('a long statement keeps its table and its conditions, and has only its own parameters', () => {
  const columns = Array.from({ length: 60 }, (_, index) => `t.column${index}`).join(', ');
  const read = sql(`SELECT ${columns} FROM charges t WHERE id = 'a' FOR UPDATE`);
  expect(read.head).toBe("SQL SELECT t.column0, … FROM charges t WHERE id = '…' FOR UPDATE");
  expect(read.payload?.()).toEqual(['a']);
  const write = sql(`INSERT INTO charges (${columns}) VALUES ('a') ON CONFLICT DO NOTHING`);
  expect(write.head).toMatch(/^SQL INSERT INTO charges .{300,400} ON CONFLICT DO NOTHING$/);
  expect(write.payload?.()).toEqual(['a']);
});
