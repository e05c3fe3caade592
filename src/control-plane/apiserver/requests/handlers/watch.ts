/**
 * Starts watches: determines the revision at which a watch starts, and the initial frames. The plan is made and
 * attached within one step of the actor, so that no event is missed in between. Models apiserver
 * pkg/storage/cacher/cacher.go Watch.
 */

import { hasBug } from '../../../../base/bugs.ts';
import { utf8 } from '../../../../base/bytes.ts';
import { mark } from '../../../../base/marks.ts';
import type { WatchOptions } from '../../../../kubernetes/api/request.ts';
import { pinnedField } from '../../../../kubernetes/api/selectors/field-selector.ts';
import type { StatusError } from '../../../../kubernetes/api/status.ts';
import { badRequest, expired, serviceUnavailable } from '../../../../kubernetes/api/status-errors.ts';
import { watchOptions } from '../../../../kubernetes/http/options.ts';
import { type WatchEventType, watchFrame } from '../../../../kubernetes/http/watch-frame.ts';
import { type Flow, sleep } from '../../../../runtime/actor/flow.ts';
import { isInternal, isScheduler } from '../../access/internal.ts';
import { requireCache } from '../../objects/cache/abandoned-cache.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { parseResourceVersion } from '../../objects/cache/revision-text.ts';
import { candidatesOf, type Selection, selects } from '../../objects/cache/selection.ts';
import type { CacheEvent } from '../../objects/cache/watch-cache.ts';
import { type Call, callForm, callSelection } from '../../objects/calls/call.ts';
import {
  bookmarkFrame,
  eventFrame,
  type Form,
  formOfLaterEvents,
  rendered,
  renderedEvent,
} from '../../objects/calls/form.ts';
import type { HandlerResult, WatchPlan } from '../../objects/calls/handler-result.ts';
import { type Frame } from '../../objects/calls/handler-result.ts';
import { followRetryMs, storeLostMs } from '../../objects/limits.ts';
import { waitForCache } from '../../objects/storage/store-client.ts';
import { convertAll, converting, prepareToShow } from '../../objects/webhooks/converting.ts';
import type { RequestEnvironment } from '../environment.ts';
import { freshen } from './get.ts';

export function* handleWatch(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  if (isInternal(call.request)) yield* findStore(environment);
  requireCache(environment);
  // The cluster's own informers always stream their lists.
  const options = watchOptions(call.request, isInternal(call.request) || environment.features.isEnabled('WatchList'));
  const selection = watchSelection(call, options);
  checkSelectedName(call, options);
  const revision = parseResourceVersion(options.resourceVersion);
  const startsWithState = options.sendInitialEvents ?? revision === 0;
  if (startsWithState || revision === 0) yield* freshen(environment, options.resourceVersion);
  // A watch from a future revision starts at once, and reports the changes after that revision.
  else yield* waitForCache(environment, 0);
  const since = startsWithState ? null : revision || environment.cache.revision;
  yield* prepareFrames(environment, call, selection, since);
  const plan = yield* converting(environment, () => planOf(environment, call, options, selection, since));
  return { type: 'watch', plan };
}

function watchSelection(call: Call, options: WatchOptions): Selection {
  const selection = callSelection(call, options);
  const isNarrow = isInternal(call.request) && call.request.parameters['ownedOrDeleting'] === 'true';
  return isNarrow ? { isOwnedOrDeleting: true, ...selection } : selection;
}

/** Throws StatusError BadRequest if the path names an object, and a field selector does not name the same one. */
function checkSelectedName({ request: { name } }: Call, { fieldSelector: { requirements } }: WatchOptions): void {
  if (name === '' || requirements.length === 0 || pinnedField({ requirements }, 'metadata.name') === name) return;
  throw badRequest("fieldSelector metadata.name doesn't match requested name");
}

/**
 * Waits for a moment if the store is lost, because it may be lost to all API servers. Then throws StatusError
 * ServiceUnavailable, so that the client tries the next one.
 */
function* findStore(environment: RequestEnvironment): Flow<void> {
  for (let waitedMs = 0; environment.contact.isLost(environment.stamp.monotonicMs); waitedMs += followRetryMs) {
    if (waitedMs >= storeLostMs) throw serviceUnavailable('no replica of the store serves this API server', 1);
    yield* sleep(followRetryMs);
  }
}

/** If a webhook converts the objects, converts all initial objects with one request. */
function* prepareFrames(
  environment: RequestEnvironment,
  call: Call,
  selection: Selection,
  since: number | null,
): Flow<void> {
  const { served } = call;
  if ((served.stored.custom?.conversion ?? null) === null) return;
  const { cache } = environment;
  const entries: CacheEntry[] = [];
  if (since === null) {
    cache.scan(served.stored, candidatesOf(selection), null, (entry) => {
      entries.push(entry);
      return true;
    });
  } else {
    const history = cache.historySince(served.stored, since) ?? [];
    entries.push(...history.flatMap(({ entry }) => entry ?? []));
    if (selection.convertedFields !== undefined) entries.push(...history.flatMap(({ previous }) => previous ?? []));
  }
  const items = entries.map(({ bytes }) => bytes);
  if (selection.convertedFields === undefined) yield* prepareToShow(environment, callForm(call), items);
  else if (served.custom !== null) yield* convertAll(environment, served.custom, items);
}

/**
 * Returns the plan of a watch. `since`: the revision at which the watch starts; null if it starts with the current
 * state.
 */
function planOf(
  environment: RequestEnvironment,
  call: Call,
  options: WatchOptions,
  selection: Selection,
  since: number | null,
): WatchPlan {
  const { cache } = environment;
  const form = callForm(call, options.includeObject);
  const plan = {
    form,
    selection,
    revision: Math.max(cache.revision, since ?? 0),
    wantsBookmarks: options.allowWatchBookmarks,
    bookmarkFactor: isInternal(call.request) ? Number(call.request.parameters['bookmarkFactor'] ?? 1) : 1,
    blank: isInternal(call.request) ? {} : environment.shapes.empty(call.served.info),
    warnings: [...(call.warnings ?? [])],
    timeoutSeconds: options.timeoutSeconds,
    isRefused: false,
    chunkBytesMax: call.request.replyBytesMax,
    isInternal: isInternal(call.request),
    isOfScheduler: isScheduler(call.request),
  };
  if (since === null) {
    const isReported = options.sendInitialEvents === true && options.allowWatchBookmarks;
    const frames = stateFrames(environment, plan, isReported);
    return { ...plan, form: frames.length > Number(isReported) ? formOfLaterEvents(form) : form, frames };
  }
  const history = cache.historySince(call.served.stored, since, selection);
  if (history === undefined) {
    mark('watchExpired');
    const error = expired(`too old resource version: ${since} (${cache.revision})`);
    return { ...plan, frames: [errorFrame(error)], isRefused: true };
  }
  const frames: Frame[] = [];
  for (const event of history) {
    const type = eventTypeFor(selection, event);
    const own = frames.length === 0 ? form : formOfLaterEvents(form);
    if (type !== undefined) frames.push(lazyFrame(own, type, () => renderedEvent(environment, own, type, event)));
  }
  return { ...plan, form: frames.length > 0 ? formOfLaterEvents(form) : form, frames };
}

/** Returns the frame of an event for a watcher; undefined if the watcher's selection excludes the event. */
export function selectedFrame(
  environment: RequestEnvironment,
  form: Form,
  selection: Selection,
  event: CacheEvent,
): Uint8Array | undefined {
  const type = eventTypeFor(selection, event);
  return type === undefined ? undefined : eventFrame(environment, form, type, event);
}

/**
 * Returns the type of an event for a selection. An object that starts to match the selection is ADDED. An object that
 * stops matching it is DELETED, although it may still exist.
 */
export function eventTypeFor(selection: Selection, event: CacheEvent): WatchEventType | undefined {
  const isSelected = event.entry !== null && selects(selection, event.entry);
  const wasSelected = event.previous !== null && selects(selection, event.previous);
  if (isSelected) return wasSelected ? 'MODIFIED' : 'ADDED';
  BUG: if (hasBug('unseen-deletion') && wasSelected && event.revision % 7 === 0) return 'MODIFIED';
  return wasSelected ? 'DELETED' : undefined;
}

export function errorFrame(error: StatusError): Uint8Array {
  return watchFrame('ERROR', utf8(JSON.stringify(error.status)));
}

/** Returns a frame that is made when it is sent, so that a client that does not read has no copy of the objects. */
function lazyFrame(form: Form, type: WatchEventType, render: () => Uint8Array): Frame {
  if (isTimeless(form)) return () => watchFrame(type, render());
  // The form of a custom object depends on its definition and its webhook at this moment.
  const object = render();
  return () => watchFrame(type, object);
}

/** Returns whether an object has the same bytes in this form whenever it is rendered. */
function isTimeless({ served, output }: Form): boolean {
  return served.custom === null && output !== 'table';
}

function stateFrames(
  environment: RequestEnvironment,
  { form, blank, selection, revision }: Pick<WatchPlan, 'form' | 'blank' | 'selection' | 'revision'>,
  endsWithBookmark: boolean,
): readonly Frame[] {
  const frames: Frame[] = [];
  const later = formOfLaterEvents(form);
  environment.cache.scan(form.served.stored, selection, null, (entry: CacheEntry) => {
    const own = frames.length === 0 ? form : later;
    frames.push(isTimeless(own) ? entry : lazyFrame(own, 'ADDED', () => rendered(environment, own, entry.bytes)));
    return true;
  });
  if (endsWithBookmark) frames.push(bookmarkFrame({ form, blank }, revision, true));
  return frames;
}
