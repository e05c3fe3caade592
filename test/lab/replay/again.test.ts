/** The parts of `replay` and `fuzz` that decide: the trace of a violation, changed tests, and reports. */
import { expect, test } from 'vitest';
import type { MonotonicMs } from '../../../src/base/brand.ts';
import { changesText } from '../../../src/lab/engine/core/message-change.ts';
import type { Trial } from '../../../src/lab/engine/core/trial.ts';
import { hasViolation, violationsOf } from '../../../src/lab/engine/core/violation.ts';
import { changedTrial } from '../../../src/lab/replay/core/changed-trial.ts';
import { Lateness } from '../../../src/lab/replay/core/lateness.ts';
import { messageText } from '../../../src/lab/replay/core/lines.ts';
import { findMoment } from '../../../src/lab/replay/core/moment.ts';
import { changesToTry, preventionOf } from '../../../src/lab/replay/core/preventions.ts';
import { withMasterNames } from '../../../src/lab/replay/core/replica-names.ts';
import { mention, type RunMessage } from '../../../src/lab/replay/core/run-message.ts';
import { Topic } from '../../../src/lab/replay/core/topic.ts';
import { traceOf } from '../../../src/lab/replay/core/trace.ts';
import { findingOf } from '../../../src/lab/stress/core/verdict.ts';

const plain: Trial = { seed: 1, subject: 'workloads', module: null, options: {}, steps: [] };

function message(number: number, from: string, to: string, type: string, ...names: readonly string[]): RunMessage {
  const keys = names.filter((_, index) => index % 2 === 0);
  const parts = keys.map((key, index) => {
    const value = names[index * 2 + 1] ?? '';
    return mention(key, `${key} = ${value}`, [value]);
  });
  return { number, atMs: number, from, to, type, names, parts, cause: 0 };
}

const client = 'main/bridge';
const messages = [
  message(1, client, 'master-0/store', 'put', 'seat/1', 'ann'),
  message(2, 'master-0/store', 'master-1/store', 'append', 'seat/1', 'ann', 'seat/7', 'bob'),
  message(3, 'master-1/store', 'master-0/store', 'appended'),
  message(4, client, 'master-1/store', 'put', 'seat/2', 'ann'),
  { ...message(5, 'master-1/store', client, 'answer', 'seat/2', 'ann'), parts: [], answers: 4 },
  message(6, client, 'master-1/store', 'put', 'seat/3', 'ann'),
];

test('a trace has the messages about the violation, and says who got no reply', () => {
  const events = [
    { after: 3, atMs: 3, about: 'master-0', text: 'killed' },
    { after: 3, atMs: 3, about: 'master-0', text: 'kill begins' },
    { after: 3, atMs: 3, about: 'node-0', text: 'paused' },
  ];
  const violation = { claim: 'cluster: one seat', text: 'ann has two', atMs: 5.5, names: ['seat/2', 'ann'] };
  expect(traceOf({ messages, events }, violation).text.split('\n')).toEqual([
    'VIOLATED  cluster: one seat, at 0.0055 s: ann has two',
    expect.stringContaining('Trace (message number, time'),
    ' 1  0.0010 s  client          > master-0/store  put seat/1 = ann',
    ' 2  0.0020 s  master-0/store  > master-1/store  append seat/1 = ann (and 1 more)',
    '    0.0030 s  master-0                          killed; client gets no reply to 1',
    ' 4  0.0040 s  client          > master-1/store  put seat/2 = ann',
    ' 5  0.0050 s  master-1/store  > client          reply to 4',
  ]);
});

test('a message that expects no reply is not said to lack one', () => {
  const events = [{ after: 1, atMs: 1, about: 'master-0', text: 'killed' }];
  const violation = { claim: 'cluster: one seat', text: 'ann has two', atMs: 2, names: ['seat/1'] };
  const told = [message(1, client, 'master-0/seats', 'tell book', 'seat/1', 'ann')];
  expect(traceOf({ messages: told, events }, violation).text).toMatch(/tell book[^]*killed$/);
});

test('a message is late by its own delay, or by its wait behind an earlier one', () => {
  const lateness = new Lateness();
  const lateMs = (atMs: number, delayMs: number, reorder = false): number =>
    lateness.of({ from: 'master-0/store', to: 'b', atMs: atMs as MonotonicMs }, { copies: 1, delayMs, reorder });
  expect([lateMs(0, 20), lateMs(2, 5), lateMs(3, 0), lateMs(4, 1, true), lateMs(21, 0)]).toEqual([20, 18, 17, 1, 0]);
  lateMs(30, 1_000);
  lateness.forget('master-0');
  expect(lateMs(40, 0)).toBe(0);
  const late = { ...message(1, 'a', 'b', 'commit'), fault: 'late', lateMs: 18.2 } as const;
  expect(messageText(late, null)).toBe('commit (18 ms late)');
});

test.for([
  ['a replica votes once {"term":4,"votedFor":1,"next":3}', '{"term":4,"votedFor":"master-0","next":"master-2"}'],
  ['two leaders in one term {"term":2,"id":1,"other":2}', '{"term":2,"id":"master-0","other":"master-1"}'],
  ['only the leader hands over {"leader":0}', '{"leader":"nobody"}'],
  ['a segment of replica 2', 'a segment of master-1'],
  ['progress bounds {"match":3,"next":3}', '{"match":3,"next":3}'],
  ['entries are compacted {"from":2,"firstIndex":5}', '{"from":2,"firstIndex":5}'],
  ['a granted lease is new {"id":2}', '{"id":2}'],
] as const)('only replicas get the names of their masters in: %s', ([error, want]) => {
  expect(withMasterNames(error)).toContain(want);
});

test('lists the three likeliest preventions: passing runs, then annotated messages, then late ones', () => {
  const story = { messages, remarks: [{ about: 2, cites: [], text: 'wrong' }] };
  const subject = new Topic(['ann'], messages);
  const found = [
    { changes: [{ lose: 6 }], isOk: false },
    { changes: [{ first: 1 }], isOk: true },
    { changes: [{ lose: 2 }], isOk: false },
    { changes: [{ first: 2 }], isOk: true },
    { changes: [{ first: 4 }], isOk: true },
    { changes: [{ lose: 5 }], isOk: true },
  ];
  expect(preventionOf(found, story, subject, 12).text.split('\n')).toEqual([
    'The test passes if message 2 arrives without delay (master-0/store > master-1/store: append seat/1).',
    'The test passes if message 5 is lost (master-1/store > client: reply to put seat/2).',
    'The test passes if message 4 arrives without delay (client > master-1/store: put seat/2).',
    '6 of 12 tried changes prevent this violation. Some may only shift the timing.',
  ]);
  expect(preventionOf(found.slice(0, 1), story, subject, 12).text).toBe(
    'The test fails differently if message 6 is lost (client > master-1/store: put seat/3).',
  );
});

test('a write is tried before a later read', () => {
  const write = { ...mention('seat/1'), type: 'written', revision: 7, action: 'changed' } as const;
  const told = [{ ...message(1, client, 'a', 'put'), parts: [write] }, message(2, client, 'a', 'get', 'seat/1')];
  expect(changesToTry({ messages: told, remarks: [] })).toEqual([[{ first: 1 }], [{ first: 2 }]]);
});

test('a moment is a time, a message, a change of an object or an event of a member', () => {
  const deletion = {
    ...mention('apps/deployments/default/web'),
    type: 'written',
    revision: 7,
    action: 'deleted',
  } as const;
  const record = {
    messages: [...messages, { ...message(7, 'master-1/store', client, 'answer'), parts: [deletion] }],
    events: [
      { after: 3, atMs: 3.5, about: 'master-0', text: 'killed' },
      { after: 4, atMs: 4.5, about: 'master-1/store', text: 'leads the store in term 3' },
    ],
  };
  expect(findMoment(record, '0.0025 s')).toMatchObject({ atMs: 2.5, number: 2 });
  expect(findMoment(record, '4ms')).toMatchObject({ atMs: 4, number: 4 });
  expect(findMoment(record, 'message 4')).toMatchObject({ atMs: 4, names: ['seat/2'] });
  expect(findMoment(record, 'deployment/web deleted')).toMatchObject({ number: 7, names: [deletion.name] });
  expect(findMoment(record, 'master-0 killed')).toMatchObject({ atMs: 3.5, number: 3 });
  for (const moment of ['master-1 leads', 'master-1/store leads'])
    expect(findMoment(record, moment)).toMatchObject({ atMs: 4.5 });
  expect(findMoment(record, '1 s')).toBe('this run ends at 0.0070 s, before 1.0000 s');
  for (const moment of ['pod/web deleted', 'deployment/web created', 'message 8', 'message x', 'noon', ''])
    expect(findMoment(record, moment)).toContain("'3.040 s'");
});

test('without names, a trace is the chain of causes', () => {
  const chain = [
    message(1, client, 'a', 'put', 'x'),
    message(2, 'c', 'd', 'put', 'y'),
    message(3, 'a', 'b', 'put', 'z'),
  ];
  const caused = chain.map((each) => (each.number === 3 ? { ...each, cause: 1 } : each));
  const violation = { claim: 'it ends', text: 'it does not', atMs: null, names: [] };
  const story = traceOf({ messages: caused, events: [] }, violation);
  expect(story.messages.map(({ number }) => number)).toEqual([1, 3]);
});

test('the same violation can have another time and other figures', () => {
  const verdictOf = (claim: string, ...names: readonly string[]) => {
    return { findings: [{ ...findingOf('registers', claim, ['stuck']), seen: [{ atMs: 1, names }] }] };
  };
  const [violation] = violationsOf(verdictOf('12 operations are linearizable', 'key-1'));
  if (violation === undefined) throw new Error('a violated finding has a violation');
  expect(hasViolation(verdictOf('9 operations are linearizable', 'key-1'), violation)).toBe(true);
  expect(hasViolation(verdictOf('9 operations are linearizable', 'key-2'), violation)).toBe(false);
});

test('faults after a change keep their times, because messages get other numbers', () => {
  const steps = [2, 5].map((at) => ({ message: at, kill: 'master-0', for: '1s' }));
  const changed = changedTrial({ ...plain, steps }, [{ lose: 3 }], messages);
  expect(changed).toMatchObject({ steps: [...steps, { lose: 3 }], moments: [[5, 5]] });
  const killed = changedTrial(plain, [{ kill: { member: 'master-1', at: 4, forMs: 10 } }], messages);
  expect(killed.steps).toEqual([{ message: 4, kill: 'master-1', for: 10 }]);
  expect(changesText([{ lose: 3 }, { lose: 4 }])).toBe('messages 3 and 4 are lost');
  expect(changesText([{ late: 3, byMs: 50 }])).toBe('message 3 arrives 50 ms later');
});
