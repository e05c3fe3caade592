/** A name matches where it is a part of another name, in `about` and in moments. */
import assert from 'node:assert/strict';
import { expect, test } from 'vitest';
import { findMoment } from '../../../src/lab/replay/core/moment.ts';
import { namesOf, traceAbout } from '../../../src/lab/replay/core/trace.ts';
import { comparedValues, hasName } from '../../../src/lab/stress/core/names.ts';
import { ann, Script } from './script.ts';

test.for([
  ['order-t123', 't123', true],
  ['payment/t123', 't123', true],
  ['t123_copy', 't123', true],
  ['order-t1234', 't123', false],
  ['cart123', 't123', false],
  ['order123', '123', true],
  ['seat/17', '1', false],
  ['seat/17', 'seat/1', false],
  ['seat/17', 'seat/', true],
  ['seat/101', '1', false],
  ['seat/17/1', '1', true],
  ['user1', '1', false],
  ['out/000019', '19', true],
  ['out/100019', '19', false],
  ['seat', '', false],
] as const)('%s has the name %s: %s', ([text, name, want]) => {
  expect(hasName(text, name)).toBe(want);
});

const run = new Script();
run.put(ann, 'order-t123', 'new');
run.put(ann, 'log/17', '{"order":"t123"}');
run.put(ann, 'pods/default/web-x7k2p', 'new');
run.put(ann, 'pods/default/web', 'new');

test('about finds an id in keys and in values, and says if nothing has it', () => {
  expect(traceAbout(run.record, 't123').messages.map(({ number }) => number)).toEqual([1, 2, 3, 4]);
  expect(traceAbout(run.record, '1').text).toMatch(
    /^No message is about 1: no key, object, value or actor has this name/,
  );
});

test('about lists all messages, however many they are', () => {
  const long = new Script();
  for (let value = 0; value < 300; value += 1) long.put(ann, 'alice', String(value));
  const { messages, text } = traceAbout(long.record, 'alice');
  expect(messages).toHaveLength(600);
  expect(text).not.toContain('omitted');
  expect(traceAbout(long.record, 'alice', 450).messages).toHaveLength(450);
});

test('a moment can name a part of a name, but prefers the whole name', () => {
  expect(findMoment(run.record, 't123 created')).toMatchObject({ names: ['order-t123'] });
  expect(findMoment(run.record, 'pod/x7k2p created')).toMatchObject({ names: ['pods/default/web-x7k2p'] });
  expect(findMoment(run.record, 'pod/web created')).toMatchObject({ names: ['pods/default/web'] });
  expect(findMoment(run.record, '1 created')).toContain('this run has no moment');
});

test('a trace up to a time follows the id in the error of a user', () => {
  const source = { file: 'app.ts', line: 1, code: '' };
  expect(namesOf({ claim: '', text: 't123 is unpaid', atMs: 1, names: [], source }, run.record)).toEqual(['t123']);
});

test('a failed assertion gives the values in which both sides differ', () => {
  const valuesOf = (actual: unknown, expected: unknown) =>
    comparedValues(new assert.AssertionError({ actual, expected, message: 'it differs' }));
  const cycle: unknown[] = ['a'];
  cycle.push(cycle);
  expect(valuesOf(41, 42)).toEqual(['41', '42']);
  expect(valuesOf([{ id: 'a' }, { id: 'b' }, { id: 'b' }], new Set(['a', 'b']))).toEqual(['b']);
  expect(valuesOf(cycle, false)).toEqual(['a']);
  expect([null, 'text', new Error('plain')].flatMap(comparedValues)).toEqual([]);
});
