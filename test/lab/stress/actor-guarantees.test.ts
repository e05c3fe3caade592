/** Each check of the workload `actors` notices a journal that breaks its guarantee. */
import { expect, test } from 'vitest';
import { Journal, type Note } from '../../../src/lab/stress/core/actors/journal.ts';
import { lifecycleGuarantees } from '../../../src/lab/stress/core/actors/lifecycle-guarantees.ts';
import { messageGuarantees } from '../../../src/lab/stress/core/actors/message-guarantees.ts';

type Line = readonly [by: string, note: Note, atMs?: number];

const guarantees = [...messageGuarantees, ...lifecycleGuarantees];
const facts = { kills: false, losses: false, delays: false, datagrams: false, deadLetters: () => 0 };
const limits = { backoffMinMs: 20, backoffMaxMs: 99, jitter: 0, resetAfterMs: 999, restartsMax: 1, windowMs: 999 };

const call = (by: string, type: 'spawn' | 'stop', id: string, path: string, result = 'done'): Line[] => [
  [by, { type: 'calling', call: type, id, path }],
  [by, { type: 'returned', id, result }],
];
const started = (by: string, path: string, spawn: string, atMs = 0): Line => [
  by,
  { type: 'started', path, spawn },
  atMs,
];
const sent = (verb: string, sequence: number, to = 'b'): Line => ['a1', { type: 'sent', verb, sequence, to }];
const received = (verb: string, sequence: number, more = {}): Line => [
  'b1',
  { type: 'received', verb, sender: 'a1', sequence, ...more },
];
const outcome = (code: string, definite?: boolean): Line => ['a1', { type: 'outcome', sequence: 1, code, definite }];
const status = (value: string): Line => ['b1', { type: 'status', watch: 1, status: value }];
const crash = (by: string, atMs: number): Line[] => [
  [by, { type: 'aborted' }, atMs],
  [by, { type: 'failed' }, atMs],
];
const watching: Line = ['b1', { type: 'watching', watch: 1, path: 'a' }];

/** The actors `a` and `b` run as `a1` and `b1`. Only `a` handles one message at a time. */
function violatedBy(lines: readonly Line[]): readonly string[] {
  const usual = { thread: null, supervision: limits, startMs: 0, hookMs: 0, heir: 'a' };
  const journal = new Journal(
    ['a', 'b', 'a/x'].map((path) => ({ path, concurrency: path === 'a' ? 1 : null, ...usual })),
  );
  const start = ['a', 'b'].flatMap((path) => [
    ...call('program', 'spawn', path, path),
    started(`${path}1`, path, path),
  ]);
  for (const [by, note, atMs = 0] of [...start, ...lines]) journal.add(by, note, atMs);
  return guarantees.filter(({ violations }) => [...violations(journal, facts)].length > 0).map(({ claim }) => claim);
}

const broken: readonly (readonly [claim: string, lines: readonly Line[]])[] = [
  ['arrives in order', [received('reply', 2), received('tell', 1)]],
  [
    'terminated comes after',
    [watching, status('running'), status('terminated'), received('tell', 1), status('running')],
  ],
  ['a tell is handled', [sent('tell', 1)]],
  ['a payload arrives', [received('tell', 1, { isAltered: true })]],
  ['no more handlers', [['a1', { type: 'received', verb: 'ask', sender: 'b1', sequence: 1, inProgress: 2 }]]],
  ['has failed definitely', [received('ask', 1), outcome('mailboxFull', true)]],
  ['a stream has no gap', [received('item', 1, { request: 1, index: 1 })]],
  ['ends once', [sent('ask', 1)]],
  ['the current status', [watching, status('restarting')]],
  ['the actor is gone', [...call('program', 'stop', 's', 'b'), received('tell', 1)]],
  ['takes no more messages', [['b1', { type: 'quit' }], received('tell', 1)]],
  ['is free', [...call('program', 'stop', 's', 'b'), ...call('program', 'spawn', 'again', 'b', 'taken')]],
  ['can be reached', [sent('ask', 1), outcome('noSuchActor', true)]],
  [
    'the stop hook',
    [
      ['a1', { type: 'hook' }],
      ['a1', { type: 'ready' }],
    ],
  ],
  ['a timer never', [['a1', { type: 'timer', earlyMs: 1 }]]],
  ['children end', [...call('a1', 'spawn', 'x', 'a/x'), started('x1', 'a/x', 'x'), ['a1', { type: 'aborted' }]]],
  ['supervision', crash('a1', 0)],
  ['supervision', [...crash('a1', 0), started('a2', 'a', 'a', 5)]],
  ['supervision', [...crash('a1', 0), started('a2', 'a', 'a', 20), ...crash('a2', 30), started('a3', 'a', 'a', 70)]],
];

test('a journal with a handled tell and a timely restart breaks no guarantee', () => {
  expect(violatedBy([sent('tell', 1), received('tell', 1), ...crash('a1', 0), started('a2', 'a', 'a', 20)])).toEqual(
    [],
  );
});

test('a watch may report the end of a predecessor, but then reports the start before the next message', () => {
  const replaced = [...crash('a1', 0), started('a2', 'a', 'a', 20), watching, status('running'), status('terminated')];
  const message = received('tell', 1, { sender: 'a2' });
  expect(violatedBy([...replaced, status('running'), message])).toEqual([]);
  expect(violatedBy([...replaced, message, status('running')])).toEqual(['terminated comes after the last message']);
});

test.each(broken)('a journal that breaks "%s" breaks only that', (claim, lines) => {
  expect(violatedBy(lines)).toEqual([expect.stringContaining(claim)]);
});

test('each guarantee has a journal that breaks it', () => {
  expect(guarantees.filter(({ claim }) => !broken.some(([part]) => claim.includes(part)))).toEqual([]);
});
