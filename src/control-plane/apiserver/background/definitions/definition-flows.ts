/**
 * Does the work that CustomResourceDefinitions need: updates their status, and deletes their objects when they are
 * deleted. Several API servers may do this at the same time. A status is computed from all definitions, and committed
 * only if none of them has changed since. A definition is removed only in a transaction that finds none of its objects.
 * See docs/internals/adr/0009. Models apiextensions-apiserver pkg/controller/{status,establish,finalizer} and
 * pkg/registry/customresourcedefinition/etcd.go Delete.
 */

import { timestampSeconds } from '../../../../base/time.ts';
import type { Mutable } from '../../../../kubernetes/api/json/json.ts';
import { finalizersOf, hasFinalizer, isBeingDeleted, type ObjectMeta } from '../../../../kubernetes/api/object-meta.ts';
import type { DeleteOptions } from '../../../../kubernetes/api/request.ts';
import { isConflict, isNotFound } from '../../../../kubernetes/api/status-errors.ts';
import { type Condition, findCondition } from '../../../../kubernetes/kinds/condition.ts';
import { decidedStatus } from '../../../../kubernetes/kinds/customresourcedefinition/status.ts';
import {
  type CustomResourceDefinition,
  cleanupFinalizer,
  type DefinitionStatus,
} from '../../../../kubernetes/kinds/customresourcedefinition/types.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { prefixRange } from '../../../../store/mvcc/key-range.ts';
import type { Compare } from '../../../../store/mvcc/transaction.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import type { CustomResources } from '../../objects/catalog/custom-resources.ts';
import { setTerminating } from '../../objects/catalog/definition-termination.ts';
import { type ChangeTarget, change, type Decide } from '../../objects/changes/change.ts';
import { entriesAfter, type Ownership, setManagedFields } from '../../objects/changes/field-ownership.ts';
import { awaitBarrier } from '../../objects/storage/store-client.ts';
import type { ServedResource } from '../../objects/storage/stored-resource.ts';
import type { RequestEnvironment } from '../../requests/environment.ts';
import { deleteObject } from '../../requests/handlers/delete.ts';
import { writeOrFinish } from '../../requests/handlers/update.ts';

type Step = 'deleting' | 'done';

const reasons: Readonly<Record<Step, Pick<Condition, 'status' | 'reason' | 'message'>>> = {
  deleting: {
    status: 'True',
    reason: 'InstanceDeletionInProgress',
    message: 'CustomResource deletion is in progress',
  },
  done: { status: 'False', reason: 'InstanceDeletionCompleted', message: 'removed all instances' },
};
const ownStatus: Ownership = { type: 'update', manager: 'kube-apiserver', subresource: 'status', isReset: false };
const background: DeleteOptions = {
  isDryRun: false,
  gracePeriodSeconds: undefined,
  propagationPolicy: undefined,
  preconditions: {},
};

/** Returns the work that a definition needs now. */
export function dueWork(
  environment: RequestEnvironment,
  { definition }: CustomResources,
): 'none' | 'status' | 'cleanup' {
  if (isBeingDeleted(definition)) return hasFinalizer(definition, cleanupFinalizer) ? 'cleanup' : 'none';
  return statusOf(environment, definition) === definition.status ? 'none' : 'status';
}

/** Writes the status of a definition. Always returns true, which tells the controller that no work is left. */
export function* establish(environment: RequestEnvironment, name: string): Flow<boolean> {
  const { prefix } = environment.catalog.definitions;
  const guards = (): readonly Compare[] => [
    { type: 'modRevision', range: prefixRange(prefix), operator: '<', operand: environment.cache.revision + 1 },
  ];
  yield* changeDefinition(environment, name, guards, (current) => {
    const definition = current.shallowCopy() as CustomResourceDefinition;
    if (isBeingDeleted(definition)) return { type: 'keep' };
    const status = statusOf(environment, definition);
    if (status === definition.status) return { type: 'keep' };
    const object = { ...definition, status };
    // As in Kubernetes, nobody owns the list of conditions itself.
    const before = { ...definition, status: { conditions: [], ...definition.status } };
    const entries = entriesAfter(environment, servedDefinitions(environment), before, object, ownStatus, 'status');
    setManagedFields(object, entries);
    return { type: 'write', object };
  });
  return true;
}

/**
 * Deletes the objects of a definition. Removes the finalizer when no object is left. Returns whether all objects are
 * gone.
 */
export function* cleanUp(environment: RequestEnvironment, name: string): Flow<boolean> {
  yield* changeDefinition(environment, name, undefined, (current) => {
    const definition = current.shallowCopy() as CustomResourceDefinition;
    const { conditions } = definition.status ?? {};
    const isKnown = findCondition(conditions, 'Terminating')?.reason === reasons.deleting.reason;
    if (isKnown || !hasFinalizer(definition, cleanupFinalizer)) return { type: 'keep' };
    setTerminating(definition, environment.stamp.wallMs, reasons.deleting);
    return { type: 'write', object: definition };
  });
  const custom = environment.catalog.custom(name);
  if (custom === undefined) return true;
  yield* deleteAll(environment, custom.all);
  const { stored } = custom;
  // Wait until the cache shows these deletions.
  yield* awaitBarrier(environment);
  if (environment.cache.count(stored) > 0) return false;
  const guards = (): readonly Compare[] => [
    { type: 'createRevision', range: prefixRange(stored.prefix), operator: '=', operand: 0 },
  ];
  yield* changeDefinition(environment, name, guards, (current) => {
    const definition = current.shallowCopy() as CustomResourceDefinition;
    const isEmpty = environment.cache.count(stored) === 0;
    if (!isEmpty || !hasFinalizer(definition, cleanupFinalizer)) return { type: 'keep' };
    const metadata = definition.metadata as Mutable<ObjectMeta>;
    metadata.finalizers = finalizersOf(definition).filter((each) => each !== cleanupFinalizer);
    setTerminating(definition, environment.stamp.wallMs, reasons.done);
    return writeOrFinish(definition);
  });
  return environment.cache.count(stored) === 0;
}

function* deleteAll(environment: RequestEnvironment, served: ServedResource): Flow<void> {
  const entries: CacheEntry[] = [];
  environment.cache.scanAll(served.stored, (entry) => {
    entries.push(entry);
    return true;
  });
  for (const entry of entries) {
    const { namespace, name } = entry;
    // These objects only wait until their finalizers are removed.
    if (isBeingDeleted(entry.object)) continue;
    const target: ChangeTarget = { served, namespace, name, fence: null, isDryRun: false };
    try {
      yield* deleteObject(environment, target, background);
    } catch (error: unknown) {
      if (!isNotFound(error) && !isConflict(error)) throw error;
    }
  }
}

function* changeDefinition(
  environment: RequestEnvironment,
  name: string,
  guards: (() => readonly Compare[]) | undefined,
  decide: Decide,
): Flow<void> {
  const target: ChangeTarget = {
    served: servedDefinitions(environment),
    namespace: '',
    name,
    fence: null,
    isDryRun: false,
    ...(guards === undefined ? {} : { guards }),
  };
  try {
    yield* change(environment, target, decide);
  } catch (error: unknown) {
    // Another API server has already removed the definition.
    if (!isNotFound(error)) throw error;
  }
}

function servedDefinitions({ catalog: { definitions } }: RequestEnvironment): ServedResource {
  return { ...definitions, stored: definitions, isConverted: false, custom: null };
}

function statusOf({ catalog, stamp }: RequestEnvironment, definition: CustomResourceDefinition): DefinitionStatus {
  const others = [...catalog.customsOf(definition.spec.group)].map((custom) => custom.definition);
  return decidedStatus(definition, others, timestampSeconds(stamp.wallMs));
}
