/**
 * The history of all objects in one run: what was there at each revision, and which changes the steps of the scenario
 * brought. Changes of the status alone, and of metadata that only says when something happened, do not count.
 */
import { assert } from '../../../base/assert.ts';
import { equalJson, type Json, type JsonObject } from '../../../kubernetes/api/json/json.ts';

/** A change of a key in the store. */
export interface StoredChange {
  /** `/registry/secrets/default/shop`. The group follows `/registry/` if there is one. */
  readonly key: string;
  /** Null for a deletion. */
  readonly object: JsonObject | null;
  /** The object before the change, or null. */
  readonly former: JsonObject | null;
  readonly revision: number;
}

/** An object at one moment. */
export interface ObjectState {
  /** `secret/shop`, or `secret/shop in web` if the namespace is not `default`. */
  readonly name: string;
  /** The plural, as in a request. */
  readonly resource: string;
  /** `default/shop`, as in a request. */
  readonly path: string;
  readonly uid: string;
  readonly isDeleting: boolean;
  readonly object: JsonObject;
}

export interface ObjectChange {
  readonly step: number;
  readonly revision: number;
  readonly key: string;
  readonly before: ObjectState | null;
  readonly after: ObjectState | null;
}

/** Resources that the cluster itself writes all the time, or that follow from others. */
const restless: ReadonlySet<string> = new Set([
  'apiservices',
  'csinodes',
  'endpoints',
  'endpointslices',
  'events',
  'leases',
  'nodes',
]);

/** Whether a resource says nothing about the work of a program. */
export function isRestless(resource: string): boolean {
  return restless.has(resource);
}

export class ObjectHistory {
  /** The number of the last step that has begun. 0: the program has started. -1: it has not. */
  step = -1;
  /** The revision of the last change. */
  revision = 0;
  readonly #changes: ObjectChange[] = [];
  readonly #objects = new Map<string, ObjectState>();

  /** All changes so far, except those of restless resources. */
  get changes(): readonly ObjectChange[] {
    return this.#changes;
  }

  /** The objects that exist now, by their keys. */
  get objects(): ReadonlyMap<string, ObjectState> {
    return this.#objects;
  }

  /** Takes a change, and returns it if it matters. */
  take({ key, object, former, revision }: StoredChange): ObjectChange | null {
    assert(revision >= this.revision, 'changes arrive in order', { revision });
    this.revision = revision;
    const before = this.#objects.get(key) ?? (former === null ? null : stateOf(key, former));
    const after = object === null ? null : stateOf(key, object);
    if (isRestless((after ?? before)?.resource ?? '')) return null;
    if (after === null) this.#objects.delete(key);
    else this.#objects.set(key, after);
    const change: ObjectChange = { step: this.step, revision, key, before, after };
    this.#changes.push(change);
    return change;
  }

  /** Returns the objects of a resource as they were at a revision. */
  at(revision: number, resource: string): ReadonlyMap<string, ObjectState> {
    const objects = new Map<string, ObjectState>();
    for (const { key, after, before, revision: changed } of this.#changes) {
      if (changed > revision) break;
      if ((after ?? before)?.resource !== resource) continue;
      if (after === null) objects.delete(key);
      else objects.set(key, after);
    }
    return objects;
  }

  /**
   * Returns the changes of certain objects that a program should react to, by step: the first item has those of step 0.
   * `isMeant` chooses the objects.
   */
  steps(isMeant: (state: ObjectState) => boolean): readonly (readonly ObjectChange[])[] {
    const steps: ObjectChange[][] = Array.from({ length: this.step + 1 }, () => []);
    for (const change of this.#changes) {
      const state = change.after ?? change.before;
      if (state !== null && isMeant(state) && isSignificant(change)) steps[change.step]?.push(change);
    }
    return steps;
  }
}

/** Returns how an old list differs from the current one, such as `still has secret/shop`. */
export function lagOf(
  then: ReadonlyMap<string, ObjectState>,
  now: ReadonlyMap<string, ObjectState>,
): readonly string[] {
  const old = [...then].flatMap(([key, state]) => {
    const current = now.get(key);
    const deleting = state.isDeleting ? ', which is being deleted' : '';
    if (current === undefined) return [`still has ${state.name}${deleting}`];
    if (current.uid !== state.uid) return [`still has the former ${state.name}${deleting}`];
    return isSignificant({ before: state, after: current }) ? [`has an old ${state.name}${deleting}`] : [];
  });
  return [...old, ...[...now].flatMap(([key, { name }]) => (then.has(key) ? [] : [`lacks ${name}`]))];
}

function isSignificant({ before, after }: Pick<ObjectChange, 'before' | 'after'>): boolean {
  if (before === null || after === null) return before !== after;
  if (before.uid !== after.uid || before.isDeleting !== after.isDeleting) return true;
  return !equalJson(contentOf(before.object), contentOf(after.object));
}

/** Returns the fields of an object without its type, metadata and status: the wishes of the one who wrote it. */
export function contentOf({
  apiVersion: _version,
  kind: _kind,
  metadata: _metadata,
  status: _status,
  ...content
}: JsonObject): JsonObject {
  return content as JsonObject;
}

export function metadataOf({ metadata }: JsonObject): Readonly<Record<string, Json | undefined>> {
  return (metadata ?? {}) as JsonObject;
}

function stateOf(key: string, object: JsonObject): ObjectState {
  const { name, namespace, uid, deletionTimestamp } = metadataOf(object);
  const hasGroup = String(object['apiVersion']).includes('/');
  const resource = key.split('/')[hasGroup ? 3 : 2] ?? '';
  const short = `${String(object['kind']).toLowerCase()}/${String(name)}`;
  const isElsewhere = namespace !== undefined && namespace !== 'default';
  return {
    name: isElsewhere ? `${short} in ${String(namespace)}` : short,
    resource,
    path: namespace === undefined ? String(name) : `${String(namespace)}/${String(name)}`,
    uid: String(uid),
    isDeleting: deletionTimestamp !== undefined,
    object,
  };
}
