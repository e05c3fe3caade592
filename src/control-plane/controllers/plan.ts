/**
 * The result of a reconcile, as data: writes in groups, events to record, and when to reconcile again. The writes of a
 * group may be sent at the same time. The next group is sent only if all writes of the one before have succeeded. If a
 * plan is not carried out completely, the key is reconciled again after a back-off.
 */

import { assert } from '../../base/assert.ts';
import type { GroupVersionResource } from '../../kubernetes/api/group-version.ts';
import { type KubeObject, nameOf, namespaceOf } from '../../kubernetes/api/object-meta.ts';
import type { PatchType } from '../../kubernetes/api/request.ts';

export interface ApiCall {
  /**
   * `get` and `list` are preconditions: no object with this uid exists, or no listed object `contradicts`. If one
   * fails, the plan is dropped and the key is reconciled again later.
   */
  readonly verb: 'create' | 'update' | 'patch' | 'delete' | 'deletecollection' | 'get' | 'list';
  readonly resource: GroupVersionResource;
  readonly subresource: string;
  readonly namespace: string;
  /** Empty for creations and collections. */
  readonly name: string;
  readonly body: unknown;
  readonly patch: PatchType | null;
  readonly parameters: Readonly<Record<string, string>>;
  /** The uid of the object that is deleted, or that must not exist; empty for other verbs. */
  readonly uid: string;
  /** Status codes that count as success, because nothing is left to do: 404 for a deletion. */
  readonly accepts: readonly number[];
  /** For the precondition `list`: tells whether an object proves it wrong. */
  readonly contradicts?: (object: KubeObject) => boolean;
}

export type ReportedWrite = Pick<ApiCall, 'verb' | 'name'>;

export interface EventRecord {
  readonly object: KubeObject;
  readonly type: 'Normal' | 'Warning';
  /** A word for programs, such as `SuccessfulCreate`. */
  readonly reason: string;
  readonly message: string;
  /** The event reports why the last plan failed. It is recorded even if this plan fails, too. */
  readonly isOfFailure?: boolean;
  /** The event reports this write of the plan. It is recorded if that succeeds, even if other writes fail. */
  readonly write?: ReportedWrite;
}

export interface Plan {
  readonly groups: readonly (readonly ApiCall[])[];
  readonly requeueAfterMs?: number;
  /** Recorded when the plan has been carried out. For one that has stopped early, see `eventsAfter`. */
  readonly events?: readonly EventRecord[];
  /** The group of dynamic watches that has to be chosen again. */
  readonly changedWatches?: string | undefined;
}

export const nothingToDo: Plan = { groups: [] };

/** Returns a plan without empty groups. */
export function plan(groups: readonly (readonly ApiCall[])[], rest: Omit<Plan, 'groups'> = {}): Plan {
  assertWritesDiffer(groups);
  return { groups: groups.filter((group) => group.length > 0), ...rest };
}

/** Returns the events that are true although a plan has stopped after these writes. */
export function eventsAfter({ events = [] }: Plan, written: readonly ApiCall[]): readonly EventRecord[] {
  const done = new Set(written.map((write) => `${write.verb} ${writtenName(write)}`));
  return events.filter(
    ({ isOfFailure, write }) => isOfFailure ?? (write !== undefined && done.has(`${write.verb} ${write.name}`)),
  );
}

/** Returns the name of the object that a write concerns. */
export function writtenName({ verb, name, body }: Pick<ApiCall, 'verb' | 'name' | 'body'>): string {
  return verb === 'create' ? nameOf(body as KubeObject) : name;
}

/** A second update of an object would carry an old resourceVersion, and so fail each time that the plan is made. */
function assertWritesDiffer(groups: readonly (readonly ApiCall[])[]): void {
  const known = new Set<string>();
  for (const { verb, resource, namespace, name } of groups.flat()) {
    if (verb !== 'update') continue;
    const key = `${resource.resource}.${resource.group} ${namespace}/${name}`;
    assert(!known.has(key), 'a plan updates an object once', { key });
    known.add(key);
  }
}

const plain = { subresource: '', patch: null, parameters: {}, uid: '', accepts: [] } as const;

export function create(resource: GroupVersionResource, object: KubeObject, accepts: readonly number[] = []): ApiCall {
  return { ...plain, verb: 'create', resource, namespace: namespaceOf(object), name: '', body: object, accepts };
}

/** Replaces an object. Its resourceVersion makes a stale write fail with a conflict. */
export function update(resource: GroupVersionResource, object: KubeObject, subresource = ''): ApiCall {
  const target = { namespace: namespaceOf(object), name: nameOf(object) };
  return { ...plain, verb: 'update', resource, subresource, ...target, body: object };
}

/** Changes parts of an object. Without a resourceVersion in `body` it never conflicts. */
export function patch(
  resource: GroupVersionResource,
  object: KubeObject,
  body: unknown,
  options: { readonly type?: PatchType; readonly subresource?: string; readonly accepts?: readonly number[] } = {},
): ApiCall {
  return {
    ...plain,
    verb: 'patch',
    resource,
    subresource: options.subresource ?? '',
    namespace: namespaceOf(object),
    name: nameOf(object),
    body,
    patch: options.type ?? 'merge',
    accepts: options.accepts ?? [],
  };
}

/**
 * A precondition for the groups after it: the object does not exist in the API, as the cache says. With an empty uid,
 * there must be no object of that name at all.
 */
export function mustBeAbsent(resource: GroupVersionResource, namespace: string, name: string, uid: string): ApiCall {
  return { ...plain, verb: 'get', resource, namespace, name, body: null, uid, accepts: [404] };
}

/**
 * A precondition for the groups after it: no object of this resource contradicts, including those that the cache does
 * not show yet.
 */
export function mustHaveNone<T extends KubeObject>(
  resource: GroupVersionResource,
  namespace: string,
  contradicts: (object: T) => boolean,
): ApiCall {
  const asked = contradicts as (object: KubeObject) => boolean;
  return { ...plain, verb: 'list', resource, namespace, name: '', body: null, contradicts: asked };
}

/**
 * A precondition for the groups after it: the object is still the version that the cache shows. The patch changes
 * nothing, so nothing is written.
 */
export function mustBeCurrent(resource: GroupVersionResource, object: KubeObject): ApiCall {
  const { uid, resourceVersion } = object.metadata;
  return patch(resource, object, { metadata: { uid, resourceVersion } });
}

/** Deletes everything of one resource in a namespace. */
export function removeAll(resource: GroupVersionResource, namespace: string): ApiCall {
  const body = { kind: 'DeleteOptions', apiVersion: 'v1', propagationPolicy: 'Background' };
  return { ...plain, verb: 'deletecollection', resource, namespace, name: '', body, accepts: [404, 405] };
}

export interface DeleteOptions {
  readonly propagationPolicy?: 'Background' | 'Foreground' | 'Orphan';
  readonly gracePeriodSeconds?: number;
  /** Deletes only if nothing has changed since. */
  readonly resourceVersion?: string;
}

/** Deletes the object with this uid. Another object that has its name by now stays. */
export function remove(resource: GroupVersionResource, object: KubeObject, options: DeleteOptions = {}): ApiCall {
  const { resourceVersion, ...rest } = options;
  const uid = object.metadata.uid ?? '';
  return {
    ...plain,
    verb: 'delete',
    resource,
    namespace: namespaceOf(object),
    name: nameOf(object),
    body: {
      kind: 'DeleteOptions',
      apiVersion: 'v1',
      preconditions: { uid, ...(resourceVersion === undefined ? {} : { resourceVersion }) },
      ...rest,
    },
    uid,
    // 404 and 409 mean that this object does not exist any more. With a resourceVersion, 409 is a conflict.
    accepts: resourceVersion === undefined ? [404, 409] : [404],
  };
}
