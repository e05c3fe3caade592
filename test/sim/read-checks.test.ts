/**
 * Tests the check of reads: it finds responses that do not match their resourceVersion, both in a falsified history and
 * in a modified product.
 */
import { afterEach, expect, test, vi } from 'vitest';
import { WatchCache } from '../../src/control-plane/apiserver/objects/cache/watch-cache.ts';
import type { KubeObject } from '../../src/kubernetes/api/object-meta.ts';
import type { Chronicle, Entry } from './cluster/chronicle.ts';
import { checkRead, type ReadRecord, type View } from './reads/read-check.ts';
import { clusterScenario } from './scenarios/trials.ts';

afterEach(() => vi.restoreAllMocks());

const view: View = {
  groupVersion: 'v1',
  resource: 'configmaps',
  namespace: '',
  parameters: {},
  selects: ({ metadata }) => metadata.labels?.['app'] !== 'other',
};

function map(name: string, resourceVersion?: string, labels = {}): KubeObject {
  const metadata = {
    name,
    namespace: 'default',
    labels,
    ...(resourceVersion === undefined ? {} : { resourceVersion }),
  };
  return { metadata } as unknown as KubeObject;
}

/** `a` is created at 2 and leaves the selection at 5; `b` is created at 3 and deleted at 4. */
function history(): Chronicle {
  const entry = (revision: number, object: KubeObject | null, previous: KubeObject | null): Entry => {
    return { revision, atMs: 0, key: '', resource: 'configmaps', object, previous };
  };
  const [a, b] = [map('a'), map('b')];
  const entries = [
    entry(2, a, null),
    entry(3, b, null),
    entry(4, null, b),
    entry(5, map('a', undefined, { app: 'other' }), a),
  ];
  return { entries, of: () => entries } as unknown as Chronicle;
}

function verdict(revision: number, items: readonly KubeObject[], known = 0): string | null {
  const read: ReadRecord = { view, what: 'a list', revision, items, known };
  return checkRead(history(), read);
}

test('a list that shows another state than that of its revision is found', () => {
  const [a, b] = [map('a', '2'), map('b', '3')];
  expect(verdict(2, [a])).toBeNull();
  expect(verdict(3, [a, b])).toBeNull();
  expect(verdict(5, [])).toBeNull();
  expect(verdict(2, [a, b])).toContain('default/b is shown and was not there');
  expect(verdict(3, [a])).toContain('default/b is not shown');
  expect(verdict(4, [a, b])).toContain('default/b is shown');
  expect(verdict(4, [map('a', '4')])).toContain('default/a is shown as 4');
  expect(verdict(4, [a, a])).toContain('twice');
  expect(verdict(3, [a, b], 4)).toContain('after 4 was acknowledged');
});

test('an API server that shows the present as the past is found by the cluster scenario', async () => {
  vi.spyOn(WatchCache.prototype, 'isUnchangedSince').mockReturnValue(true);
  const { violations } = await clusterScenario.run(1);
  // Objects that are too new are noticed by the API server itself, and missing ones by the check.
  expect(violations.join('\n')).toMatch(/lists \w+ .*"Exact".*( at \d+: .* was|newer than the list)/);
});

test('an API server whose watches begin an event too late is found by the cluster scenario', async () => {
  const whole = WatchCache.prototype.historySince;
  vi.spyOn(WatchCache.prototype, 'historySince').mockImplementation(function (this: WatchCache, stored, revision) {
    return whole.call(this, stored, revision)?.slice(1);
  });
  // Not every seed has a watch that resumes behind a change.
  const found: string[] = [];
  for (let seed = 1; seed <= 30 && found.length === 0; seed += 1)
    found.push(...(await clusterScenario.run(seed)).violations);
  expect(found.join('\n')).toContain('does not lead to the state of the end');
});
