/**
 * The resources of a pod during a resize: the maximum of its requests, its allocated resources and its actual
 * resources.
 */
import { expect, test } from 'vitest';
import { podInfoOf } from '../../../src/control-plane/scheduler/pod-info.ts';
import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';

interface ObjectEvent {
  readonly allocated?: string;
  readonly given?: string;
  readonly pending?: string;
}

function podWith(asked: string, { allocated, given, pending }: ObjectEvent = {}): Pod {
  const told = {
    name: 'main',
    ...(allocated === undefined ? {} : { allocatedResources: { cpu: allocated } }),
    ...(given === undefined ? {} : { resources: { requests: { cpu: given } } }),
  };
  const conditions = pending === undefined ? [] : [{ type: 'PodResizePending', status: 'True', reason: pending }];
  return {
    metadata: { name: 'web', uid: 'u', generation: 1 },
    spec: { containers: [{ name: 'main', resources: { requests: { cpu: asked } } }] },
    status: { containerStatuses: [told], conditions },
  } as unknown as Pod;
}

test.each([
  ['nothing told', podWith('1'), 1000],
  ['all is given', podWith('1', { allocated: '1', given: '1' }), 1000],
  ['it grows', podWith('2', { allocated: '1', given: '1' }), 2000],
  ['it shrinks', podWith('1', { allocated: '1', given: '2' }), 2000],
  ['it waits', podWith('2', { allocated: '1', given: '1', pending: 'Deferred' }), 2000],
  ['it waits in vain', podWith('100', { allocated: '1', given: '1', pending: 'Infeasible' }), 1000],
])('%s', (_what, pod, millis) => {
  expect(podInfoOf(pod).requests.get('cpu')).toBe(millis);
});

test('computed requests are cached until a resize changes them', () => {
  const first = podInfoOf(podWith('1'));
  const same = podInfoOf(podWith('1', { allocated: '1', given: '1' }), first);
  expect(same.requests).toBe(first.requests);
  const changed = podInfoOf(podWith('1', { allocated: '1', given: '2' }), same);
  expect(changed.requests.get('cpu')).toBe(2000);
  expect(podInfoOf(podWith('1', { allocated: '1', given: '1' }), changed).requests.get('cpu')).toBe(1000);
});
