/**
 * GET of one object from the cache. With resourceVersion 0, the response is immediate. Otherwise the cache must be
 * current.
 */

import { assert } from '../../../../base/assert.ts';
import { notFound } from '../../../../kubernetes/api/status-errors.ts';
import { getOptions } from '../../../../kubernetes/http/options.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { awaitRevision, parseResourceVersion } from '../../objects/cache/revision-text.ts';
import { type Call, callForm } from '../../objects/calls/call.ts';
import { deferral } from '../../objects/calls/deferred-read.ts';
import { rendered } from '../../objects/calls/form.ts';
import { complete, type HandlerResult } from '../../objects/calls/handler-result.ts';
import { awaitBarrier, waitForCache } from '../../objects/storage/store-client.ts';
import { converting } from '../../objects/webhooks/converting.ts';
import type { RequestEnvironment } from '../environment.ts';

export function* handleGet(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const entry = yield* readEntry(environment, call, call.request.parameters['resourceVersion']);
  // As in Kubernetes, the options of a table are checked only if there is an object.
  const form = callForm(call, getOptions(call.request).includeObject);
  const deferred = deferral(call.request, entry.bytes.length);
  if (deferred !== null) return { type: 'complete', response: deferred };
  return complete(200, yield* converting(environment, () => rendered(environment, form, entry.bytes)));
}

/**
 * Returns the object of the path, in a state that is at least as new as `resourceVersion`. Throws StatusError NotFound.
 */
export function* readEntry(environment: RequestEnvironment, call: Call, resourceVersion = ''): Flow<CacheEntry> {
  const { served, request } = call;
  yield* freshen(environment, resourceVersion);
  const namespace = served.info.isNamespaced ? request.namespace : '';
  const entry = environment.cache.get(served.stored, namespace, request.name);
  if (entry === undefined) throw notFound(served.info, request.name);
  return entry;
}

/**
 * Waits until the cache is as new as a read with `resourceVersion` requires. Empty: as new as the store is now. 0: any
 * state. Otherwise: this revision or a later one.
 */
export function* freshen(environment: RequestEnvironment, resourceVersion: string): Flow<void> {
  const revision = parseResourceVersion(resourceVersion);
  if (resourceVersion === '') yield* awaitBarrier(environment);
  else if (revision === 0) yield* waitForCache(environment, 0);
  else yield* awaitRevision(environment, revision);
  const { cache } = environment;
  assert(cache.revision >= revision, 'a read is as new as the client demands', { revision, cached: cache.revision });
}
