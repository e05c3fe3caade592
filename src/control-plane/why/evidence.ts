/**
 * The input of `why`, which explains the state of an object. `Evidence` is a read-only view of one moment: the
 * cluster's objects, their Events, the recent writes that API servers remember, and the current leaders. The API server
 * provides it, and the other files in this folder draw the conclusions.
 */
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import type { RememberedWrite } from '../../kubernetes/protocol/apiserver.ts';

export interface ObjectAddress {
  readonly group: string;
  readonly resource: string;
  /** Empty for an object without a namespace. */
  readonly namespace: string;
  readonly name: string;
}

/** An object that exists. */
export interface KnownObject extends ObjectAddress {
  readonly kind: string;
  readonly object: AnyObject;
  readonly createRevision: number;
  readonly revision: number;
}

/** An Event of Kubernetes about an object. */
export interface ObjectEvent {
  readonly type: string;
  readonly reason: string;
  readonly message: string;
  /** The component that has recorded it, such as `kubelet`. */
  readonly reporter: string;
  readonly host: string;
  readonly count: number;
  /** The revisions of the first and of the last occurrence. */
  readonly firstRevision: number;
  readonly lastRevision: number;
  /** The time of the first occurrence by the clock of the component that recorded it. */
  readonly firstWallMs: number | null;
}

/** The component that does a part of the cluster's work. */
export type Leadership =
  | { readonly type: 'leads'; readonly master: string }
  | { readonly type: 'nobody' }
  /** The cluster was started without it. */
  | { readonly type: 'disabled' }
  | { readonly type: 'unknown' };

export interface Evidence {
  readonly nowMs: number;
  /** The user who asks. */
  readonly asker: string;
  readonly controllers: Leadership;
  readonly scheduler: Leadership;
  /** False if the store has no leader, so that nothing can change. */
  readonly hasStore: boolean;
  /** The controllers that the cluster runs; null if that is not known. */
  readonly controllerNames: readonly string[] | null;
  /** The writes that API servers remember, in the order of their revisions. */
  readonly writes: readonly RememberedWrite[];
  /** API servers that did not respond, so that their writes are missing. */
  readonly silent: readonly string[];
  find(group: string, kind: string, namespace: string, name: string): KnownObject | undefined;
  list(group: string, resource: string, namespace: string): readonly KnownObject[];
  /** Returns the objects that name this one as an owner, the newest first. */
  ownedBy(owner: KnownObject): readonly KnownObject[];
  /** Returns the events about an object, in the order in which they began. */
  eventsAbout(address: ObjectAddress & { readonly kind: string }): readonly ObjectEvent[];
  /** Returns the write that led to a revision, if it is remembered. */
  writeAt(revision: number): RememberedWrite | undefined;
  /** Returns when a revision was written; null if that was too long ago. */
  timeOf(revision: number): number | null;
}

const singulars: Readonly<Record<string, string>> = { endpoints: 'endpoints', ingresses: 'ingress' };

/** Returns the name of an object as users write it: `pod/web-1`. */
export function referenceOf({ resource, name }: Pick<ObjectAddress, 'resource' | 'name'>): string {
  return `${singularOf(resource)}/${name}`;
}

function singularOf(resource: string): string {
  const known = singulars[resource];
  if (known !== undefined) return known;
  if (resource.endsWith('sses')) return resource.slice(0, -2);
  if (resource.endsWith('ies')) return `${resource.slice(0, -3)}y`;
  return resource.replace(/s$/, '');
}

export function isSameAddress(left: ObjectAddress, right: ObjectAddress): boolean {
  return (
    left.name === right.name &&
    left.namespace === right.namespace &&
    left.resource === right.resource &&
    left.group === right.group
  );
}
