/**
 * The interface and helpers for writing the specs of the stress workload `conformance`. A spec is a short script, as in
 * the conformance tests of Kubernetes, that checks one guarantee of a component.
 */

import type { Random } from '../../../base/random.ts';
import type { KubeObject, ObjectMeta } from '../../../kubernetes/api/object-meta.ts';
import { hostname } from '../../checks/core/pod-rules.ts';
import { condition, type Pattern } from '../core/conformance/pattern.ts';
import { type Kind, podSpec } from '../core/manifests.ts';

/** The specs, by the guarantee that each one checks. */
export type Specs = Readonly<Record<string, (it: SpecContext) => Promise<unknown>>>;

/**
 * What a spec can do, in a namespace of its own. Requests are retried until they succeed. In `expect` and `forbid`, a
 * name that ends with `-` stands for all objects whose names begin with it.
 */
export interface SpecContext {
  readonly namespace: string;
  readonly random: Random;
  /** Returns a node with a kubelet. Other specs use it, too. */
  node(): string;
  /** Returns two such nodes, or one if there is no other. */
  nodes(): readonly string[];
  /** Returns a node with a kubelet that no other spec uses. If none is left, the spec ends here. */
  spareNode(): string;
  /** Declares that the spec depends on timestamps, so that it is not applied while a clock is wrong. */
  usesTime(): void;
  /** Returns the name for an object without a namespace. */
  id(name: string): string;
  create(kind: Kind, name: string, fields?: object, metadata?: Partial<ObjectMeta>): Promise<void>;
  /** Demands that the API server refuses a creation with this code. */
  refuse(code: number, kind: Kind, name: string, fields: object): Promise<void>;
  /** Sends a strategic merge patch. */
  patch(kind: Kind, name: string, patch: object, subresource?: string): Promise<void>;
  delete(kind: Kind, name: string, options?: object): Promise<void>;
  /** Waits until there is exactly one object for each pattern, and resolves with the objects. */
  expect<T = KubeObject>(kind: Kind, name: string, ...patterns: readonly Pattern[]): Promise<readonly T[]>;
  /** Waits for an Event with this reason. Events can be lost, so the spec is not applied if none comes. */
  awaitEvent(reason: string): Promise<void>;
  /** No object may match the pattern until the spec ends, or until the returned function is called. */
  forbid(kind: Kind, name: string, pattern: Pattern): () => void;
}

/** The parts in which a pod differs from the simplest one. */
export interface PodParts {
  readonly container?: object;
  readonly pod?: object;
  /** The annotations of fake containers, without their prefix. */
  readonly behaviour?: Readonly<Record<string, string | number>>;
  readonly metadata?: Partial<ObjectMeta>;
}

/** A fault of a node or of its way to the masters is no reason to move the pods of a spec. */
export const patientTolerations: readonly object[] = ['not-ready', 'unreachable'].map((state) => ({
  key: `node.kubernetes.io/${state}`,
  operator: 'Exists',
}));

export const ready: Pattern = condition('Ready', 'True');
export const unbound: Pattern = condition('PodScheduled', 'False', 'Unschedulable');
export const deleted: Pattern = { metadata: { deletionTimestamp: /./ } };

export function phase(name: string, reason?: string): Pattern {
  return { status: { phase: name, ...(reason !== undefined && { reason }) } };
}

/** Returns a template for pods with the label `app` on a node with a kubelet. */
export function template(node: string, { container, pod, behaviour = {}, metadata }: PodParts = {}) {
  const annotations = Object.entries(behaviour).map(([name, value]) => [`threemaster.dev/${name}`, `${value}`]);
  return {
    metadata: { labels: { app: 'web' }, annotations: Object.fromEntries(annotations), ...metadata } as ObjectMeta,
    spec: podSpec(container, { nodeSelector: { [hostname]: node }, tolerations: patientTolerations, ...pod }),
  };
}

export function createPod(it: SpecContext, name: string, parts: PodParts = {}, node = it.node()): Promise<void> {
  const { metadata, spec } = template(node, parts);
  return it.create('Pod', name, { spec }, metadata);
}

/** Returns the fields of a Deployment or a set. */
export function replicated(it: SpecContext, fields: object, parts: PodParts = {}): object {
  return { spec: { selector: { matchLabels: { app: 'web' } }, template: template(it.node(), parts), ...fields } };
}

export function requests(amounts: Readonly<Record<string, string>>): object {
  return { resources: { requests: amounts } };
}

/** Returns a reference to an owner, which may be missing. */
export function ownedBy(owner: KubeObject | undefined, fields: object = {}) {
  const { apiVersion = '', kind = '', metadata: { name = '', uid = '' } = {} } = owner ?? {};
  return { apiVersion, kind, name, uid, ...fields };
}
