/** The trace of a service follows a short number in the error, among many requests that have such numbers. */
import { expect, test } from 'vitest';
import { wholeText } from '../../../src/lab/replay/core/messages/payload-tree.ts';
import { ofTraffic } from '../../../src/lab/replay/core/messages/pod-messages.ts';
import type { RunMessage } from '../../../src/lab/replay/core/run-message.ts';
import { traceAbout, traceOf } from '../../../src/lab/replay/core/trace.ts';

type Call = readonly [head: string, payload?: unknown, result?: unknown];

/** Makes the calls for the ids 0 to 39. */
function recordOf(callsOf: (id: number) => readonly Call[]) {
  const messages: RunMessage[] = [];
  const add = (traffic: 'request' | 'response', head: string, value: unknown, rest: object): number => {
    const number = messages.length + 1;
    const description = ofTraffic({ type: traffic, head, payload: () => value }, wholeText);
    return messages.push({ number, atMs: number, names: [], cause: 0, traffic, ...description, ...rest } as RunMessage);
  };
  for (const [head, payload, result] of Array.from({ length: 40 }, (_, id) => callsOf(id)).flat()) {
    const answers = add('request', head, payload, { from: 'pod/app', to: 'pod/db' });
    add('response', 'done', result, { from: 'pod/db', to: 'pod/app', answers });
  }
  return { messages, events: [] };
}

const update = 'SQL UPDATE tickets SET tries = $1 WHERE id = $2';
const kinds: Record<string, [(id: number) => readonly Call[], string]> = {
  'a field of a hash': [(id) => [['Redis HSET tickets', [`${id}`, 'open']]], 'tickets ["1","open"]'],
  'the end of a key': [(id) => [[`Redis SET ticket:${id}`, ['open']]], 'SET ticket:1 '],
  'a path': [(id) => [[`PUT /tickets/${id}`, { tries: 1 }]], 'PUT /tickets/1 '],
  'a number in JSON': [(id) => [['POST /close', { id, tries: 1 }]], '{"id":1,'],
  'a parameter': [(id) => [[update, ['1', `${id}`]]], '["1","1"]'],
  'a literal': [(id) => [[`SQL DELETE FROM tickets WHERE id = ${id}`]], 'id = 1\n'],
  'a serial key': [(id) => [['SQL INSERT INTO tickets (a) VALUES ($1) RETURNING id', ['x'], [{ id }]]], '[{"id":1}]'],
};
const errors = ['ticket 1 is not closed', 'tickets are left: #1', 'wrong state of {"id":1}'];

test.for(Object.entries(kinds))('as %s', ([, [callsOf, line]]) => {
  const record = recordOf(callsOf);
  for (const text of errors)
    expect(traceOf(record, { claim: 'check: it holds', text, atMs: null, names: [] }).text, text).toContain(line);
});

test('the last write of an id is shown, however many came before', () => {
  const record = recordOf((id) => Array.from({ length: 20 }, (_, turn) => [update, [`${100 + turn}`, `${id}`]]));
  const { text } = traceOf(record, { claim: 'check: it holds', text: 'ticket 17 is open', atMs: null, names: [] });
  expect(text).toContain('["119","17"]');
  expect(text).toContain('--about 17');
});

test('--about takes a short number', () => {
  const record = recordOf((id) => [['POST /close', { id }]]);
  expect(traceAbout(record, '3').messages.map(({ number }) => number)).toEqual([7, 8]);
});
