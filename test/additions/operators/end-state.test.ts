/** What differs between the ends of two runs, and what an old list lacks. */
import { expect, test } from 'vitest';
import { Activity } from '../../../src/additions/operators/core/activity.ts';
import { comparisonWith } from '../../../src/additions/operators/core/end-state.ts';
import { ObjectHistory, objectsAfter } from '../../../src/additions/operators/core/object-history.ts';
import { omissionsOf } from '../../../src/additions/operators/core/omissions.ts';
import { operatorGrammar } from '../../../src/additions/operators/core/operator-fault.ts';
import type { JsonObject } from '../../../src/kubernetes/api/json/json.ts';

/** One change: the step, the name of a Secret or `Kind/name`, and its new content. Null deletes it. */
type Step = readonly [step: number, name: string, content: JsonObject | null, metadata?: JsonObject];

let uids = 0;

/** Objects with annotations count as written by the program. */
function historyOf(steps: readonly Step[]): ObjectHistory {
  const history = new ObjectHistory();
  for (const [index, [step, reference, content, metadata]] of steps.entries()) {
    history.step = step;
    const [name = '', kind = 'Secret'] = reference.split('/').toReversed();
    if (metadata?.['annotations']) history.willWrite(`${kind.toLowerCase()}s`, `default/${name}`);
    const key = `/registry/${kind.toLowerCase()}s/default/${name}`;
    const present = objectsAfter(history.changes).find((each) => each.key === key)?.object ?? null;
    uids += 1;
    const uid = present?.metadata.uid ?? `00000000-0000-0000-0000-${String(uids).padStart(12, '0')}`;
    const type = { apiVersion: 'v1', kind };
    const encoded = Object.entries(content?.['data'] ?? {}).map(([field, value]) => [field, btoa(String(value))]);
    const data = kind === 'Secret' ? { data: Object.fromEntries(encoded) } : {};
    const object = content && {
      ...type,
      metadata: { name, namespace: 'default', uid, ...metadata },
      ...content,
      ...data,
    };
    history.take(key, index + 1, present, object);
  }
  return history;
}

function textsOf(
  usual: readonly Step[],
  found: readonly Step[],
  { second = usual, only = '', ignore = [] as string[] } = {},
) {
  const compare = comparisonWith(historyOf(usual).changes, historyOf(second).changes, ignore);
  return compare(historyOf(found).changes, Infinity, only ? operatorGrammar.parse(only) : []).map(({ text }) => text);
}

test('missing objects, other counts and other fields are reported', () => {
  const usual: Step[] = [
    [1, 'volume', { data: { size: 1 } }],
    [1, 'key-abcde', {}, { generateName: 'key-' }],
  ];
  expect(textsOf(usual, usual)).toEqual([]);
  expect(textsOf(usual, usual.slice(1))).toEqual(['secret/volume is missing; it exists in a fault-free run']);
  expect(textsOf(usual, [...usual, [1, 'old', {}]])).toEqual(['secret/old exists; it does not in a fault-free run']);
  expect(textsOf(usual, [...usual, [1, 'key-fghij', {}, { generateName: 'key-' }]])).toEqual([
    'there are 2 secret/key-*; there is 1 in a fault-free run',
  ]);
  expect(textsOf(usual, [...usual, [1, 'volume', { data: { size: 2 } }]])).toEqual([
    'data.size of secret/volume is <redacted>; it is different in a fault-free run',
  ]);
});

test('the status, labels, finalizers and owners count', () => {
  const conditions = [{ type: 'Ready', status: 'True' }];
  const metadata = { labels: { role: 'primary' }, finalizers: ['a'], ownerReferences: [{ name: 'shop' }] };
  const usual: Step[] = [[1, 'a', { status: { phase: 'Ready', conditions } }, metadata]];
  const found: Step[] = [[1, 'a', { status: { conditions: [{ type: 'Ready', status: 'False' }] } }]];
  expect(textsOf(usual, found).map((text) => text.replace(' in a fault-free run', ''))).toEqual([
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
  const service = (run: number): Step => [1, 'Service/web', { spec: { clusterIPs: [`10.0.0.${run}`] } }];
  expect(textsOf([service(1), one], [service(2), other])).toEqual([]);
  expect(textsOf([service(1), one], [service(1), other])).toHaveLength(1);
});

test('of conditions that form a log, only the last counts', () => {
  const run = (...types: string[]): Step[] =>
    types.map((_, index) => {
      const conditions = types.slice(0, index + 1).map((type) => ({ type, status: 'True' }));
      return [1, 'a', { status: { conditions } }];
    });
  const usual = run('Starting', 'Ready');
  expect(textsOf(usual, run('Error', 'Starting', 'Ready'))).toEqual([]);
  expect(textsOf(usual, run('Starting', 'Error', 'Starting', 'Ready'))).toEqual([]);
  expect(textsOf(usual, run('Starting', 'Ready', 'Error'))).toHaveLength(1);
  expect(textsOf(run('Ready'), run('Error', 'Ready'))).toHaveLength(1);
});

test('a condition may be missing if it only tells of a phase that is over', () => {
  const ready = { type: 'Ready', status: 'True' };
  const run = (...statuses: string[]): Step[] =>
    statuses.map((status) => [1, 'a', { status: { conditions: [ready, { type: 'Progressing', status }] } }]);
  const without: Step[] = [[1, 'a', { status: { conditions: [ready] } }]];
  expect(textsOf(run('True', 'False'), without)).toEqual([]);
  expect(textsOf(run('True', 'False'), run('True'))).toHaveLength(1);
  expect(textsOf(run('False'), without)).toHaveLength(1);
});

test('times and versions do not count, but other numbers do', () => {
  const run = (day: number, version: number): Step[] => [
    ...Array.from({ length: day }, (): Step => [1, 'source', {}]),
    [1, 'copy', { data: { made: `2026-01-0${day}T00:00:00Z`, version } }],
  ];
  expect(textsOf(run(1, 1), run(2, 2))).toEqual([]);
  expect(textsOf(run(1, 1), run(2, 3))).toHaveLength(1);
});

test('a random value must be present, and equal to its copies', () => {
  const run = (password: string, copy = password): Step[] => [
    [1, 'login', { data: password ? { password } : {} }],
    [1, 'ConfigMap/app', { data: { url: `db://ann:${copy}@db` } }],
  ];
  const textsFor = (found: Step[]) => textsOf(run('aaaaaaaa'), found, { second: run('bbbbbbbb') }).join();
  expect(textsFor(run('cccccccc'))).toBe('');
  expect(textsFor(run(''))).toMatch(/^data.password of secret\/login is absent; it is present/);
  expect(textsFor(run('cccccccc', 'dddddddd'))).toMatch(/^data.url of configmap\/app does not match data.password/);
});

test('objects of the cluster count only if the program writes them, and so do former revisions', () => {
  const revision = (hash: string, replicas: number): Step => [
    1,
    `ReplicaSet/web-${hash}`,
    { spec: { replicas } },
    { labels: { 'pod-template-hash': hash } },
  ];
  const usual: Step[] = [revision('aaaaaa', 0), revision('bbbbbb', 1), [1, 'EndpointSlice/web', {}], [1, 'Node/a', {}]];
  expect(textsOf(usual, [revision('cccccc', 1)])).toEqual([]);
  expect(textsOf([...usual, [1, 'Node/a', {}, { annotations: { drained: 'yes' } }]], usual)).toEqual([
    'annotations.drained of node/a is absent; it is "yes" in a fault-free run',
  ]);
});

const written = { annotations: {} };

test('revisions that the operator writes count, except for states that a fault has hidden', () => {
  const revision = (step: number, name: string, number: number): Step => [
    step,
    `ControllerRevision/${name}`,
    { revision: number },
    written,
  ];
  const usual = [revision(1, 'a', 1), revision(2, 'b', 2)];
  expect(textsOf(usual, [...usual, revision(2, 'c', 3)])).toEqual([
    expect.stringMatching(/^controllerrevision\/c exists/),
  ]);
  expect(textsOf(usual, [revision(2, 'b', 1)])).toHaveLength(2);
  expect(textsOf(usual, [revision(2, 'b', 1)], { only: 'no news of sites from step 1 to 2' })).toEqual([]);
  const idle: Step = [
    1,
    'ReplicaSet/web',
    { spec: { replicas: 0 } },
    { labels: { 'pod-template-hash': 'aaaaaa' }, ...written },
  ];
  expect(textsOf([idle], [])).toHaveLength(1);
});

test.each<[string, (value: string) => readonly [string, JsonObject, JsonObject?]]>([
  ['nodePort', (value) => ['Service/web', { spec: { ports: [{ nodePort: value }] } }]],
  ['ingress', (value) => ['Service/web', { status: { loadBalancer: { ingress: [{ ip: `10.0.0.${value}` }] } } }]],
  ['nodeName', (value) => ['Pod/web', { spec: { nodeName: `node-${value}` } }]],
  ['reason', (value) => ['Pod/web', { status: { reason: value } }]],
  ['controller-revision-hash', (value) => ['Pod/web', {}, { labels: { 'controller-revision-hash': `aaaaa${value}` } }]],
  ['pv.kubernetes.io/a', (value) => ['Secret/web', {}, { annotations: { 'pv.kubernetes.io/a': value } }]],
])('%s counts if the operator has written it, and not if the cluster has', (field, objectWith) => {
  const run = (value: string, manager: string): Step[] => {
    const [name, content, metadata] = objectWith(value);
    return [[1, name, content, { ...metadata, managedFields: [{ manager, fieldsV1: { [`f:${field}`]: {} } }] }]];
  };
  expect(textsOf(run('1', 'manager'), run('2', 'manager'))).toHaveLength(1);
  expect(textsOf(run('1', 'kubelet'), run('2', 'kubelet'))).toEqual([]);
});

test('an observed generation must be current, whatever its number', () => {
  const managedFields = [{ manager: 'manager', fieldsV1: { 'f:observedGeneration': {} } }];
  const run = (generation: number, observedGeneration: number): Step[] => [
    [1, 'a', { status: { observedGeneration } }, { generation, managedFields }],
  ];
  expect(textsOf(run(2, 2), run(3, 3))).toEqual([]);
  expect(textsOf(run(2, 1), run(2, 2))).toEqual([]);
  expect(textsOf(run(2, 2), run(2, 1)).join()).toMatch(
    /^status.observedGeneration of secret\/a is outdated; it is current/,
  );
});

test('a random value must not be replaced, unless it is a time or also changes without faults', () => {
  const run = (...values: string[]): Step[] => values.map((key) => [1, 'login', { data: { key } }, written]);
  const textsFor = (one: string[], other: string[], found: string[]) =>
    textsOf(run(...one), run(...found), { second: run(...other) });
  expect(textsFor(['aaaaaa'], ['bbbbbb'], ['cccccc', 'dddddd'])).toEqual([
    'the random value in data.key of secret/login was replaced in step 1; it never changes in a fault-free run',
  ]);
  expect(textsFor(['pending', 'aaaaaa'], ['pending', 'bbbbbb'], ['pending', 'cccccc'])).toEqual([]);
  expect(textsFor(['pending', 'aaaaaa'], ['pending', 'bbbbbb'], ['cccccc', 'pending', 'dddddd'])).toHaveLength(1);
  expect(textsFor(['aaaaaa', 'eeeeee'], ['bbbbbb'], ['cccccc', 'dddddd'])).toEqual([]);
  expect(textsFor(['1767225600'], ['1767225602'], ['1767225610', '1767225611'])).toEqual([]);
});

test('a random value may be renewed in place if the fault has hidden the deletion of its object', () => {
  const value = (step: number, key: string): Step => [step, 'ConfigMap/token', { data: { key } }, written];
  const run = (one: string, other: string): Step[] => [value(1, one), [2, 'ConfigMap/token', null], value(3, other)];
  const found = [value(1, 'eeeeee'), value(3, 'ffffff')];
  const textsFor = (only: string) => textsOf(run('aaaaaa', 'bbbbbb'), found, { second: run('cccccc', 'dddddd'), only });
  expect(textsFor('no news of sites from step 2 to 3')).toEqual([]);
  expect(textsFor('')[0]).toMatch(/^the random value/);
});

test('omitted fields are counted, and each exempted difference is reported', () => {
  const run = (key: string) =>
    historyOf([
      [1, 'login', { data: { key, made: '2026-01-01T00:00:00Z' } }],
      [1, 'EndpointSlice/web', {}],
    ]).changes;
  expect(omissionsOf(run('a'), run('b'))).toEqual([
    '1 object that only the cluster writes: EndpointSlice',
    expect.stringMatching(/^1 field with a timestamp/),
    expect.stringMatching(/^1 random value/),
  ]);
  const exemptions: string[] = [];
  comparisonWith(run('a'), run('a'), ['secret'])(run('b'), 1, [], (exemption) => exemptions.push(exemption));
  expect(exemptions).toEqual(['ignored']);
});

test('a restart must not be missing or too many, unless the fault has hidden its reason or shown an old one', () => {
  const run = (name: string, ...steps: number[]): Step[] => [
    [1, name, {}, { annotations: {} }],
    ...steps.flatMap((step): Step[] => [
      [step, name, null],
      [step, name, {}],
    ]),
  ];
  const [pod, claim] = ['Pod/web', 'PersistentVolumeClaim/data'];
  const blind = { only: 'no news of sites from step 2 to 3' };
  expect(textsOf(run(pod, 2), run(pod)).join()).toMatch(/^pod\/web was not replaced/);
  expect(textsOf(run(pod, 2), run(pod, 2, 2)).join()).toMatch(
    /^pod\/web was deleted twice in step 2, and created again; it is deleted once in that step/,
  );
  expect(textsOf(run(pod, 2), [[2, pod, {}]])).toEqual([]);
  expect(textsOf(run(pod, 2), run(pod, 2, 2), { only: 'old cache of pods after step 2' })).toEqual([]);
  expect(textsOf(run(pod, 2, 3), run(pod), blind)).toEqual([]);
  expect(textsOf(run(claim, 2, 3), run(claim), blind)).toHaveLength(1);
});

test('the gravest difference comes first, and patterns leave some out', () => {
  const usual: Step[] = [
    [1, 'a', { status: { tries: 1 } }, { labels: { x: '1' } }],
    [1, 'b', {}],
  ];
  const left = (...ignore: string[]) => textsOf(usual, [[1, 'a', {}]], { ignore }).map((text) => text.split(' ')[0]);
  expect(left()).toEqual(['secret/b', 'labels.x', 'status.tries']);
  expect(left('status', 'secret/b')).toEqual(['labels.x']);
  expect(left('secret/*:metadata.labels', 'pod:status', 'status.t')).toEqual(['secret/b', 'status.tries']);
  expect(left('Secret')).toEqual([]);
});

test('polling, counters and flapping fields stop counting as progress', () => {
  const lastProgress = (beatAt: (turn: number) => number): number => {
    const activity = new Activity();
    const { changes } = historyOf(
      Array.from({ length: 20 }, (_, turn): Step => [1, 'a', { status: { beat: beatAt(turn) } }]),
    );
    for (const [turn, change] of changes.entries()) {
      activity.requested('update secrets default/a', turn);
      activity.changed(change, turn);
    }
    return activity.activeMs;
  };
  expect([lastProgress((turn) => turn), lastProgress((turn) => turn % 2)]).toEqual([8, 2]);
});

test('an unexpected deletion is reported as data loss', () => {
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
    'secret/volume was deleted in step 3, and created again; it is not deleted in that step in a fault-free run',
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
    'there are 2 secret/job-*; there is 1 in a fault-free run',
  ]);
});

test('what differs between clusters is ignored, also if it appears after the start of the program', () => {
  const run = (step: number, ca: string) => historyOf([[step, 'root', { data: { ca, kind: 'root' } }]]).changes;
  const compare = comparisonWith(run(-1, 'x'), run(-1, 'y'));
  expect(compare(run(0, 'z'))).toEqual([]);
  expect(compare(historyOf([[0, 'root', { data: { ca: 'z' } }]]).changes)).toHaveLength(1);
});

test('a stale list still has deleted objects, and lacks new ones', () => {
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
