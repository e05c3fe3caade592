/**
 * Specs of the stress workload `conformance` for the scheduler: which node it chooses, and when waiting pods are bound.
 * Each spec is a short script that creates objects and waits for the expected states (see `spec.ts`).
 */

import { hostname } from '../../checks/core/pod-rules.ts';
import { condition } from '../core/conformance/pattern.ts';
import {
  createIdlePod,
  createNodes,
  expectBound,
  expectBoundAfter,
  idleTolerations,
  on,
  placePod,
  zoneLabel,
} from './idle-nodes.ts';
import { deleted, type PodParts, requests, type SpecContext, type Specs, unbound } from './spec.ts';

const required = 'requiredDuringSchedulingIgnoredDuringExecution';
const preferred = 'preferredDuringSchedulingIgnoredDuringExecution';
const metadata = { labels: { app: 'web' } };
const inZone = (zone: string) => ({ labels: { [zoneLabel]: zone } });
const zoned = { a: inZone('one'), b: inZone('one'), c: inZone('two') };
const webIn = (topologyKey: string) => ({ labelSelector: { matchLabels: metadata.labels }, topologyKey });
const cpus = (cpu: number): PodParts => ({ container: requests({ cpu: `${cpu}` }) });

export const schedulerSpecs: Specs = {
  'a pod goes to the node with the highest sum of its preferences': async (it) => {
    await createNodes(it, { a: { labels: { x: '1' } }, b: { labels: { y: '5', z: '' } }, c: {} });
    const terms = [
      [50, { key: 'x', operator: 'In', values: ['1'] }],
      [40, { key: 'y', operator: 'Gt', values: ['4'] }],
      [40, { key: 'z', operator: 'Exists' }],
    ].map(([weight, term]) => ({ weight, preference: { matchExpressions: [term] } }));
    await expectBound(it, 'pod', 'b', { pod: { affinity: { nodeAffinity: { [preferred]: terms } } } });
  },
  'a pod avoids the taints that it does not tolerate': async (it) => {
    const tainted = (key: string, effect = 'PreferNoSchedule') => ({ taints: [{ key, value: '1', effect }] });
    await createNodes(it, { a: tainted('x'), b: tainted('y'), c: tainted('y', 'NoSchedule') });
    const tolerations = idleTolerations(it, { key: 'x', value: '1' }, { key: 'y', value: '2' });
    for (const name of ['first', 'second']) await expectBound(it, name, 'a', { pod: { tolerations } });
  },
  'a pod goes to the node with the most room': async (it) => {
    await createNodes(it, { a: {}, b: {}, c: {} });
    const size = (share: number): PodParts => ({ container: requests({ cpu: `${share}`, memory: `${share}Gi` }) });
    for (const [node, share] of Object.entries({ a: 6, b: 2, c: 8 })) await placePod(it, node, node, size(share));
    await expectBound(it, 'pod', 'b', size(1));
  },
  'a pod goes to the node that has its image': async (it) => {
    const image = `example.com/${it.namespace}:1`;
    const nodes = { a: {}, b: { images: [{ names: [image], sizeBytes: 1e11 }] }, c: {} };
    await createNodes(it, nodes);
    await expectBound(it, 'pod', 'b', { container: { image } });
  },
  'a waiting pod is bound when its node grows': async (it) => {
    await createNodes(it, { a: { allocatable: { 'example.com/card': '1' } } });
    const cards = { resources: { limits: { 'example.com/card': '2' } } };
    const [parts, allocatable] = it.random.pick([
      [{ container: cards }, { 'example.com/card': '2' }],
      [{ pod: { initContainers: [{ name: 'first', image: 'init', ...requests({ cpu: '11' }) }] } }, { cpu: '11' }],
      [{ container: requests({ 'ephemeral-storage': '1Gi' }) }, { 'ephemeral-storage': '1Gi' }],
    ] as const);
    const grow = () => it.patch('Node', it.id('a'), { status: { allocatable } }, 'status');
    await expectBoundAfter(it, 'pod', 'a', parts, grow);
  },
  'a waiting pod is bound when another one frees a port, a CPU or a place': async (it) => {
    const [allocatable, parts] = it.random.pick([
      [{}, { container: { ports: [{ containerPort: 80, hostPort: 80 }] } }],
      [{}, cpus(6)],
      [{ pods: '1' }, {}],
    ] as const);
    await createNodes(it, { a: { allocatable } });
    await expectBound(it, 'first', 'a', parts);
    await expectBoundAfter(it, 'second', 'a', parts, () => it.delete('Pod', 'first'));
  },
  'a waiting pod is bound when a node gets its label, or when it tolerates a taint': async (it) => {
    await createNodes(it, { a: {}, b: { labels: { x: '' }, taints: [{ key: 'x', effect: 'NoSchedule' }] } });
    const needs = (key: string): PodParts => {
      const nodeSelectorTerms = [{ matchExpressions: [{ key, operator: 'Exists' }] }];
      return { pod: { affinity: { nodeAffinity: { [required]: { nodeSelectorTerms } } } } };
    };
    const label = () => it.patch('Node', it.id('a'), { metadata: { labels: { y: '' } } });
    await expectBoundAfter(it, 'first', 'a', needs('y'), label);
    const tolerations = idleTolerations(it, { key: 'x', operator: 'Exists' });
    await expectBoundAfter(it, 'second', 'b', needs('x'), () => it.patch('Pod', 'second', { spec: { tolerations } }));
  },
  'a pod is not scheduled until its gates are gone': async (it) => {
    await createNodes(it, { a: {} });
    const allow = it.forbid('Pod', 'gated', on(it, 'a'));
    await createIdlePod(it, 'gated', { pod: { schedulingGates: [{ name: 'gate' }] } });
    await expectBound(it, 'later', 'a');
    allow();
    await it.patch('Pod', 'gated', { spec: { schedulingGates: null } });
    await it.expect('Pod', 'gated', on(it, 'a'));
  },
  'anti-affinity keeps pods out of a zone, in both directions': async (it) => {
    await createNodes(it, zoned);
    const repelling = { metadata, pod: { affinity: { podAntiAffinity: { [required]: [webIn(zoneLabel)] } } } };
    await placePod(it, 'first', 'a', repelling);
    await expectBound(it, 'second', 'c', { metadata });
    const relabel = () => it.patch('Pod', 'second', { metadata: { labels: { app: 'other' } } });
    await expectBoundAfter(it, 'third', 'c', repelling, relabel);
  },
  'affinity waits for a pod, and then follows it': async (it) => {
    await createNodes(it, zoned);
    const pod = { affinity: { podAffinity: { [required]: [webIn(zoneLabel)] } } };
    await expectBoundAfter(it, 'follower', 'c', { pod }, () => placePod(it, 'leader', 'c', { metadata }));
  },
  'a pod prefers or avoids the neighbours that it names': async (it) => {
    await createNodes(it, zoned);
    await placePod(it, 'first', 'a', { metadata });
    const wish = (kind: string, key: string): PodParts => ({
      pod: { affinity: { [kind]: { [preferred]: [{ weight: 50, podAffinityTerm: webIn(key) }] } } },
    });
    await expectBound(it, 'near', 'a', wish('podAffinity', hostname));
    await expectBound(it, 'far', 'c', wish('podAntiAffinity', zoneLabel));
  },
  'pods are spread over zones within their skew': async (it) => {
    await createNodes(it, { ...zoned, d: {} });
    const spread = (whenUnsatisfiable: string, more: object = {}): PodParts => {
      const topologySpreadConstraints = [{ maxSkew: 1, whenUnsatisfiable, ...webIn(zoneLabel), ...more }];
      return { metadata, pod: { topologySpreadConstraints } };
    };
    for (const name of ['first', 'second']) await placePod(it, name, 'a', { metadata });
    await expectBound(it, 'soft', 'c', spread('ScheduleAnyway'));
    await expectBound(it, 'hard', 'c', spread('DoNotSchedule'));
    const addZone = () => it.patch('Node', it.id('d'), { metadata: inZone('three') });
    await expectBoundAfter(it, 'last', 'd', spread('DoNotSchedule', { minDomains: 3 }), addZone);
  },
  'preemption takes the pods of the lowest priority, and only as many as needed': async (it) => {
    await createNodes(it, { a: {}, b: {} });
    const middle = await priority(it, 5);
    const high = await priority(it, 9);
    const polite = await priority(it, 8, { preemptionPolicy: 'Never' });
    await placePod(it, 'kept-0', 'a', { ...cpus(10), pod: middle });
    await placePod(it, 'kept-1', 'b', { ...cpus(5), pod: middle });
    await placePod(it, 'victim', 'b', cpus(5));
    const allow = it.forbid('Pod', 'victim', condition('DisruptionTarget', 'True'));
    await createIdlePod(it, 'polite', { ...cpus(5), pod: polite });
    await it.expect('Pod', 'polite', unbound);
    await it.delete('Pod', 'polite');
    allow();
    it.forbid('Pod', 'kept-', deleted);
    await expectBound(it, 'preemptor', 'b', { ...cpus(5), pod: high });
    await it.expect('Pod', 'victim');
    await it.expect('Pod', 'kept-', {}, {});
  },
  'the pods of a node that is deleted are collected, and a new node of that name is empty': async (it) => {
    await createNodes(it, { a: {} });
    await expectBound(it, 'first', 'a', cpus(10));
    await it.delete('Node', it.id('a'));
    await it.expect('Pod', 'first');
    await createNodes(it, { a: {} });
    await expectBound(it, 'second', 'a', cpus(10));
  },
};

/** Creates a PriorityClass, and returns the field of a pod for it. */
async function priority(it: SpecContext, value: number, fields: object = {}): Promise<object> {
  const priorityClassName = it.id(`${value}`);
  await it.create('PriorityClass', priorityClassName, { value, ...fields });
  return { priorityClassName };
}
