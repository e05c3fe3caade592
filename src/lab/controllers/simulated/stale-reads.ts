/**
 * Responds to reads of a controller like an API server with an old cache. This affects only reads that allow it: those
 * with resourceVersion 0, or with a version that is old enough. A read without a resourceVersion returns the newest
 * state, in Kubernetes and here.
 */

import type { Subscription } from 'rxjs';
import { utf8, utf8Text } from '../../../base/bytes.ts';
import type { ApiClient } from '../../../cluster/api/api-client.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { storePath } from '../../../cluster/topology/names.ts';
import { errorResponse } from '../../../control-plane/apiserver/objects/calls/handler-result.ts';
import { registryPrefix, storagePrefix } from '../../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import type { JsonObject } from '../../../kubernetes/api/json/json.ts';
import { jsonText, readJson } from '../../../kubernetes/api/json/json-text.ts';
import { notFound } from '../../../kubernetes/api/status-errors.ts';
import type { ApiResponse, ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import { prefixRange } from '../../../store/mvcc/key-range.ts';
import type { KeyValue, Revision } from '../../../store/mvcc/key-value.ts';
import type { WatchItem } from '../../../store/protocol/store.ts';
import { exactlyAt, oldestAllowed } from '../core/injection-point.ts';

type Change = Pick<KeyValue, 'key' | 'modRevision'> & { readonly atMs: number };

/**
 * The largest number of missing changes. A cache that is further behind has lost the store, and its server is not
 * ready.
 */
const behindMax = 3;
const behindMsMax = 10_000;

export class StaleReads {
  readonly #cluster: Cluster;
  readonly #api: ApiClient;
  readonly #changes: Change[] = [];
  readonly #watching: Subscription;

  /** `api` is the client of the controller. */
  constructor(cluster: Cluster, api: ApiClient) {
    this.#api = api;
    this.#cluster = cluster;
    const options = { range: prefixRange(registryPrefix), startRevision: 0 as Revision };
    const body = { type: 'watch', request: { options, progressMs: 0 } } as const;
    const [master = ''] = cluster.inspection.roster.withPart('store');
    // `cluster.store` is not used here: with a subscription to it, time would pass while the program is idle.
    this.#watching = cluster.inspection.actors.stream(storePath(master), body).subscribe({
      next: (item) => this.#note(item),
      // The store has ended, so there are no later changes.
      error: () => {},
    });
  }

  close(): void {
    this.#watching.unsubscribe();
  }

  /** Returns the revisions of the older states that the reply to a request may show, the oldest first. */
  revisionsFor(request: ResourceRequest): readonly number[] {
    const oldest = oldestAllowed(request);
    if (oldest === null) return [];
    const { namespace, name } = request;
    const prefix = `${storagePrefix(request)}${namespace === '' ? '' : `${namespace}/`}`;
    const sinceMs = this.#cluster.nowMs() - behindMsMax;
    const mayBeMissing = ({ key, modRevision, atMs }: Change): boolean =>
      (name === '' ? key.startsWith(prefix) : key === prefix + name) && modRevision > oldest && atMs >= sinceMs;
    const missing = this.#changes.filter(mayBeMissing).slice(-behindMax);
    return missing.map(({ modRevision }) => modRevision - 1);
  }

  /** Resolves with the reply as of a revision. */
  async respond(request: ResourceRequest, revision: number): Promise<ApiResponse> {
    const named: Record<string, string> = request.name === '' ? {} : { fieldSelector: `metadata.name=${request.name}` };
    const parameters = { ...request.parameters, ...named, ...exactlyAt(revision), limit: '0' };
    const listed = await this.#api.send({ ...request, verb: 'list', name: '', parameters });
    return request.verb === 'list' || listed.status !== 200 ? listed : singleOf(listed, request);
  }

  #note(item: WatchItem): void {
    if (item.type !== 'events') return;
    for (const { keyValue } of item.events) this.#changes.push({ atMs: this.#cluster.nowMs(), ...keyValue });
  }
}

/** Converts the reply of a list with one object or none into the reply of a get. */
function singleOf(listed: ApiResponse, request: ResourceRequest): ApiResponse {
  const { apiVersion = '', kind, items } = readJson(utf8Text(listed.bytes)) as JsonObject;
  const [item] = items as readonly JsonObject[];
  if (item === undefined) return errorResponse(notFound(request, request.name));
  const object = { apiVersion, kind: String(kind).replace(/List$/, ''), ...item };
  return { ...listed, bytes: utf8(jsonText(object)) };
}
