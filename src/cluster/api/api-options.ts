/** The options of the calls of `cluster.api`. */
import type { JsonObject } from '../../kubernetes/api/json/json.ts';
import type { PatchType } from '../../kubernetes/api/request.ts';
import { type Deadline } from '../../waiting/deadline.ts';

export interface Reference {
  /** Default: `default`. For lists, an empty namespace means all namespaces. */
  readonly namespace?: string;
}

/** The options of every call that sends requests. */
export interface CallOptions {
  /** The timeout of the whole call, including retries. Default: 30 s for each request. */
  readonly timeoutMs?: number;
}

export interface ReadOptions extends CallOptions {
  /**
   * `0`: any version from the cache of an API server, which may be stale, as informers request it. Another version:
   * that version or a later one. Default: the latest version.
   */
  readonly resourceVersion?: string;
}

export interface ListOptions extends Reference {
  /** A label selector. */
  readonly selector?: string;
}

export interface WatchOptions extends ListOptions {
  readonly name?: string;
  /** Such as `spec.nodeName=node-0`. */
  readonly fieldSelector?: string;
}

export interface UpdateOptions extends Reference, CallOptions {
  /** For example `status`. */
  readonly subresource?: string;
}

export interface PatchOptions extends UpdateOptions {
  /** Default: `merge`. */
  readonly type?: PatchType;
}

export interface DeleteOptions extends Reference, CallOptions {
  /** The DeleteOptions of Kubernetes. */
  readonly body?: JsonObject;
}

export interface EvictionOptions extends Reference, CallOptions {
  /** Evicts the pod only if it has this uid. */
  readonly uid?: string;
}

/** Returns the options for the next request of a call. Without a deadline, each request has its default timeout. */
export function remainderOf(deadline: Deadline | null): CallOptions {
  return deadline === null ? {} : { timeoutMs: Math.max(1, deadline.remainingMs) };
}
