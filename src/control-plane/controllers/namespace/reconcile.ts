/**
 * Deletes the contents of a terminating namespace, and then lets the namespace go. Pods are deleted first, because
 * running pods may depend on other objects, and because NetworkPolicies must keep restricting them (KEP-5080). Then
 * every other resource is deleted as a collection, whatever the caches show. Nothing can be created in a terminating
 * namespace, so this leaves only objects with finalizers, and later reconciles delete again if an object has no
 * deletionTimestamp yet. When the namespace is empty, its finalizer is removed through the finalize subresource. While
 * an extension API server does not respond, the namespace does not count as empty.
 */

import type { WallMs } from '../../../base/brand.ts';
import type { GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import { finalizersOf, isBeingDeleted, nameOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { Namespace } from '../../../kubernetes/kinds/namespace/strategy.ts';
import type { ReconcileContext, WriteFailure } from '../controller.ts';
import type { ExtendedResource, ExtendedVersion } from '../extended-resources.ts';
import { namespaceRetryMs } from '../limits.ts';
import { type ApiCall, type Plan, plan, removeAll, update } from '../plan.ts';
import { namespaceResource, podResource } from '../resources.ts';
import { conditionsOf, type Findings } from './conditions.ts';
import { type ExtensionContents, emptied, extensionContents, isSame, type Remaining } from './extension-contents.ts';

export interface NamespaceObserved {
  readonly namespace: Namespace;
  /** Every namespaced resource of the cluster's own API servers. */
  readonly contents: readonly GroupVersionResource[];
  readonly remaining: readonly Remaining[];
  /** The versions that extension API servers serve. */
  readonly extensions: readonly ExtendedVersion[];
}

/**
 * The progress of each terminating namespace, by uid. It is null after the pods have been deleted. After the deletion
 * of everything else (the sweep), it lists the resources of extension API servers that were included.
 */
export type Sweeps = Map<string, readonly ExtendedResource[] | null>;

const ownFinalizer = 'kubernetes';

/** Tells whether a namespace is being deleted and waits for this controller. */
export function awaitsContents(namespace: Namespace): boolean {
  return isBeingDeleted(namespace) && (namespace.spec?.finalizers ?? []).includes(ownFinalizer);
}

export function reconcileNamespace(observed: NamespaceObserved, context: ReconcileContext<Sweeps>): Plan {
  const { namespace } = observed;
  const { memory: sweeps, failure, responses } = context;
  const finalizers = namespace.spec?.finalizers ?? [];
  const uid = uidOf(namespace);
  const swept = sweeps.get(uid) ?? null;
  const extended = extensionContents(observed.extensions, swept ?? [], responses);
  const found = findingsOf(observed, extended, failure);
  const reported = [statusWrites(namespace, found, context.wallMs)];
  const reportedOfFailures = found.failures.length > 0 ? reported : [];
  // After the deletions, reconcile again soon: then the caches show the remaining objects.
  if (!sweeps.has(uid) || (swept === null && failure !== null)) {
    sweeps.set(uid, null);
    return plan([...reportedOfFailures, [removeAll(podResource, nameOf(namespace))]], { requeueAfterMs: 1 });
  }
  const pods = observed.remaining.filter(({ resource }) => isSame(resource, podResource));
  if (pods.length > 0) return plan([...reported, unmarkedOf({ ...observed, remaining: pods }, extended)]);
  sweeps.set(uid, extended.resources);
  if (swept === null || failure !== null) {
    return plan([...reportedOfFailures, ...sweepOf(observed, extended)], { requeueAfterMs: 1 });
  }
  const fresh = extended.resources.filter((info) => !swept.some((each) => isSame(each, info)));
  if (fresh.length > 0) return plan([deletionsOf(namespace, fresh, [])], { requeueAfterMs: 1 });
  const isOpen = found.undiscovered.size + found.failures.length > 0;
  if (found.remaining.length === 0 && !isOpen) {
    const left = finalizers.filter((finalizer) => finalizer !== ownFinalizer);
    const isKept = left.length + finalizersOf(namespace).length > 0;
    // The namespace stays because of other finalizers, so its status must not say that objects remain. The change of
    // the status causes the next reconcile.
    if (isKept && reported.flat().length > 0) return plan(reported);
    sweeps.delete(uid);
    const next: Namespace = { ...namespace, spec: { ...namespace.spec, finalizers: left } };
    return plan([[update(namespaceResource, next, 'finalize')]]);
  }
  // The objects of extension API servers are not watched.
  const mustAsk = isOpen || extended.remaining.length > 0;
  return plan([unmarkedOf(observed, extended), ...reported], mustAsk ? { requeueAfterMs: namespaceRetryMs } : {});
}

function findingsOf(
  { remaining }: NamespaceObserved,
  extended: ExtensionContents,
  failure: WriteFailure | null,
): Findings {
  const isRefusal = failure?.write.verb.startsWith('delete') === true;
  const refused = isRefusal ? [failure?.status.message ?? 'unknown'] : [];
  return {
    remaining: [...remaining, ...extended.remaining],
    undiscovered: extended.undiscovered,
    failures: [...extended.failures, ...refused],
  };
}

/** Deletes everything. Resources of extension API servers come last, because those servers may be slow. */
function sweepOf(
  { namespace, contents }: NamespaceObserved,
  extended: ExtensionContents,
): readonly (readonly ApiCall[])[] {
  const own = contents.map((resource) => removeAll(resource, nameOf(namespace)));
  return [own, deletionsOf(namespace, extended.resources, extended.remaining)];
}

/** Deletes a resource again if unmarked objects are left. */
function unmarkedOf({ namespace, remaining }: NamespaceObserved, extended: ExtensionContents): readonly ApiCall[] {
  const isUnmarked = ({ objects }: Remaining): boolean => objects.some((object) => !isBeingDeleted(object));
  const own = remaining.filter(isUnmarked).map(({ resource }) => removeAll(resource, nameOf(namespace)));
  const unmarked = extended.remaining.filter(isUnmarked);
  const theirs = extended.resources.filter((info) => unmarked.some(({ resource }) => isSame(resource, info)));
  return [...own, ...deletionsOf(namespace, theirs, unmarked)];
}

function deletionsOf(
  namespace: Namespace,
  resources: readonly ExtendedResource[],
  remaining: readonly Remaining[],
): readonly ApiCall[] {
  return resources.flatMap((info) => emptied(info, nameOf(namespace), remaining));
}

function statusWrites(namespace: Namespace, findings: Findings, wallMs: WallMs): readonly ApiCall[] {
  const conditions = conditionsOf(namespace, findings, wallMs);
  const next: Namespace = { ...namespace, status: { ...namespace.status, phase: 'Terminating', conditions } };
  return equalSemantic(next.status, namespace.status) ? [] : [update(namespaceResource, next, 'status')];
}
