/**
 * GET of a collection. The response comes from the cache. If the client requires an exact revision and the resource has
 * changed since then, the response comes from the history of the store. All pages of a list have the revision of the
 * first page. Models apiserver pkg/storage/cacher/cacher.go GetList and pkg/storage/etcd3/store.go GetList.
 */

import { assert } from '../../../../base/assert.ts';
import { lengthOfParts } from '../../../../base/bytes.ts';
import type { ListMeta } from '../../../../kubernetes/api/object-meta.ts';
import type { ListOptions } from '../../../../kubernetes/api/request.ts';
import { badRequest, expiredList, isExpired } from '../../../../kubernetes/api/status-errors.ts';
import { listOptions } from '../../../../kubernetes/http/options.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { inSlices } from '../../../../runtime/actor/sliced-work.ts';
import { type KeyRange, prefixRange } from '../../../../store/mvcc/key-range.ts';
import type { Revision } from '../../../../store/mvcc/key-value.ts';
import { rangeQuery } from '../../../../store/mvcc/transaction.ts';
import { requireCache } from '../../objects/cache/abandoned-cache.ts';
import { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { awaitRevision, parseResourceVersion } from '../../objects/cache/revision-text.ts';
import { candidatesOf, isUnfiltered, type Selection, selects } from '../../objects/cache/selection.ts';
import { type Call, callForm, callSelection } from '../../objects/calls/call.ts';
import { deferral } from '../../objects/calls/deferred-read.ts';
import { renderedList } from '../../objects/calls/form.ts';
import { complete, type HandlerResult } from '../../objects/calls/handler-result.ts';
import { historyPageKeys } from '../../objects/limits.ts';
import { readRange } from '../../objects/storage/store-client.ts';
import { withCurrentDefaults } from '../../objects/storage/stored-defaults.ts';
import { namespacePrefix } from '../../objects/storage/stored-resource.ts';
import { convertAll, converting, prepareToShow } from '../../objects/webhooks/converting.ts';
import type { RequestEnvironment } from '../environment.ts';
import { formatContinue, inconsistentRevision, parseContinue } from './continue-token.ts';
import { freshen } from './get.ts';

/** One page of a list. */
export interface Page {
  readonly revision: number;
  readonly entries: readonly CacheEntry[];
  /** The key at which the next page begins; null if this is the last page. */
  readonly next: string | null;
  /** The number of objects on the following pages; undefined if it is unknown. */
  readonly remaining: number | undefined;
}

export function* handleList(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const options = listOptions(call.request);
  const selection = callSelection(call, options);
  const page = yield* readPage(environment, call, options, selection);
  const metadata = listMetadataOf(call, page);
  const form = callForm(call, options.includeObject);
  const items = page.entries.map((entry) => entry.bytes);
  const deferred = deferral(call.request, lengthOfParts(items));
  if (deferred !== null) return { type: 'complete', response: deferred };
  yield* prepareToShow(environment, form, items);
  return complete(200, yield* inSlices(renderedList(environment, form, items, metadata, call.warnings !== undefined)));
}

/** Returns the revision of a page, and how to continue if it is not the last one. */
export function listMetadataOf(call: Call, page: Page): ListMeta {
  const { prefix } = call.served.stored;
  const token =
    page.next === null ? '' : formatContinue({ revision: page.revision, start: page.next.slice(prefix.length) });
  return {
    resourceVersion: String(page.revision),
    ...(token === '' && (call.served.custom === null || call.request.output !== 'object') ? {} : { continue: token }),
    ...(page.remaining === undefined || token === '' ? {} : { remainingItemCount: page.remaining }),
  };
}

/** Reads one page, at the revision of the options or of the continue token. */
export function* readPage(
  environment: RequestEnvironment,
  call: Call,
  options: ListOptions,
  selection: Selection,
): Flow<Page> {
  const { cache } = environment;
  if (options.continue !== '') {
    return yield* readNext(environment, call, options, selection);
  }
  if (isExact(options)) {
    const revision = parseResourceVersion(options.resourceVersion);
    yield* awaitRevision(environment, revision);
    return yield* readAt(environment, call, selection, revision, null, options.limit);
  }
  if (options.resourceVersion !== '') requireCache(environment);
  yield* freshen(environment, options.resourceVersion);
  yield* prepareToSelect(environment, call, selection);
  return yield* converting(environment, () =>
    pageFromCache(environment, call, selection, null, options.limit, cache.revision),
  );
}

/** If the selection depends on what a webhook converts, converts all objects with one request. */
function* prepareToSelect(environment: RequestEnvironment, { served }: Call, selection: Selection): Flow<void> {
  if (served.custom === null || selection.convertedFields === undefined) return;
  const items: Uint8Array[] = [];
  environment.cache.scan(served.stored, candidatesOf(selection), null, ({ bytes }) => {
    items.push(bytes);
    return true;
  });
  yield* convertAll(environment, served.custom, items);
}

/**
 * Returns whether the list must be at exactly the given revision. For compatibility, this is also the case if there is
 * a limit and no resourceVersionMatch.
 */
function isExact({ resourceVersionMatch: match, resourceVersion, limit }: ListOptions): boolean {
  return match === 'Exact' || (match === '' && limit > 0 && resourceVersion !== '' && resourceVersion !== '0');
}

function* readNext(
  environment: RequestEnvironment,
  call: Call,
  options: ListOptions,
  selection: Selection,
): Flow<Page> {
  if (options.resourceVersion !== '' && options.resourceVersion !== '0') {
    throw badRequest('specifying resource version is not allowed when using continue');
  }
  const { revision, start } = parseContinue(options.continue);
  const from = call.served.stored.prefix + start;
  if (revision === inconsistentRevision) {
    yield* freshen(environment, '');
    yield* prepareToSelect(environment, call, selection);
    return yield* converting(environment, () =>
      pageFromCache(environment, call, selection, from, options.limit, environment.cache.revision),
    );
  }
  yield* awaitRevision(environment, revision);
  try {
    return yield* readAt(environment, call, selection, revision, from, options.limit);
  } catch (error: unknown) {
    throw isExpired(error) ? expiredList(formatContinue({ revision: inconsistentRevision, start })) : error;
  }
}

function* readAt(
  environment: RequestEnvironment,
  call: Call,
  selection: Selection,
  revision: number,
  from: string | null,
  limit: number,
): Flow<Page> {
  yield* prepareToSelect(environment, call, selection);
  const isUnchanged = (): boolean => environment.cache.isUnchangedSince(call.served.stored, revision);
  if (isUnchanged()) yield* expectHistory(environment, call, revision);
  // The cache may have changed in the meantime. A read of the history finds a compacted revision itself.
  if (isUnchanged()) return pageFromCache(environment, call, selection, from, limit, revision);
  return yield* pageFromHistory(environment, call, selection, revision, from, limit);
}

/**
 * Throws StatusError Expired if the store has compacted `revision`. The cache could still respond if nothing has
 * changed since then, but clients rely on the end of old lists.
 */
function* expectHistory(environment: RequestEnvironment, { served }: Call, revision: number): Flow<void> {
  const { prefix } = served.stored;
  yield* readHistory(environment, { start: prefix, end: `${prefix}\0` }, revision, 1);
}

function pageFromCache(
  { cache }: RequestEnvironment,
  call: Call,
  selection: Selection,
  from: string | null,
  limit: number,
  revision: number,
): Page {
  const { stored } = call.served;
  const entries: CacheEntry[] = [];
  let next: string | null = null;
  let remaining = 0;
  const countsRemaining = isUnfiltered(selection);
  cache.scan(stored, selection, from, (entry) => {
    assert(entry.revision <= revision, 'a list has no object that is newer than the list');
    if (limit === 0 || entries.length < limit) {
      entries.push(entry);
      return true;
    }
    next ??= entry.key;
    remaining += 1;
    return countsRemaining;
  });
  return { revision, entries, next, remaining: countsRemaining ? remaining : undefined };
}

/** Reads from the store at `revision`, page by page, until enough objects have been selected. */
function* pageFromHistory(
  environment: RequestEnvironment,
  call: Call,
  selection: Selection,
  revision: number,
  from: string | null,
  limit: number,
): Flow<Page> {
  const { stored } = call.served;
  const whole = prefixRange(namespacePrefix(stored, selection.namespace));
  const entries: CacheEntry[] = [];
  let start = from !== null && from > whole.start ? from : whole.start;
  for (;;) {
    const pageKeys = limit === 0 ? historyPageKeys : Math.min(historyPageKeys, limit + 1);
    const reply = yield* readHistory(environment, { start, end: whole.end }, revision, pageKeys);
    const found = reply.keyValues.map((keyValue) => {
      const owner = environment.catalog.ownerOf(keyValue.key);
      return owner === undefined ? null : new CacheEntry(owner, withCurrentDefaults(environment, keyValue));
    });
    if (selection.convertedFields !== undefined && call.served.custom !== null) {
      const items = found.flatMap((entry) => entry?.bytes ?? []);
      yield* convertAll(environment, call.served.custom, items);
    }
    for (const [index, entry] of found.entries()) {
      if (entry === null || !selects(selection, entry)) continue;
      if (limit > 0 && entries.length === limit) {
        const remaining = isUnfiltered(selection) ? reply.count - index : undefined;
        return { revision, entries, next: entry.key, remaining };
      }
      entries.push(entry);
    }
    const last = reply.keyValues.at(-1);
    if (!reply.more || last === undefined) return { revision, entries, next: null, remaining: undefined };
    start = `${last.key}\0`;
  }
}

function* readHistory(
  environment: RequestEnvironment,
  range: KeyRange,
  revision: number,
  limit: number,
): ReturnType<typeof readRange> {
  return yield* readRange(environment, rangeQuery(range, { revision: revision as Revision, limit }));
}
