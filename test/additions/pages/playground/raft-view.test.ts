import { expect, test } from 'vitest';
import { withoutCommands } from '../../../../src/additions/pages/playground/core/advice.ts';
import { MessageHistory } from '../../../../src/additions/pages/playground/core/message-history.ts';
import { messageView } from '../../../../src/additions/pages/playground/core/message-view.ts';
import {
  entryView,
  logLegend,
  ringOf,
  shownIndexes,
} from '../../../../src/additions/pages/playground/core/raft-view.ts';
import { attributesOf } from '../../../../src/lab/reports/core/picture/looks.ts';
import { drawLog } from '../../../../src/lab/reports/core/picture/raft.ts';
import { operation } from '../../../../src/runtime/host/delivery/envelope.ts';

function sentOf(message: object) {
  const [from, to] = ['master-0/store', 'master-1/store'];
  const body = { type: 'peer', message: { type: 'raft', message: { from: 1, to: 2, term: 3, ...message } } };
  return { number: 1, atMs: 0, thread: '', peer: '', from, to, envelope: [operation.tell, to, from, 1, body] };
}

const viewOf = (message: object) => messageView({ sent: sentOf(message), request: null, isCut: false });
const append = (...indexes: number[]) => ({
  type: 'append',
  previousIndex: 100,
  entries: indexes.map((index) => ({ index, term: 3, type: 'command', data: new Uint8Array() })),
  commit: 99,
});

test.each([
  ['RequestVote, term 3', { type: 'vote' }],
  ['PreVote refused, term 3', { type: 'preVoteReply', granted: false }],
  ['AppendEntries 101 to 104', append(101, 102, 103, 104)],
  ['AppendEntries 101', append(101)],
  ['AppendEntries, commit 99', append()],
  ['AppendEntries OK up to 104', { type: 'appendReply', index: 104, rejection: null }],
  ['AppendEntries rejected', { type: 'appendReply', index: 104, rejection: {} }],
])('names the message "%s"', (title, message) => {
  expect(viewOf(message).title).toBe(title);
});

test('lists the fields of a message', () => {
  const expected = { term: '3', previousIndex: '100', entries: '101 (term 3)', commit: '99' };
  expect(Object.fromEntries(viewOf(append(101)).fields)).toEqual(expected);
});

test('keeps the last successful election, including late votes', () => {
  const history = new MessageHistory(() => [], new Map());
  const failing = Array.from({ length: 100 }, () => ({ type: 'preVote', term: 4 }));
  const late = { type: 'voteReply', granted: true };
  for (const message of [{ type: 'vote', term: 2 }, { type: 'vote' }, append(101), late, ...failing])
    history.take(sentOf(message));
  const { election, earlier } = history.view([]);
  expect(election.map(({ title }) => title)).toEqual(['RequestVote, term 3', 'Vote granted, term 3']);
  expect(earlier).toHaveLength(40);
});

const deposed = { commit: 70, lastIndex: 95, termAt: (index) => (index < 10 ? null : 2) };

test('shows where logs diverge, however far their ends are from it', () => {
  const leader = { commit: 500, lastIndex: 500, termAt: (index) => (index > 70 ? 3 : 2) };
  expect(shownIndexes([deposed, leader])).toEqual([70, 71, 95, 492, 493, 494, 495, 496, 497, 498, 499, 500]);
  expect(shownIndexes([])).toHaveLength(12);
});

test('distinguishes compacted, committed, uncommitted and missing entries', () => {
  expect([9, 70, 71, 96].map((index) => entryView(deposed, index).type).join()).toBe(
    'compacted,committed,uncommitted,missing',
  );
});

const allOf = (shapes) => shapes.flatMap((each) => (each.tag ? [each, ...allOf(each.children)] : []));

test('entries of any term have the colours of the legend, which no running replica has', () => {
  const indexes = [9, 67, 68, 69, 70, 71, 96];
  const entries = indexes.map((index) => entryView({ ...deposed, termAt: (at) => (at < 10 ? null : at) }, index));
  const fillsOf = ({ shapes }) =>
    new Set(allOf(shapes).flatMap(({ tag, attributes }) => (tag === 'rect' ? attributes.fill : [])));
  const fills = fillsOf(drawLog(indexes, entries, 400, 20));
  expect(fills.size).toBe(4);
  expect(fills).toEqual(fillsOf(logLegend({ replicas: [{ entries }] }, 400)));
  for (const role of ['leader', 'follower', 'candidate', 'paused'])
    expect(fills).not.toContain(attributesOf(role).fill);
});

test('the ring has roles, timers, cut links, and only the messages between replicas', () => {
  const replicas = [
    { name: 'master-0', role: 'candidate', term: 3, cutFrom: ['master-1'], timer: { leftMs: 1, timeoutMs: 4 } },
    { name: 'master-1', role: 'leader', term: 2, cutFrom: ['master-0'], timer: null },
  ];
  const { shapes } = ringOf({ replicas }, [
    viewOf({ type: 'vote' }),
    { ...viewOf(append(1)), from: 'master-0/apiserver' },
  ]);
  expect(
    allOf(shapes)
      .flatMap(({ attributes }) => attributes.class ?? [])
      .join(),
  ).toBe('cut,vote,candidate,timer,leader');
});

test.each([
  [
    'No majority. Restart master-1. If that is not possible: threemaster recover --name a',
    'No majority. Restart master-1.',
  ],
  ['It runs without this replica; replace it with `threemaster add-master`', 'It runs without this replica.'],
  ['namespace threemaster not found', 'namespace threemaster not found'],
])('removes only CLI suggestions from "%s"', (message, expected) => {
  expect(withoutCommands(message)).toBe(expected);
});
