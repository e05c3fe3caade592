/**
 * Helpers for the specs of the stress workload `conformance` that test scheduling. They create Node objects without a
 * kubelet, which only the pods of one spec can use, so the spec controls everything that the scheduler considers.
 */

import { hostname } from '../../checks/core/pod-rules.ts';
import type { Pattern } from '../core/conformance/pattern.ts';
import { podSpec } from '../core/manifests.ts';
import { type PodParts, patientTolerations, type SpecContext, unbound } from './spec.ts';

export const zoneLabel = 'topology.kubernetes.io/zone';

export interface IdleNode {
  readonly labels?: Readonly<Record<string, string>>;
  readonly taints?: readonly object[];
  readonly allocatable?: Readonly<Record<string, string>>;
  readonly images?: readonly object[];
}

/** Resolves when the scheduler knows the nodes: it has bound a pod to the last one, and that pod is gone again. */
export async function createNodes(it: SpecContext, nodes: Readonly<Record<string, IdleNode>>): Promise<void> {
  const names = it.random.shuffle(Object.keys(nodes));
  for (const name of names) {
    const { labels, taints = [], allocatable: amounts, images } = nodes[name] ?? {};
    const allocatable = { cpu: '10', memory: '10Gi', pods: '10', ...amounts };
    const status = { allocatable, capacity: allocatable, images, conditions: [{ type: 'Ready', status: 'True' }] };
    const spec = { taints: [{ key: it.namespace, effect: 'NoSchedule' }, ...taints] };
    const own = { [it.namespace]: '', [hostname]: it.id(name), ...labels };
    await it.create('Node', it.id(name), { spec, status }, { labels: own });
  }
  const last = names.at(-1) ?? '';
  const pod = { nodeSelector: { [hostname]: it.id(last) }, tolerations: [{ operator: 'Exists' }] };
  await expectBound(it, 'scout', last, { pod });
  await it.delete('Pod', 'scout');
}

export function idleTolerations(it: SpecContext, ...others: readonly object[]): readonly object[] {
  return [...patientTolerations, { key: it.namespace, operator: 'Exists' }, ...others];
}

/** No kubelet would confirm the end of such a pod, so it has no grace period. */
export function idlePodSpec(it: SpecContext, { container, pod }: PodParts = {}): object {
  const placement = { nodeSelector: { [it.namespace]: '' }, tolerations: idleTolerations(it) };
  return podSpec(container, { terminationGracePeriodSeconds: 0, ...placement, ...pod });
}

export function createIdlePod(it: SpecContext, name: string, parts: PodParts = {}): Promise<void> {
  return it.create('Pod', name, { spec: idlePodSpec(it, parts) }, parts.metadata);
}

/** Creates a pod that needs no scheduler. */
export function placePod(it: SpecContext, name: string, node: string, parts: PodParts = {}): Promise<void> {
  return createIdlePod(it, name, { ...parts, pod: { ...parts.pod, nodeName: it.id(node) } });
}

export function on(it: SpecContext, node: string): Pattern {
  return { spec: { nodeName: it.id(node) } };
}

/** Creates a pod, and waits until it is bound to this node. */
export async function expectBound(it: SpecContext, name: string, node: string, parts: PodParts = {}): Promise<void> {
  await createIdlePod(it, name, parts);
  await it.expect('Pod', name, on(it, node));
}

/** Creates a pod that must wait until `unblock` has made room for it on this node. */
export async function expectBoundAfter(
  it: SpecContext,
  name: string,
  node: string,
  parts: PodParts,
  unblock: () => Promise<unknown>,
): Promise<void> {
  await createIdlePod(it, name, parts);
  await it.expect('Pod', name, unbound);
  await unblock();
  await it.expect('Pod', name, on(it, node));
}
