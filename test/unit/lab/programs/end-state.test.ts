/** What differs between the ends of two runs, and what an old list lacks. */
import { expect, test } from 'vitest';
import type { JsonObject } from '../../../../src/kubernetes/api/json/json.ts';
import { comparisonWith, isCompared } from '../../../../src/lab/core/programs/end-state.ts';
import { ObjectHistory, objectsAfter } from '../../../../src/lab/core/programs/object-history.ts';

/** One change: the step, the name of a secret, and its new content. Null deletes it. */
type Step = readonly [step: number, name: string, content: JsonObject | null, metadata?: JsonObject];

let uids = 0;

function historyOf(steps: readonly Step[]): ObjectHistory {
  const history = new ObjectHistory();
  for (const [index, [step, name, content, metadata]] of steps.entries()) {
    history.step = step;
    const key = `/registry/secrets/default/${name}`;
    const present = objectsAfter(history.changes).find((each) => each.key === key)?.object ?? null;
    uids += 1;
    const uid = present?.metadata.uid ?? `00000000-0000-0000-0000-${String(uids).padStart(12, '0')}`;
    const type = { apiVersion: 'v1', kind: 'Secret' };
    const object = content && { ...type, metadata: { name, namespace: 'default', uid, ...metadata }, ...content };
    history.take(key, index + 1, present, object);
  }
  return history;
}

function textsOf(usual: readonly Step[], found: readonly Step[]): readonly string[] {
  const { changes } = historyOf(usual);
  return comparisonWith(changes, changes)(historyOf(found).changes).map(({ text }) => text);
}

test('missing objects, other counts and other fields are reported', () => {
  const usual: Step[] = [
    [1, 'volume', { data: { size: 1 } }],
    [1, 'key-abcde', {}, { generateName: 'key-' }],
  ];
  expect(textsOf(usual, usual)).toEqual([]);
  expect(textsOf(usual, usual.slice(1))).toEqual(['secret/volume is missing; it exists if nothing goes wrong']);
  expect(textsOf(usual, [...usual, [1, 'old', {}]])).toEqual(['secret/old exists; it does not if nothing goes wrong']);
  expect(textsOf(usual, [...usual, [1, 'key-fghij', {}, { generateName: 'key-' }]])).toEqual([
    'there are 2 secret/key-*; there are 1 if nothing goes wrong',
  ]);
  expect(textsOf(usual, [...usual, [1, 'volume', { data: { size: 2 } }]])).toEqual([
    'data.size of secret/volume is <redacted>; it is different if nothing goes wrong',
  ]);
});

test('the status, labels, finalizers and owners count', () => {
  const conditions = [{ type: 'Ready', status: 'True' }];
  const metadata = { labels: { role: 'primary' }, finalizers: ['a'], ownerReferences: [{ name: 'shop', uid: 'u' }] };
  const usual: Step[] = [[1, 'a', { status: { phase: 'Ready', conditions } }, metadata]];
  const found: Step[] = [[1, 'a', { status: { conditions: [{ type: 'Ready', status: 'False' }] } }]];
  expect(textsOf(usual, found).map((text) => text.replace(' if nothing goes wrong', ''))).toEqual([
    'finalizers[0] of secret/a is absent; it is "a"',
    'labels.role of secret/a is absent; it is "primary"',
    'ownerReferences[0].name of secret/a is absent; it is "shop"',
    'status.phase of secret/a is absent; it is "Ready"',
    'status.conditions.Ready.status of secret/a is "False"; it is "True"',
  ]);
});

test('generations, addresses, the messages and times of conditions, and the order of sets do not count', () => {
  const state = (run: number, order: (items: JsonObject[]) => JsonObject[]): Step => {
    const details = { observedGeneration: run, lastTransitionTime: `2026-01-0${run}T00:00:00Z`, message: `${run}` };
    const conditions = order(['Ready', 'Synced'].map((type) => ({ type, status: 'True', ...details })));
    const status = { conditions, observedGeneration: run, url: `http://10.0.0.${run}:80` };
    return [1, 'a', { status }, { ownerReferences: order([{ name: 'x' }, { name: 'y' }]) }];
  };
  const [one, other] = [state(1, (items) => items), state(2, (items) => items.toReversed())];
  expect(textsOf([one], [other])).toEqual([]);
  const { changes } = historyOf([one, other, [1, 'a', { status: { phase: 'Ready' } }], [1, 'a', null]]);
  expect(changes.map(isCompared)).toEqual([true, false, true, true]);
});

test('times, uids and versions do not count', () => {
  const [early, late] = ['2026-01-01T00:00:00Z', '2026-01-02T00:00:00Z'];
  const uid = '0f3c2a10-aaaa-4bbb-8ccc-0123456789ab';
  const one: Step[] = [
    [1, 'a', { data: { made: early, version: '1' } }, { resourceVersion: '1' }],
    [1, 'b', {}],
  ];
  const other: Step[] = [
    [1, 'a', { data: { made: late, version: '2' } }, { resourceVersion: '9', labels: {} }],
    [1, 'b', {}],
  ];
  expect(textsOf(one, other)).toEqual([]);
  expect(
    textsOf([[1, 'a', { data: { owner: uid } }]], [[1, 'a', { data: { owner: uid.replace('0f', '1f') } }]]),
  ).toEqual([]);
});

test('an object that is deleted while it should stay has lost its content', () => {
  const usual: Step[] = [
    [1, 'volume', {}],
    [2, 'volume', null],
    [3, 'volume', {}],
  ];
  const again: Step[] = [
    [3, 'volume', null],
    [3, 'volume', {}],
  ];
  expect(textsOf(usual, [...usual, ...again])).toEqual([
    'secret/volume was deleted in step 3, and created again; it stays if nothing goes wrong',
  ]);
  // In step 2 it should go, however often.
  const twice: Step[] = [
    [2, 'volume', {}],
    [2, 'volume', null],
  ];
  expect(textsOf(usual, [...usual.slice(0, 2), ...twice, ...usual.slice(2)])).toEqual([]);
  // The deletion of step 2 can come late.
  expect(
    textsOf(usual, [
      [1, 'volume', {}],
      [3, 'volume', null],
      [3, 'volume', {}],
    ]),
  ).toEqual([]);
});

test('what differs between two runs without faults is ignored later', () => {
  const run = (password: string, end: string): Step[] => [
    [1, 'login', { data: { password, user: 'ann' } }],
    [1, `job-${end}`, {}],
  ];
  const [one, other] = [historyOf(run('x', 'q1')), historyOf(run('y', 'r2'))];
  const differences = (steps: readonly Step[]) => comparisonWith(one.changes, other.changes)(historyOf(steps).changes);
  expect(differences(run('z', 's3'))).toEqual([]);
  expect(differences([...run('z', 's3'), [1, 'job-t4', {}]]).map(({ text }) => text)).toEqual([
    'there are 2 secret/job-*; there are 1 if nothing goes wrong',
  ]);
});

test('what differs between clusters is ignored, also if it appears after the start of the program', () => {
  const run = (step: number, ca: string) => historyOf([[step, 'root', { data: { ca, kind: 'root' } }]]).changes;
  const compare = comparisonWith(run(-1, 'x'), run(-1, 'y'));
  expect(compare(run(0, 'z'))).toEqual([]);
  expect(compare(historyOf([[0, 'root', { data: { ca: 'z' } }]]).changes)).toHaveLength(1);
});

test('an old list still has deleted objects, and lacks new ones', () => {
  const deletionTimestamp = '2026-01-01T00:00:00Z';
  const history = historyOf([
    [1, 'shop', {}],
    [2, 'shop', {}, { deletionTimestamp }],
    [2, 'shop', null],
    [3, 'shop', {}],
    [3, 'page', {}],
  ]);
  const lagAt = (revision: number) => history.lagAt(revision, 'secrets');
  expect(lagAt(2)).toEqual(['still has the former secret/shop, which is being deleted', 'lacks secret/page']);
  expect(lagAt(3)).toEqual(['lacks secret/shop', 'lacks secret/page']);
  expect(lagAt(5)).toEqual([]);
  expect(history.steps(({ path }) => path === 'default/shop').map(({ changes }) => changes.length)).toEqual([
    0, 1, 2, 1,
  ]);
});
