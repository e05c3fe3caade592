/**
 * Goal: a cache of the cluster receives a list, changes and bookmarks from any extension API server. Method: a watch
 * like that of the garbage collector.
 */
import { expect, test } from 'vitest';
import type {
  ForwardedAnswer,
  ForwardedRequest,
} from '../../../../src/kubernetes/simulated-ports/simulated-extensions.ts';
import { FlunderStore, flunder, flunderManifest, flunderOrigin, groupVersion } from '../../../support/flunders.ts';
import { Harness, resourceRequest, type Tree, type WatchClient } from '../harness.ts';

const listing = {
  watch: 'true',
  allowWatchBookmarks: 'true',
  sendInitialEvents: 'true',
  resourceVersionMatch: 'NotOlderThan',
};
const place = `${groupVersion}/-/flunders`;

function started(response: (request: ForwardedRequest) => ForwardedAnswer | null): Harness {
  const harness = new Harness({ extensions: new Map([[flunderOrigin, response]]) });
  const [namespace, service, registration] = flunderManifest.split('---');
  harness.create('core/v1/-/namespaces', namespace, { encoding: 'yaml' });
  harness.create('core/v1/wardle/services', service, { encoding: 'yaml' });
  harness.create('apiregistration.k8s.io/v1/-/apiservices', registration, { encoding: 'yaml' });
  harness.settle(1_000);
  return harness;
}

const open = (harness: Harness, credit = 100, parameters: object = listing): WatchClient =>
  harness.open({ ...resourceRequest('watch', place, { output: 'metadata' }), parameters: parameters as Tree }, credit);

test('a cache gets the initial objects, a bookmark, later changes and periodic heartbeats', () => {
  const store = new FlunderStore();
  const harness = started((request) => store.answer(request));
  const create = (name: string): unknown =>
    harness.create(`${groupVersion}/default/flunders`, { ...flunder(name), spec: { reference: 'x' } });
  create('one');
  const watch = open(harness);
  create('two');
  harness.settle();
  expect(watch.events.map(({ type, object }) => [type, object.metadata.name])).toEqual([
    ['ADDED', 'one'],
    ['BOOKMARK', undefined],
    ['ADDED', 'two'],
  ]);
  expect(watch.events[0].object).not.toHaveProperty('spec');
  expect(watch.events[1].object.metadata).toMatchObject({
    resourceVersion: '1',
    annotations: { 'k8s.io/initial-events-end': 'true' },
  });
  expect(store.requests.at(-2)).toContain('watch=true&allowWatchBookmarks=true&resourceVersion=1');
  harness.settle(25_000);
  expect(watch.events.slice(3)).toEqual([
    { type: 'BOOKMARK', object: { metadata: {} } },
    { type: 'BOOKMARK', object: { metadata: {} } },
  ]);
});

test("heartbeats never exceed the client's credit", () => {
  const store = new FlunderStore();
  const harness = started((request) => store.answer(request));
  const watch = open(harness, 4);
  harness.settle(120_000);
  expect(watch.endReason).toBeNull();
  expect(watch.items).toHaveLength(3);
  harness.grant(harness.lastId, 2);
  harness.settle(30_000);
  expect(watch.endReason).toBeNull();
  expect(watch.items).toHaveLength(5);
});

test('a long list comes in parts', () => {
  const store = new FlunderStore();
  const harness = started((request) => store.answer(request));
  const uid = 'u'.repeat(200);
  for (let index = 0; index < 600; index += 1) {
    const target = `/apis/${groupVersion}/namespaces/default/flunders`;
    store.answer({ method: 'POST', target, headers: {}, body: flunder(`${uid}-${index}`) });
  }
  const watch = open(harness);
  harness.settle(100);
  expect(watch.events).toHaveLength(601);
  const sizes = watch.items.flatMap((item) => (item.type === 'chunk' ? [item.bytes.length] : []));
  expect(sizes.length).toBeGreaterThan(1);
  expect(Math.max(...sizes)).toBeLessThan(70_000);
});

test.each<[string, unknown]>([
  ['is no event', { kind: 'FlunderList', items: [] }],
  ['has no object', { type: 'ADDED' }],
])('a watch whose line %s is ended, a moment later', (_what, line) => {
  const store = new FlunderStore();
  const harness = started((request) => {
    if (!request.target.includes('watch=')) return store.answer(request);
    return { watch: (send) => (send(line), () => {}) };
  });
  const watch = open(harness);
  harness.settle();
  expect([watch.summary, watch.endReason]).toEqual([['BOOKMARK undefined'], null]);
  harness.settle(10_000);
  expect(watch.endReason).toBe('completed');
});
