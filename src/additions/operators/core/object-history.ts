/**
 * Records every change of every object during one run of an operator test: what existed at each revision, and what each
 * step of the user's scenario changed. The comparison of runs and the choice of faults both work from it.
 */

import { assert, must } from '../../../base/assert.ts';
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import { type AnyObject, isBeingDeleted, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { OperatorRequest } from '../../../lab/controllers/core/injection-point.ts';
import { stableName } from '../../../lab/controllers/core/random-names.ts';
import { clusterValuesOf, type NamedValue } from './cluster-values.ts';

/** An object at one moment. */
export interface ObjectState {
  /** `secret/shop`, or `secret/shop in web` if the namespace is not `default`. */
  readonly name: string;
  /** The plural, as in a request. */
  readonly resource: string;
  /** `default/shop`, as in a request. */
  readonly path: string;
  readonly object: AnyObject;
}

/** A change of a key in the store. It has the last state of the object, also if that is deleted. */
export interface ObjectChange extends ObjectState {
  readonly step: number;
  readonly revision: number;
  readonly key: string;
  /** Null for a creation. */
  readonly former: AnyObject | null;
  readonly isGone: boolean;
  /** Whether the operator or the scenario has written the object by then. */
  readonly isWritten: boolean;
  readonly clusterValues: readonly NamedValue[];
}

export type Changes = readonly ObjectChange[];

/** What happened in one step of the scenario. */
export interface StepRecord {
  /** The changes of the scenario's own objects that an operator should react to, in order. */
  readonly changes: readonly (Pick<ObjectChange, 'revision' | 'resource'> & { readonly isDeletion: boolean })[];
  /** The resources of which any object has changed. */
  readonly resources: readonly string[];
}

/** Resources whose objects the cluster makes for itself, or derives from others. */
const ofCluster: ReadonlySet<string> = new Set([
  'apiservices',
  'csinodes',
  'endpoints',
  'endpointslices',
  'ipaddresses',
  'nodes',
  'persistentvolumes',
  'volumeattachments',
]);

/** Whether a change can say something about the work of an operator. */
export function isRelevant({ resource, isWritten }: ObjectChange): boolean {
  return isWritten || !ofCluster.has(resource);
}

/** Returns the path of an object with `*` in place of a generated suffix, as in the request that creates it. */
export function steadyPath({ path, object: { metadata } }: ObjectState): string {
  return path.replace(/[^/]*$/, stableName(metadata));
}

export class ObjectHistory {
  /** The number of the last step that has begun. 0: the operator has started. -1: it has not. */
  step = -1;
  /** The revision of the last change. */
  revision = 0;
  /** All changes so far, except those of Events and of Leases that are locks. */
  readonly changes: ObjectChange[] = [];
  /** The last change of each object, by resource and path. */
  readonly #latest = new Map<string, ObjectChange>();
  readonly #written = new Set<string>();

  /** The objects that exist. */
  get objects(): Changes {
    return [...this.#latest.values()].filter(({ isGone }) => !isGone);
  }

  /** Returns the last change of an object, which can be its deletion. */
  latest(resource: string, path: string): ObjectChange | undefined {
    return this.#latest.get(`${resource} ${path}`);
  }

  /** Takes note that the operator or the scenario is about to write an object. */
  willWrite(resource: string, path: string): void {
    this.#written.add(`${resource} ${path}`);
  }

  /** Takes a change of a key such as `/registry/secrets/default/shop`, and returns it if it matters. */
  take(key: string, revision: number, former: AnyObject | null, next: AnyObject | null): ObjectChange | null {
    assert(revision >= this.revision, 'changes arrive in order', { revision });
    this.revision = revision;
    const state = stateOf(key, must(next ?? former, 'a change has an object'));
    const { resource, path } = state;
    const isWritten = [path, steadyPath(state)].some((each) => this.#written.has(`${resource} ${each}`));
    if (resource === 'events' || (resource === 'leases' && !isWritten)) return null;
    const authors = { isWritten, clusterValues: clusterValuesOf(state.object) };
    const change: ObjectChange = {
      step: this.step,
      revision,
      key,
      former,
      isGone: next === null,
      ...authors,
      ...state,
    };
    this.changes.push(change);
    this.#latest.set(`${resource} ${path}`, change);
    return change;
  }

  /** Returns the first change that a `delete` or `deletecollection` request has caused. */
  deletionBy({ step, verb, resource, object }: OperatorRequest): ObjectChange | undefined {
    return this.changes
      .filter((change) => change.step === step && change.resource === resource)
      .filter((change) => change.isGone || isBeingDeleted(change.object))
      .find((change) => verb === 'deletecollection' || [change.path, steadyPath(change)].includes(object));
  }

  /** Returns how a list of a resource at a revision differs from the current one, such as `still has secret/shop`. */
  lagAt(revision: number, resource: string): readonly string[] {
    const changes = this.changes.filter((change) => change.resource === resource);
    const then = objectsAfter(changes.filter((change) => change.revision <= revision));
    const now = objectsAfter(changes);
    const old = then.flatMap(({ key, name, object }) => {
      const current = now.find((each) => each.key === key)?.object;
      const description = isBeingDeleted(object) ? `${name}, which is being deleted` : name;
      if (current === undefined) return [`still has ${description}`];
      if (uidOf(current) !== uidOf(object)) return [`still has the former ${description}`];
      return isSignificant(object, current) ? [`has an old ${description}`] : [];
    });
    const missing = now.filter(({ key }) => !then.some((each) => each.key === key));
    return [...old, ...missing.map(({ name }) => `lacks ${name}`)];
  }

  /** Describes the steps so far, from step 0. `isOwn` chooses the objects that the scenario writes. */
  steps(isOwn: (state: ObjectState) => boolean): readonly StepRecord[] {
    return Array.from({ length: this.step + 1 }, (_, step) => {
      const all = this.changes.filter((change) => change.step === step);
      const changes = all
        .filter((change) => isOwn(change) && (change.isGone || isSignificant(change.former, change.object)))
        .map(({ revision, resource, isGone, object }) => {
          return { revision, resource, isDeletion: isGone || isBeingDeleted(object) };
        });
      // Nodes report their status all the time.
      const relevant = all.filter(({ resource, isWritten }) => isWritten || resource !== 'nodes');
      return { changes, resources: [...new Set(relevant.map(({ resource }) => resource))] };
    });
  }
}

/** Returns the objects that exist after some changes, each as its last change. */
export function objectsAfter(changes: readonly ObjectChange[]): readonly ObjectChange[] {
  return [...new Map(changes.map((change) => [change.key, change])).values()].filter(({ isGone }) => !isGone);
}

/** Changes of the status alone, and of most of the metadata, do not count. */
function isSignificant(former: AnyObject | null, object: AnyObject): boolean {
  if (former === null || uidOf(former) !== uidOf(object)) return true;
  return isBeingDeleted(former) !== isBeingDeleted(object) || !equalJson(contentOf(former), contentOf(object));
}

/** Returns the fields of an object without its type, metadata and status, which is the desired state. */
export function contentOf(object: AnyObject): object {
  const others = new Set(['apiVersion', 'kind', 'metadata', 'status']);
  return Object.fromEntries(Object.entries(object).filter(([name]) => !others.has(name)));
}

function stateOf(key: string, object: AnyObject): ObjectState {
  const { name = '', namespace } = object.metadata;
  // The group follows `/registry/` if there is one.
  const resource = key.split('/')[object.apiVersion.includes('/') ? 3 : 2] ?? '';
  const label = namespace === undefined || namespace === 'default' ? '' : ` in ${namespace}`;
  const path = namespace === undefined ? name : `${namespace}/${name}`;
  return { name: `${object.kind.toLowerCase()}/${name}${label}`, resource, path, object };
}
