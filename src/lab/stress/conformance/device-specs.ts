/**
 * Specs of the stress workload `conformance` for dynamic resource allocation: which devices a claim gets, and when it
 * gives them back. Each spec is a short script that creates objects and waits for the expected states (see `spec.ts`).
 */

import { empty, only, type Pattern, present } from '../core/conformance/pattern.ts';
import { createIdlePod, createNodes, expectBound, expectBoundAfter, on } from './idle-nodes.ts';
import { createPod, type PodParts, ready, type SpecContext, type Specs, unbound } from './spec.ts';

const card = (name: string, model: string, more: object = {}) => ({
  name,
  attributes: { model: { string: model } },
  ...more,
});
const fromTemplate: PodParts = { pod: { resourceClaims: [{ name: 'card', resourceClaimTemplateName: 'card' }] } };
const uses = (resourceClaimName: string): PodParts => ({
  pod: { resourceClaims: [{ name: 'card', resourceClaimName }] },
});

export const deviceSpecs: Specs = {
  'a device has one claim, and is free again when its pod is gone': async (it) => {
    await createNodes(it, { a: {}, b: {} });
    await offer(it, 'a', [card('small', 'small')]);
    await offer(it, 'b', [card('small', 'small'), card('large', 'large')]);
    const devices = { requests: [{ name: 'card', exactly: wanted(it, 'large') }] };
    await it.create('ResourceClaimTemplate', 'card', { spec: { spec: { devices } } });
    await expectBound(it, 'first', 'b', fromTemplate);
    await it.expect('ResourceClaim', 'first-', { status: { reservedFor: only({ name: 'first' }) } });
    await expectBoundAfter(it, 'second', 'b', fromTemplate, () => it.delete('Pod', 'first'));
    await it.expect('ResourceClaim', 'first-');
    await it.expect('ResourceClaim', 'second-', allocated('large'));
  },
  'pods share a claim, which keeps its devices until the last of them is gone': async (it) => {
    await createNodes(it, { a: {}, b: {} });
    await offer(it, 'a', [card('one', 'small'), card('two', 'large')]);
    await claim(it, 'shared', { exactly: { deviceClassName: it.namespace, allocationMode: 'All' } });
    for (const name of ['first', 'second']) await expectBound(it, name, 'a', uses('shared'));
    await it.delete('Pod', 'first');
    await it.expect('ResourceClaim', 'shared', { status: { reservedFor: only({ name: 'second' }) } });
    await it.expect('ResourceClaim', 'shared', allocated('one', 'two'));
    await it.delete('Pod', 'second');
    await it.expect('ResourceClaim', 'shared', { status: { allocation: undefined }, metadata: { finalizers: empty } });
  },
  'a claim gets the first alternative whose devices meet its constraints': async (it) => {
    await createNodes(it, { a: {} });
    await offer(it, 'a', [card('one', 'small'), card('two', 'large'), card('three', 'large')]);
    const firstAvailable = [3, 2, 1].map((count) => ({ name: `of-${count}`, deviceClassName: it.namespace, count }));
    await claim(it, 'pair', { firstAvailable }, [{ matchAttribute: `${driverOf(it)}/model` }]);
    await expectBound(it, 'pod', 'a', uses('pair'));
    await it.expect('ResourceClaim', 'pair', allocated('two', 'three'));
  },
  'claims share a device up to its capacity': async (it) => {
    await createNodes(it, { a: {} });
    const capacity = { memory: { value: '10Gi' } };
    await offer(it, 'a', [card('one', 'large', { allowMultipleAllocations: true, capacity })]);
    for (const [name, memory] of Object.entries({ first: '4Gi', second: '6Gi', third: '1Gi' }))
      await claim(it, name, { exactly: { deviceClassName: it.namespace, capacity: { requests: { memory } } } });
    for (const name of ['first', 'second']) await expectBound(it, name, 'a', uses(name));
    await expectBoundAfter(it, 'third', 'a', uses('third'), () => it.delete('Pod', 'first'));
  },
  'a taint keeps pods from a device, and evicts those that have it': async (it) => {
    await createNodes(it, { a: {} });
    const taint = (...effects: readonly string[]) => {
      const taints = effects.map((effect) => ({ key: 'broken', effect }));
      return [card('one', 'large', { taints })];
    };
    const change = (devices: object) => it.patch('ResourceSlice', it.id('a'), { spec: { devices } });
    await offer(it, 'a', taint('NoSchedule'));
    await claim(it, 'card', { exactly: wanted(it, 'large') });
    await expectBoundAfter(it, 'pod', 'a', uses('card'), () => change(taint()));
    await change(taint('NoExecute'));
    await it.expect('Pod', 'pod');
  },
  'a class serves the pods that request its resource by number': async (it) => {
    await createNodes(it, { a: {} });
    const extendedResourceName = `${driverOf(it)}/card`;
    const container = { resources: { limits: { [extendedResourceName]: '2' } } };
    await createIdlePod(it, 'pod', { container });
    await it.expect('Pod', 'pod', unbound);
    await offer(it, 'a', [card('one', 'small'), card('two', 'small')], { extendedResourceName });
    await it.expect('Pod', 'pod', { ...on(it, 'a'), status: { extendedResourceClaimStatus: present } });
    await it.expect('ResourceClaim', 'pod-', allocated('one', 'two'));
  },
  'a pod with a claim runs': async (it) => {
    await offer(it, null, [card('one', 'large')]);
    await claim(it, 'card', { exactly: wanted(it, 'large') });
    await createPod(it, 'pod', uses('card'));
    await it.expect('Pod', 'pod', ready);
  },
};

function driverOf({ namespace }: SpecContext): string {
  return `${namespace}.example.com`;
}

/** Publishes the devices of a node, or with null those of all nodes. The class has the name of the namespace. */
async function offer(
  it: SpecContext,
  node: string | null,
  devices: readonly object[],
  ofClass: object = {},
): Promise<void> {
  const name = it.id(node ?? 'all');
  const placement = node === null ? { allNodes: true } : { nodeName: name };
  const pool = { name, generation: 1, resourceSliceCount: 1 };
  await it.create('ResourceSlice', name, { spec: { driver: driverOf(it), pool, devices, ...placement } });
  const selectors = [{ cel: { expression: `device.driver == "${driverOf(it)}"` } }];
  await it.create('DeviceClass', it.namespace, { spec: { selectors, ...ofClass } });
}

function wanted(it: SpecContext, model: string): object {
  const expression = `device.attributes["${driverOf(it)}"].model == "${model}"`;
  return { deviceClassName: it.namespace, selectors: [{ cel: { expression } }] };
}

function claim(it: SpecContext, name: string, request: object, constraints: readonly object[] = []): Promise<void> {
  return it.create('ResourceClaim', name, {
    spec: { devices: { requests: [{ name: 'card', ...request }], constraints } },
  });
}

function allocated(...devices: readonly string[]): Pattern {
  return { status: { allocation: { devices: { results: only(...devices.map((device) => ({ device }))) } } } };
}
