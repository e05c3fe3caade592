/**
 * Delays a key until the caches show the writes of its last plan. Otherwise, a ReplicaSet would create its pods twice.
 * All revisions belong to one store. So a write with revision r is visible when the informer of its resource has
 * reached revision r. If the response to a deletion has no revision, the deletion is visible when the cache does not
 * contain the object any more, or shows its deletionTimestamp. See docs/internals/adr/0006-revision-barrier.md.
 * Replaces the expectations of kubernetes pkg/controller.
 */

import type { MonotonicMs } from '../../base/brand.ts';
import { hasBug } from '../../base/bugs.ts';
import { isBeingDeleted, type KubeObject } from '../../kubernetes/api/object-meta.ts';
import type { Informer } from '../../kubernetes/informers/informer.ts';
import { revisionOf } from '../../kubernetes/informers/watch-event.ts';
import type { ApiCall } from '../controllers/plan.ts';

/** The state that a cache must show. `resource` is `group/resource`. */
export type Requirement =
  | { readonly type: 'revision'; readonly resource: string; readonly revision: number }
  | { readonly type: 'gone'; readonly resource: string; readonly key: string; readonly uid: string };

interface Barrier {
  readonly untilMs: MonotonicMs;
  requirements: readonly Requirement[];
  /** The key is due, and waits here instead of in the queue. */
  isWaiting: boolean;
}

/**
 * If the event of a write has not arrived after this time, the informer does not select the object, and the event will
 * not arrive.
 */
const timeoutMs = 10_000;

export class RevisionBarrier {
  readonly #cacheOf: (resource: string) => Informer | undefined;
  readonly #holds = new Map<string, Barrier>();

  /**
   * `cacheOf` returns the cache of a resource, `group/resource`; undefined if the controller does not watch the
   * resource.
   */
  constructor(cacheOf: (resource: string) => Informer | undefined) {
    this.#cacheOf = cacheOf;
  }

  /**
   * Delays `key` until the caches meet `requirements`. Ignores requirements for resources that the controller does not
   * watch.
   */
  hold(key: string, requirements: readonly Requirement[], nowMs: MonotonicMs): void {
    const open = this.#open(requirements);
    if (open.length === 0) this.#holds.delete(key);
    else this.#holds.set(key, { untilMs: (nowMs + timeoutMs) as MonotonicMs, requirements: open, isWaiting: false });
  }

  /** Whether there are keys that may have to wait. */
  get isHolding(): boolean {
    return this.#holds.size > 0;
  }

  /** Returns whether `key` has to wait. If so, `released` returns the key later. */
  mustWait(key: string, nowMs: MonotonicMs): boolean {
    BUG: if (hasBug('own-writes')) return false;
    const hold = this.#holds.get(key);
    if (hold === undefined) return false;
    if (this.#isMet(hold, nowMs)) {
      this.#holds.delete(key);
      return false;
    }
    hold.isWaiting = true;
    return true;
  }

  /** Returns the waiting keys that are due. Must be called after the caches have changed or time has passed. */
  released(nowMs: MonotonicMs): readonly string[] {
    const keys: string[] = [];
    for (const [key, hold] of this.#holds) {
      if (!this.#isMet(hold, nowMs)) continue;
      this.#holds.delete(key);
      if (hold.isWaiting) keys.push(key);
    }
    return keys;
  }

  /** Returns the time at which the first delay ends; undefined if there is none. */
  nextAtMs(): MonotonicMs | undefined {
    let nextMs: MonotonicMs | undefined;
    for (const { untilMs } of this.#holds.values()) if (nextMs === undefined || untilMs < nextMs) nextMs = untilMs;
    return nextMs;
  }

  #isMet(hold: Barrier, nowMs: MonotonicMs): boolean {
    if (nowMs >= hold.untilMs) return true;
    hold.requirements = this.#open(hold.requirements);
    return hold.requirements.length === 0;
  }

  #open(requirements: readonly Requirement[]): readonly Requirement[] {
    return requirements.filter((requirement) => {
      const informer = this.#cacheOf(requirement.resource);
      return informer !== undefined && !isVisible(requirement, informer);
    });
  }
}

function isVisible(requirement: Requirement, informer: Informer): boolean {
  if (requirement.type === 'revision') return informer.revision >= requirement.revision;
  const object = informer.get(requirement.key);
  return object === undefined || object.metadata.uid !== requirement.uid || isBeingDeleted(object);
}

/**
 * Returns the requirements after a write. `object` is the object in the response; null if the write was not necessary.
 */
export function requirementsOf(
  write: Pick<ApiCall, 'verb' | 'resource' | 'namespace' | 'name' | 'uid'>,
  object: unknown,
): readonly Requirement[] {
  const resource = resourceKey(write.resource);
  const response = object as (KubeObject & { readonly items?: readonly KubeObject[] }) | null;
  if (write.verb === 'deletecollection') {
    const items = response?.items ?? [];
    // A cache that has not even seen the creation of an object would count it as gone.
    const revision = items.reduce((newest, item) => Math.max(newest, revisionOf(item)), 0);
    const seen = revision > 0 ? [{ type: 'revision', resource, revision } as const] : [];
    return [...seen, ...items.map((item) => goneOrMarked(resource, item))];
  }
  if (write.verb === 'delete') {
    const key = write.namespace === '' ? write.name : `${write.namespace}/${write.name}`;
    return [{ type: 'gone', resource, key, uid: write.uid }];
  }
  const revision = response === null ? 0 : revisionOf(response);
  return revision > 0 ? [{ type: 'revision', resource, revision }] : [];
}

function goneOrMarked(resource: string, { metadata }: KubeObject): Requirement {
  const { namespace = '', name = '', uid = '' } = metadata;
  return { type: 'gone', resource, key: namespace === '' ? name : `${namespace}/${name}`, uid };
}

export function resourceKey({ group, resource }: { readonly group: string; readonly resource: string }): string {
  return `${group}/${resource}`;
}
