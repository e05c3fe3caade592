/**
 * Creates built-in objects that must exist, such as the system namespaces and default roles. Each is created only if it
 * is absent, so several API servers can do this concurrently. An `Original` is the template of such an object. These
 * objects are not validated, because no client has sent them.
 */

import type { WallMs } from '../../../../base/brand.ts';
import { timestampSeconds } from '../../../../base/time.ts';
import { cloneJson, type Mutable } from '../../../../kubernetes/api/json/json.ts';
import type { AnyObject, ManagedFieldsEntry } from '../../../../kubernetes/api/object-meta.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { singleKey } from '../../../../store/mvcc/key-range.ts';
import { type Operation, putOperation, type Transaction } from '../../../../store/mvcc/transaction.ts';
import { encoded } from '../changes/change.ts';
import { entriesOfNew, type Ownership, setManagedFields } from '../changes/field-ownership.ts';
import type { ObjectEnvironment } from '../environment.ts';
import { newUid } from '../identity.ts';
import { transact } from './store-client.ts';
import { type ServedResource, storageKey } from './stored-resource.ts';

/** A nested transaction shares the limit of 128 operations with those around it. */
const groupPutsMax = 100;
const ownWrite: Ownership = { type: 'update', manager: 'kube-apiserver', subresource: '', isReset: false };

/** Caches the managedFields of each template, so that a thread that simulates many clusters computes them only once. */
const entriesByObject = new WeakMap<object, readonly ManagedFieldsEntry[]>();

export interface Original {
  readonly group: string;
  readonly resource: string;
  /** The object in the stored version, without the fields that the server sets. It is copied, not changed. */
  readonly object: object;
  /** Returns the status at the time of creation. Absent for an empty one. */
  readonly statusAt?: (wallMs: WallMs) => object;
}

/**
 * Creates the missing objects, and performs `more` in the same transaction. Returns a revision at which all objects
 * exist.
 */
export function* ensure(
  environment: ObjectEnvironment,
  originals: readonly Original[],
  more: readonly Operation[] = [],
): Flow<number> {
  const missing = originals.filter((original) => !isThere(environment, original));
  if (missing.length === 0 && more.length === 0) return environment.cache.revision;
  const puts = missing.map((original) => prepared(environment, original));
  // An etcd counts the operations of nested transactions together.
  while (environment.settings.usesEtcd === true && puts.length > groupPutsMax) {
    yield* transact(environment, putIfAbsent(puts.splice(0, groupPutsMax)), true);
  }
  const { success, ...transaction } = putIfAbsent(puts);
  const reply = yield* transact(environment, { ...transaction, success: [...success, ...more] }, true);
  return reply.revision;
}

/** Writes objects, and replaces existing ones. */
export function* replace(environment: ObjectEnvironment, originals: readonly Original[]): Flow<void> {
  const puts = originals.map((original) => prepared(environment, original));
  const success = puts.map(({ key, bytes }) => putOperation(key, bytes));
  yield* transact(environment, { compares: [], success, failure: [] }, true);
}

function servedOf(environment: ObjectEnvironment, { group, resource }: Original): ServedResource {
  return environment.catalog.mustServe({ group, version: 'v1', resource });
}

function isThere(environment: ObjectEnvironment, original: Original): boolean {
  const { namespace = '', name = '' } = (original.object as AnyObject).metadata;
  return environment.cache.get(servedOf(environment, original).stored, namespace, name) !== undefined;
}

interface Put {
  readonly key: string;
  readonly bytes: Uint8Array;
}

function prepared(environment: ObjectEnvironment, original: Original): Put {
  const served = servedOf(environment, original);
  const { stored } = served;
  const { random, stamp } = environment;
  const object = cloneJson(original.object) as AnyObject;
  stored.strategy.setDefaults(object);
  const entries = entriesByObject.get(original.object) ?? entriesOfNew(environment, served, object, ownWrite);
  entriesByObject.set(original.object, entries);
  const time = timestampSeconds(stamp.wallMs);
  setManagedFields(
    object,
    entries.map((entry) => ({ ...entry, time })),
  );
  stored.strategy.prepareForCreate(object, { uid: newUid(random), wallMs: stamp.wallMs, random });
  if (original.statusAt !== undefined) (object as Mutable<AnyObject>).status = original.statusAt(stamp.wallMs);
  const { namespace = '', name = '' } = object.metadata;
  return { key: storageKey(stored, namespace, name), bytes: encoded(object).bytes };
}

/** Returns one transaction that contains a transaction for each object. */
function putIfAbsent(puts: readonly Put[]): Transaction {
  const parts = puts.map(
    ({ key, bytes }): Operation => ({
      type: 'transaction',
      transaction: {
        compares: [{ type: 'createRevision', range: singleKey(key), operator: '=', operand: 0 }],
        success: [putOperation(key, bytes)],
        failure: [],
      },
    }),
  );
  const groups: Operation[] = [];
  for (let start = 0; start < parts.length; start += groupPutsMax) {
    const success = parts.slice(start, start + groupPutsMax);
    groups.push({ type: 'transaction', transaction: { compares: [], success, failure: [] } });
  }
  return { compares: [], success: groups, failure: [] };
}
