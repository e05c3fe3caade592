/** The pure parts of the trace viewer. */
import { expect, test } from 'vitest';
import { KeyVersions } from '../../../src/lab/replay/core/versions.ts';
import { differenceOf } from '../../../src/lab/replay/core/view/difference.ts';
import { listingOf, matchingRows, namesOf, rowAt } from '../../../src/lab/replay/core/view/listing.ts';
import { objectStatesOf } from '../../../src/lab/replay/core/view/object-states.ts';
import { indexesOf, relationsOf } from '../../../src/lab/replay/core/view/relations.ts';
import { violationTitle } from '../../../src/lab/replay/core/view/run-view.ts';
import { type ObjectReference, type TraceRow, withViolation } from '../../../src/lab/replay/core/view/trace-view.ts';

function message(number: number, more: Partial<TraceRow> = {}): TraceRow {
  return { type: 'message', number, atMs: 10 * number, from: 'client', to: 'master-1/store', text: 'ping', ...more };
}

const signs = { same: ' ', parent: '>', removed: '-', added: '+' };
const shown = (before: string | null, after: string | null): string[] =>
  differenceOf(before, after).map(({ type, depth, text }) => `${signs[type]}${' '.repeat(depth)}${text}`);

test('a difference marks changed fields and their parents, and tells strings from other values', () => {
  const before = { metadata: { name: 'a', managedFields: [1] }, spec: { size: 1, list: ['x'], gone: {} } };
  const after = { metadata: { name: 'a', managedFields: [2] }, spec: { size: '1', list: ['x', { y: null }] } };
  expect(shown(JSON.stringify(before), JSON.stringify(after))).toEqual([
    ' metadata:',
    '  name: a',
    '>spec:',
    '- size: 1',
    '+ size: "1"',
    '> list:',
    '   [0]: x',
    '+  [1]:',
    '+   y: null',
    '- gone: {}',
  ]);
  expect(shown('{broken', '')).toEqual(['-{broken', '+""']);
  expect(shown('{"a":1}', null)).toEqual(['-a: 1']);
  expect(shown(null, null)).toEqual([]);
});

test.each<[Omit<ObjectReference, 'name'> & { revision?: number }, Partial<TraceRow>, string, unknown, unknown]>([
  [{ type: 'change', revision: 5 }, { number: 1 }, 'Created at revision 5', null, 'a'],
  [{ type: 'change', revision: 7 }, { number: 20, request: 15 }, 'Changed from revision 5 to revision 7', 'a', 'b'],
  [{ type: 'change', revision: 7 }, { number: 26, request: 25 }, 'Unchanged: revision 7', 'b', 'b'],
  [{ type: 'change', revision: 9 }, { number: 25 }, 'Deleted at revision 9', 'b', null],
  [{ type: 'change', revision: 8 }, { number: 25 }, 'No message shows this change. Before it: revision 7', 'b', 'b'],
  [{ type: 'read', revision: 6 }, { number: 40 }, 'As read: revision 5', 'a', 'a'],
  [{ type: 'mention' }, { number: 35 }, 'When the message was sent: it does not exist', null, null],
  [{ type: 'attempt' }, { number: 15 }, 'Its next change, which another write may have made.', 'a', 'b'],
])('the object of a message: %j in %j', (reference, row, caption, before, after) => {
  const versions = new KeyVersions();
  versions.add('key', 7, 'b', 20);
  versions.add('key', 5, 'a', 10);
  versions.add('key', 9, null, 30);
  versions.add('key', 7, 'b', 33);
  const objects = ['key', 'lease 1'].map((name) => ({ name, ...reference }) as ObjectReference);
  expect(objectStatesOf(message(0, { ...row, objects }), new Map(versions.histories))).toEqual([
    { name: 'key', caption: expect.stringContaining(caption), before, after },
  ]);
});

test('of a Secret that is no JSON, nothing is kept', () => {
  const versions = new KeyVersions();
  versions.add('/registry/secrets/default/login', 1, 'hunter2', 1);
  expect(JSON.stringify(versions.histories)).toMatch(/^(?!.*hunter2).*secrets\/default\/login/);
});

const rows = withViolation(
  [
    message(1, { names: ['seat/1'] }),
    message(2, { names: ['seat/10'], to: 'master-10/store', cause: 1 }),
    message(3, { isCause: true, request: 1, cause: 2 }),
    { type: 'event', atMs: 35, from: 'master-0, master-1', text: 'killed (twice)' },
    message(4),
  ],
  'wrong',
  5,
);

test('the violation follows its causes, and passes every filter', () => {
  const matching = (actor: string, query = '') => matchingRows(rows, { actor, query }, namesOf(rows));
  expect(rows[3]).toMatchObject({ type: 'violation', atMs: 30 });
  expect(matching('master-1')).toEqual([0, 2, 3, 4, 5]);
  expect(matching('', 'seat/1')).toEqual([0, 3]);
  expect(matching('', 'Seat')).toEqual([0, 1, 3]);
  expect(matching('master-0', '(tw')).toEqual([3, 4]);
  expect([0, 25, 99].map((atMs) => rowAt(rows, [1, 5], atMs))).toEqual([1, 1, 5]);
});

test('gaps count the matching rows, and the selected row is listed even if it does not match', () => {
  const all = [0, 1, 2, 3, 4, 5];
  expect(listingOf(rows, all, [], 2)).toEqual([{ range: [0, 1], count: 2 }, 2, 3, { range: [4, 5], count: 2 }]);
  expect(listingOf(rows, all, [[0, 1]], 5)).toEqual([0, 1, 2, 3, { range: [4, 4], count: 1 }, 5]);
  expect(listingOf(rows, [0, 3], [], 4)).toEqual([{ range: [0, 2], count: 1 }, 3, 4]);
});

test('a message has its request, its chain of causes, its response and its effects', () => {
  const of = (index: number) => relationsOf(rows, indexesOf(rows), index).map((each) => `${each.title} ${each.rows}`);
  expect(of(0)).toEqual(['Response 2', 'Led to 1']);
  expect(of(2)).toEqual(['In response to 0', 'Caused by (the nearest first) 1,0']);
  expect(of(4)).toEqual([]);
});

test.each([
  ['cluster: nobody has two seats', 'The invariant "nobody has two seats" was violated'],
  ['book: rule 1: no error', 'The invariant "rule 1: no error" of the workload "book" was violated'],
  ['controller: it works', 'The invariant "it works" of the controller was violated'],
])('the title for "%s" is a sentence', (claim, title) => {
  expect(violationTitle(claim)).toBe(title);
});
