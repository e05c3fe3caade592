/** Watches with the responses and events that kube-apiserver gives. */
import { beforeEach, expect, test } from 'vitest';
import { configMap, Harness, pod } from './harness.ts';

const maps = 'core/v1/default/configmaps';
const pods = 'core/v1/default/pods';
const outside = { credentials: { type: 'certificate', user: 'ann', groups: ['system:masters'] } } as const;

let harness: Harness;

beforeEach(() => {
  harness = new Harness();
});

test('a watch without a version asks for initial events, so they end with a bookmark of a blank object', () => {
  harness.create(pods, pod('a'));
  const { events } = harness.watch(pods, { watch: 'true', allowWatchBookmarks: 'true' }, outside);
  expect(events.map(({ type }) => type)).toEqual(['ADDED', 'BOOKMARK']);
  expect(events[1].object).toEqual({
    kind: 'Pod',
    apiVersion: 'v1',
    metadata: { resourceVersion: expect.any(String), annotations: { 'k8s.io/initial-events-end': 'true' } },
    spec: { containers: null },
    status: {},
  });
  expect(harness.watch(pods, { watch: 'true', continue: 'x' }).items[0]).toMatchObject({ status: 422 });
});

test('the path and the field selector of a watch must name the same object', () => {
  harness.create(maps, configMap('a'));
  expect(harness.watch(`${maps}/a`, { fieldSelector: 'metadata.name=a' }).summary).toEqual(['ADDED a']);
  expect(harness.watch(`${maps}/a`, { fieldSelector: 'metadata.name!=b' }).items[0]).toMatchObject({ status: 400 });
});

test('a watch of a deprecated kind has the warning, even if it is refused', () => {
  for (const resourceVersion of ['', 'x']) {
    expect(harness.watch('core/v1/default/endpoints', { resourceVersion }, outside).items[0]).toMatchObject({
      warnings: [expect.stringContaining('v1 Endpoints is deprecated')],
    });
  }
});

test('a pod that is deleted at once is marked first, but not by a dry run', () => {
  const { resourceVersion } = harness.create(pods, pod('a')).body.metadata;
  harness.delete(`${pods}/a`, { ...outside, parameters: { dryRun: 'All' } });
  expect(harness.delete(`${pods}/a`, outside).body.metadata.deletionGracePeriodSeconds).toBe(0);
  const { events } = harness.watch(pods, { resourceVersion });
  expect(events.map(({ type, object }) => [type, object.metadata.deletionGracePeriodSeconds])).toEqual([
    ['MODIFIED', 0],
    ['DELETED', 0],
  ]);
});

test('the response to the removal of the last finalizer has the former version', () => {
  harness.create(maps, { metadata: { name: 'a', finalizers: ['example.com/keep'] } });
  const { resourceVersion } = harness.delete(`${maps}/a`).body.metadata;
  const { body } = harness.patch(`${maps}/a`, 'merge', { metadata: { finalizers: null } }, outside);
  expect([body.metadata.resourceVersion, harness.get(`${maps}/a`).status]).toEqual([resourceVersion, 404]);
});

test('the deletion of a Service deletes its Endpoints', () => {
  const [service, endpoints] = ['core/v1/default/services', 'core/v1/default/endpoints'];
  harness.create(service, { metadata: { name: 'a' }, spec: { ports: [{ port: 80 }] } });
  const watch = harness.watch(endpoints, { fieldSelector: 'metadata.name=a' });
  harness.create(endpoints, { metadata: { name: 'a' } });
  harness.delete(`${service}/a`, outside);
  harness.settle();
  expect(watch.summary).toEqual(['ADDED a', 'DELETED a']);
});
