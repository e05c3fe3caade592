/**
 * Implements the watches of `cluster.api`. `eventsFrom` watches at a single API server. `watchOver` resumes at the next
 * server when one fails, like the RetryWatcher of client-go.
 */
import { Observable, Subscription, takeUntil, tap } from 'rxjs';
import { backoffMs } from '../../base/backoff.ts';
import { utf8Text } from '../../base/bytes.ts';
import { apiVersionOf } from '../../kubernetes/api/group-version.ts';
import { readForPrograms } from '../../kubernetes/api/json/json-for-programs.ts';
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { KubeObject } from '../../kubernetes/api/object-meta.ts';
import type { Status } from '../../kubernetes/api/status.ts';
import { type Change, Informer } from '../../kubernetes/informers/informer.ts';
import { Reflector, type ReflectorSources } from '../../kubernetes/informers/reflector.ts';
import { initialEventsEnd, type WatchSelection } from '../../kubernetes/informers/watch-event.ts';
import type { ResourceInfo } from '../../kubernetes/kinds/registry.ts';
import type { ApiRequest, ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import { Memo } from '../../runtime/actor/memo.ts';
import type { FabricClock } from '../../runtime/fabric/fabric.ts';
import type { ActorCalls } from '../fabric/client-bridge.ts';
import { administrator } from './build-request.ts';

export interface ApiEvent<T = KubernetesObject> {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK';
  readonly object: T;
  /** Set after an interruption whose history is gone. The event can then stand for several changes of the object. */
  readonly isAfterGap?: true;
}

/** The last item of a watch that cannot continue. */
export interface WatchError {
  readonly type: 'ERROR';
  readonly object: Status;
}

/** An event with a frozen object. */
export type WatchedEvent = Pick<ApiEvent, 'isAfterGap'> &
  (
    | { readonly type: 'ADDED' | 'DELETED'; readonly object: KubeObject }
    | { readonly type: 'MODIFIED'; readonly old: KubeObject; readonly object: KubeObject }
    /** All objects that existed at the beginning have been emitted. */
    | { readonly type: 'BOOKMARK'; readonly object: KubeObject }
  );

export interface RetryWatcher {
  readonly bridge: ActorCalls;
  readonly fabric: FabricClock;
  /** Returns the API servers that run at the moment. */
  readonly running: () => readonly ApiServerRef[];
  /** Returns the API server to begin with. */
  readonly first: () => ApiServerRef | undefined;
  readonly info: ResourceInfo;
  readonly selection: Omit<WatchSelection, 'resource'>;
  /**
   * Whenever this emits, the watch checks that its server still runs, and fails over if it does not. Without it, the
   * watch notices a paused server only after a long timeout.
   */
  readonly recheck$?: Observable<unknown>;
}

const reopenDelayMs = 20;
/** If servers refuse a watch again and again, the pause grows to this time. */
const reopenDelayMaxMs = 1_280;
/**
 * The time in which two bookmarks should arrive. A server that is cut off from the store sends none, so the watch moves
 * to another one.
 */
const silenceMs = 20_000;
/** A server ends a watch after this time. The next watch continues after the last event. */
const watchSeconds = 600;

/**
 * Opens a typed watch at one server and emits its events. An error response is emitted as an `ERROR` event. Then the
 * watch completes. `onItem` is called for each item that arrives.
 */
export function eventsFrom(
  bridge: ActorCalls,
  server: ApiServerRef,
  request: ApiRequest,
  onItem: () => void = () => {},
): Observable<ApiEvent | WatchError> {
  return new Observable((subscriber) => {
    let isRefused = false;
    const lines = new LineReader((line) => {
      const value = readForPrograms(line);
      subscriber.next(isRefused ? { type: 'ERROR', object: value as Status } : (value as ApiEvent | WatchError));
    });
    return bridge.stream(server, { type: 'open', request }).subscribe({
      next: (item) => {
        onItem();
        if (item.type === 'chunk') lines.add(item.bytes);
        else isRefused = item.status !== 200;
      },
      error: () => subscriber.complete(),
      complete: () => subscriber.complete(),
    });
  });
}

/**
 * Watches until you unsubscribe or the cluster stops. If a server ends the watch or stops sending, continues at the
 * next one. An informer keeps the known objects, so each change is emitted once, also if the servers no longer have the
 * history since the last event.
 */
export function watchOver(watch: RetryWatcher): Observable<WatchedEvent> {
  const events$ = new Observable<WatchedEvent>((subscriber) => {
    const informer = new Informer({ ...watch.selection, resource: watch.info }, new Memo());
    let hasListed = false;
    let isAfterGap = false;
    const next = (changes: readonly Change[]): void => {
      for (const change of changes) subscriber.next(isAfterGap ? { ...eventOf(change), isAfterGap } : eventOf(change));
      if (hasListed || !informer.hasSynced) return;
      hasListed = true;
      subscriber.next({ type: 'BOOKMARK', object: bookmarkOf(watch.info, informer.revision) });
    };
    const sources = sourcesOf(watch, () => (isAfterGap = hasListed && informer.isListing));
    const reflector = new Reflector(informer, { next, error: (error) => subscriber.error(error) }, sources);
    reflector.start(watch.running(), watch.first());
    subscriber.add(watch.recheck$?.subscribe(() => reflector.checkServer()));
    return () => reflector.stop();
  });
  return events$.pipe(takeUntil(watch.bridge.closed$));
}

function sourcesOf({ bridge, fabric, running }: RetryWatcher, beforeItem: () => void): ReflectorSources {
  return {
    ...administrator,
    open$: (server, request) => bridge.stream(server, { type: 'open', request }).pipe(tap(beforeItem)),
    scheduler: {
      now: () => fabric.trueMs(),
      // Rounded up, because adding a fraction to the time of a simulation may not reach a deadline.
      schedule: (work, delayMs) => new Subscription(fabric.after(Math.ceil(delayMs), work)),
    },
    silenceMs,
    watchSeconds: () => watchSeconds,
    running,
    isUnresponsive: (server) => !running().includes(server),
    // Unlike an actor, user code has no preferred server to return to.
    moveOn(servers, _isOrderly, fruitlessWatches) {
      servers.next();
      return backoffMs(Math.max(0, fruitlessWatches - 2 * servers.members.length), reopenDelayMs, reopenDelayMaxMs);
    },
  };
}

function bookmarkOf(info: ResourceInfo, revision: number): KubeObject {
  const metadata = { resourceVersion: String(revision), annotations: { [initialEventsEnd]: 'true' } };
  return { apiVersion: apiVersionOf(info), kind: info.kind, metadata };
}

function eventOf(change: Change): WatchedEvent {
  if (change.type === 'updated') return { type: 'MODIFIED', old: change.old, object: change.object };
  return { type: change.type === 'added' ? 'ADDED' : 'DELETED', object: change.object };
}

/** Joins the chunks of a stream into lines. */
class LineReader {
  readonly #onLine: (line: string) => void;
  #rest = '';

  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  add(bytes: Uint8Array): void {
    const lines = (this.#rest + utf8Text(bytes)).split('\n');
    this.#rest = lines.pop() ?? '';
    for (const line of lines) if (line !== '') this.#onLine(line);
  }
}
