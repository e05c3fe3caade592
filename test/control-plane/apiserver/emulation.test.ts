/** API servers that emulate an earlier release, or serve other API versions. */
import { expect, test } from 'vitest';
import { deletableResources, watchableRegistry } from '../../../src/control-plane/controllers/served-resources.ts';
import { Harness } from './harness.ts';

const claims = (version: string): string => `resource.k8s.io/${version}/default/resourceclaims`;

test('an object of a beta version can be read in the stable version, and the other way round', () => {
  const harness = new Harness({ settings: { flags: { runtimeConfig: { 'resource.k8s.io/v1beta1': true } } } });
  const spec = { devices: { requests: [{ name: 'r', deviceClassName: 'gpu' }] } };
  const demand = { deviceClassName: 'gpu', allocationMode: 'ExactCount', count: 1 };
  const created = harness.create(claims('v1beta1'), { metadata: { name: 'a' }, spec });
  expect(created.body.spec.devices.requests).toEqual([{ name: 'r', ...demand }]);
  expect(harness.get(`${claims('v1')}/a`).body.spec.devices.requests).toEqual([{ name: 'r', exactly: demand }]);
});

test('a version that is off, or that the release does not have, is not found', () => {
  expect(new Harness().get(`${claims('v1beta1')}/a`).body.message).toContain('could not find the requested resource');
  const old = new Harness({ settings: { flags: { emulatedVersion: '1.33' } } });
  expect(old.get(`${claims('v1')}/a`).body.message).toContain('could not find the requested resource');
});

test('the garbage collector watches the kinds that were turned on, and each kind once', () => {
  const names = (runtimeConfig: Record<string, boolean>): readonly string[] =>
    deletableResources(watchableRegistry({ runtimeConfig })).map(({ resource }) => resource);
  const usual = names({});
  expect(names({ 'api/beta': true }).toSorted()).toEqual([...usual, 'devicetaintrules', 'leasecandidates'].toSorted());
  expect(names({ 'batch/v1': false })).toEqual(usual);
});

test.each([
  [{ emulatedVersion: '1.33' }, 422],
  [{ featureGates: { WatchList: false } }, 422],
  [{ emulatedVersion: '1.33', featureGates: { WatchList: true } }, 200],
  [{}, 200],
])('with %j, a streamed list gets %i, unless a component asks', (flags, status) => {
  const harness = new Harness({ settings: { flags } });
  const credentials = { type: 'certificate', user: 'jane', groups: ['system:masters'] } as const;
  const streamed = { sendInitialEvents: 'true', resourceVersionMatch: 'NotOlderThan' };
  const pods = 'core/v1/default/pods';
  const watches = [
    harness.watch(pods, streamed, { credentials }),
    harness.watch(pods, {}, { credentials }),
    harness.watch(pods, streamed),
  ];
  expect(watches.map(({ items }) => items[0])).toMatchObject([{ status }, { status: 200 }, { status: 200 }]);
});
