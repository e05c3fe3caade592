/**
 * Static pods: a node runs them because its own configuration has them, not because the API does. The kubelet creates a
 * mirror pod for each, so that the API shows it. To delete the mirror pod does not stop the static pod; the kubelet
 * creates another.
 * Models kubernetes pkg/kubelet/config/common.go and pkg/kubelet/pod/mirror_client.go.
 */

import { fnv1a } from '../../../base/hash.ts';
import { cloneJson, type Mutable, sortedJson } from '../../../kubernetes/api/json/json.ts';
import {
  annotationsOf,
  isBeingDeleted,
  nameOf,
  namespaceOf,
  type ObjectMeta,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { treeOf } from '../../../kubernetes/api/object-tree.ts';
import type { ApiServerClient } from '../../../kubernetes/client/api-client.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import { setPodDefaults } from '../../../kubernetes/kinds/pod/defaults.ts';
import type { Pod, PodSpec } from '../../../kubernetes/kinds/pod/types.ts';
import { validatePod } from '../../../kubernetes/kinds/pod/validate.ts';
import { type Flow, sleep } from '../../../runtime/actor/flow.ts';
import { mirrorAnnotation, sourceAnnotation } from '../context/critical-pod.ts';
import { needsOf } from '../context/pod-needs.ts';

const hashAnnotation = 'kubernetes.io/config.hash';
const pods = { group: '', version: 'v1', resource: 'pods' };

export interface StaticPods {
  readonly pods: readonly Pod[];
  /** Why manifests were left out. */
  readonly problems: readonly string[];
}

/** Makes pods of a node's manifests. They are named NAME-NODE, and their uids are hashes of the manifests. */
export function staticPodsOf(manifests: readonly Pod[], nodeName: string): StaticPods {
  const made: Pod[] = [];
  const problems: string[] = [];
  for (const manifest of manifests) {
    const pod = completed(manifest, nodeName);
    const errors = validatePod(pod).map(({ field, body }) => `${field}: ${body}`);
    const named = needsOf(pod, { find: () => undefined, list: () => undefined });
    if (named.some(({ resource }) => resource !== 'services'))
      errors.push('a static pod may not name objects of the API');
    if (errors.length === 0) made.push(pod);
    else problems.push(`static pod ${nameOf(pod)}: ${errors.join(', ')}`);
  }
  return { pods: made, problems };
}

function completed(manifest: Pod, nodeName: string): Pod {
  const pod = cloneJson({ ...manifest, apiVersion: 'v1', kind: 'Pod' }) as Mutable<Pod>;
  const { name = '', namespace = 'default' } = pod.metadata ?? {};
  const text = `${nodeName}/${sortedJson(treeOf(manifest))}`;
  const uid = [0, 1, 2, 3].map((salt) => fnv1a(`${salt}${text}`).toString(16).padStart(8, '0')).join('');
  const annotations = { ...annotationsOf(pod), [hashAnnotation]: uid, [sourceAnnotation]: 'file' };
  pod.metadata = { ...pod.metadata, name: `${name}-${nodeName}`, namespace, uid, generation: 1, annotations };
  const spec = (pod.spec ?? { containers: [] }) as Mutable<PodSpec>;
  spec.nodeName = nodeName;
  spec.tolerations = [...(spec.tolerations ?? []), { operator: 'Exists', effect: 'NoExecute' }];
  pod.spec = spec;
  setPodDefaults(pod);
  return pod;
}

export type MirrorStep = { readonly type: 'create' | 'remove'; readonly pod: Pod };

/** The static pods of a node and their mirror pods in the API, by namespace and name. */
export class Mirrors {
  readonly #statics: ReadonlyMap<string, Pod>;
  readonly #shown = new Map<string, Pod>();

  constructor(statics: readonly Pod[]) {
    this.#statics = new Map(statics.map((pod) => [keyOf(pod), pod]));
  }

  get statics(): readonly Pod[] {
    return [...this.#statics.values()];
  }

  set(mirror: Pod): void {
    this.#shown.set(keyOf(mirror), mirror);
  }

  delete(mirror: Pod): void {
    if (uidOf(this.#shown.get(keyOf(mirror)) ?? mirror) === uidOf(mirror)) this.#shown.delete(keyOf(mirror));
  }

  /** Returns the static pod that a mirror pod stands for. */
  behind(mirror: Pod): Pod | undefined {
    return this.#statics.get(keyOf(mirror));
  }

  /**
   * Returns the mirror pod of a static pod, unless it is being deleted or was made for another version of the manifest.
   */
  of(pod: Pod): Pod | undefined {
    const mirror = this.#shown.get(keyOf(pod));
    const isGood =
      mirror !== undefined && !isBeingDeleted(mirror) && annotationsOf(mirror)[mirrorAnnotation] === uidOf(pod);
    return isGood ? mirror : undefined;
  }

  /**
   * Returns which mirror pods have to be created and deleted. `node` is their owner; while it is not known nothing is
   * done.
   */
  steps(node: Node | null): readonly MirrorStep[] {
    if (node === null) return [];
    const steps: MirrorStep[] = [];
    for (const mirror of this.#shown.values()) {
      const pod = this.#statics.get(keyOf(mirror));
      if (pod === undefined || this.of(pod) === undefined) steps.push({ type: 'remove', pod: mirror });
    }
    for (const pod of this.#statics.values()) {
      if (!this.#shown.has(keyOf(pod))) steps.push({ type: 'create', pod: mirrorOf(pod, node) });
    }
    return steps;
  }
}

function keyOf(pod: Pod): string {
  return `${namespaceOf(pod)}/${nameOf(pod)}`;
}

function mirrorOf(pod: Pod, node: Node): Pod {
  const { uid = '', name = '', namespace = '', labels = {} } = pod.metadata;
  const owner = { apiVersion: 'v1', kind: 'Node', name: nameOf(node), uid: uidOf(node), controller: true };
  const annotations = { ...annotationsOf(pod), [mirrorAnnotation]: uid };
  const metadata: ObjectMeta = { name, namespace, labels, annotations, ownerReferences: [owner] };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: pod.spec };
}

/**
 * Creates and deletes mirror pods until `steps` returns nothing more to do. Whether a step succeeded shows in the next
 * result of `steps`.
 */
export function* keepMirrors(api: ApiServerClient, steps: () => readonly MirrorStep[], retryMs: number): Flow<void> {
  for (;;) {
    const due = steps();
    if (due.length === 0) return;
    for (const { type, pod } of due) {
      const target = { resource: pods, namespace: namespaceOf(pod) };
      const preconditions = { uid: uidOf(pod) };
      const options = { apiVersion: 'v1', kind: 'DeleteOptions', gracePeriodSeconds: 0, preconditions };
      if (type === 'create') yield* api.call({ ...target, verb: 'create', body: pod });
      else yield* api.call({ ...target, verb: 'delete', name: nameOf(pod), body: options });
    }
    yield* sleep(retryMs);
  }
}
