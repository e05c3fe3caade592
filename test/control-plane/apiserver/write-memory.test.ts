/** The memory of writes: what it records, what it leaves out, and its limits. */
import { expect, test } from 'vitest';
import { fieldChanges } from '../../../src/control-plane/apiserver/objects/changes/field-changes.ts';
import { momentsRememberedMax, writesRememberedMax } from '../../../src/control-plane/apiserver/objects/limits.ts';
import { WriteHistory } from '../../../src/control-plane/apiserver/objects/storage/write-history.ts';
import type { AnyObject } from '../../../src/kubernetes/api/object-meta.ts';

const pod = (more: object): AnyObject => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, ...more });
const draft = {
  action: 'created',
  group: '',
  resource: 'pods',
  namespace: 'default',
  subresource: '',
  user: 'ann',
  userAgent: '',
  changes: [],
  because: { revisions: [] },
  revision: 0,
  wallMs: 0,
} as const;

test.each([
  {
    name: 'an image',
    old: { spec: { containers: [{ name: 'a', image: 'x' }, { name: 'b' }] } },
    next: { spec: { containers: [{ name: 'b' }, { name: 'a', image: 'y' }] } },
    want: [{ path: 'spec.containers[a].image', from: 'x', to: 'y' }],
  },
  {
    name: 'a condition, without its times',
    old: { status: { conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: '1' }] } },
    next: { status: { conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: '2' }] } },
    want: [{ path: 'status.conditions[Ready].status', from: 'False', to: 'True' }],
  },
  {
    name: 'a list that is new, and a field that is gone',
    old: { spec: { paused: true } },
    next: { spec: {}, status: { conditions: [{ type: 'Ready', status: 'True' }] } },
    want: [
      { path: 'spec.paused', from: 'true', to: null },
      { path: 'status.conditions[Ready].status', from: null, to: 'True' },
    ],
  },
  {
    name: 'a variable, but not its value',
    old: { spec: { containers: [{ name: 'a', env: [{ name: 'KEY', value: 'old' }] }] } },
    next: { spec: { containers: [{ name: 'a', env: [{ name: 'KEY', value: 'secret' }] }] } },
    want: [{ path: 'spec.containers[a].env[KEY].value' }],
  },
  {
    name: 'a secret, but not its value, whatever it is called',
    old: { data: { image: 'b2xk' } },
    next: { data: { image: 'c2VjcmV0' } },
    want: [{ path: 'data.image' }],
  },
  {
    name: 'nothing, if only managed fields differ',
    old: { metadata: { name: 'web', managedFields: [{ manager: 'a' }] } },
    next: { metadata: { name: 'web', managedFields: [{ manager: 'b' }] } },
    want: [],
  },
])('an update records $name', ({ old, next, want }) => {
  expect(fieldChanges(pod(old), pod(next))).toEqual(want);
});

test('the last writes are remembered, and found by object and by revision', () => {
  const memory = new WriteHistory();
  const count = writesRememberedMax + 5;
  for (let revision = 1; revision <= count; revision += 1) {
    memory.remember({ ...draft, name: `pod-${revision}` }, revision, revision * 10);
  }
  const find = (revisions: number[], objects: string[]) =>
    memory.recall({ revisions, objects }).map(({ revision }) => revision);
  expect(find([1, 5], [])).toEqual([]);
  expect(find([6, count], [])).toEqual([6, count]);
  expect(find([], ['/pods/default/pod-7'])).toEqual([7]);
  expect(find([], ['apps/pods/default/pod-7'])).toEqual([]);
});

test('a revision has the time at which it arrived, also between two batches', () => {
  const memory = new WriteHistory();
  expect(memory.timeOf(1)).toBeNull();
  memory.passed(10, 1_000);
  memory.passed(12, 2_000);
  memory.passed(20, 3_000);
  expect([10, 11, 12, 13, 20, 21].map((revision) => memory.timeOf(revision))).toEqual([
    null,
    2_000,
    2_000,
    3_000,
    3_000,
    null,
  ]);
  for (let revision = 21; revision <= momentsRememberedMax + 20; revision += 1)
    memory.passed(revision, revision * 1_000);
  expect(memory.timeOf(20)).toBeNull();
  expect(memory.timeOf(momentsRememberedMax + 20)).toBe((momentsRememberedMax + 20) * 1_000);
});
