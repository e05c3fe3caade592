/**
 * Watches for user code. `eventsFrom` watches at one API server. `watchOver` continues at the next one when a server
 * fails.
 */
import { Observable, type Subscriber, Subscription } from 'rxjs';
import { backoffMs } from '../../base/backoff.ts';
import { utf8Text } from '../../base/bytes.ts';
import { FailoverList } from '../../base/failover-list.ts';
import { apiVersionOf } from '../../kubernetes/api/group-version.ts';
import { readForPrograms } from '../../kubernetes/api/json/json-for-programs.ts';
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { KubeObject } from '../../kubernetes/api/object-meta.ts';
import type { Status } from '../../kubernetes/api/status.ts';
import { type Change, Informer } from '../../kubernetes/informers/informer.ts';
import { initialEventsEnd, type WatchSelection, watchRequest } from '../../kubernetes/informers/watch-event.ts';
import { type Read, WatchReader } from '../../kubernetes/informers/watch-reader.ts';
import type { ResourceInfo } from '../../kubernetes/kinds/registry.ts';
import type { ApiRequest, ApiServerRef, ApiStreamItem } from '../../kubernetes/protocol/apiserver.ts';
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
  /** At each item, the watch leaves a server that no longer runs. Otherwise it waits long for one that is paused. */
  readonly recheck$?: Observable<unknown>;
}

const reopenDelayMs = 20;
/** If servers refuse a watch again and again, the pause grows to this time. */
const reopenDelayMaxMs = 1_280;
/** If a server has sent nothing after this time, the next one is tried. */
const openTimeoutMs = 5_000;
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
 * Watches until you unsubscribe. If a server ends the watch or stops sending, continues at the next one. An informer
 * keeps the known objects. So each change is emitted once, also if the servers no longer have the history since the
 * last event. Actors return to a preferred server (src/kubernetes/informers/api-connection.ts), but user code has none.
 */
export function watchOver(watch: RetryWatcher): Observable<WatchedEvent> {
  return new Observable((subscriber) => new Watching(watch, subscriber).begin());
}

class Watching {
  readonly #watch: RetryWatcher;
  readonly #subscriber: Subscriber<WatchedEvent>;
  readonly #informer: Informer;
  /** This watch has its own list, so that it does not affect which server gets requests. */
  readonly #servers: FailoverList<ApiServerRef>;
  #hasListed = false;
  #cancelTimer = (): void => {};
  #stream = new Subscription();

  constructor(watch: RetryWatcher, subscriber: Subscriber<WatchedEvent>) {
    this.#watch = watch;
    this.#subscriber = subscriber;
    this.#informer = new Informer({ ...watch.selection, resource: watch.info }, new Memo());
    this.#servers = new FailoverList(watch.running());
  }

  /** Returns the function that ends the watch. */
  begin(): () => void {
    const first = this.#watch.first();
    if (first !== undefined) this.#servers.select(first);
    this.#open();
    return () => this.#close();
  }

  #close(): void {
    this.#cancelTimer();
    this.#stream.unsubscribe();
  }

  #openSoon(): void {
    this.#close();
    this.#servers.next();
    const inVain = Math.max(0, this.#informer.fruitlessWatches - 2 * this.#servers.members.length);
    const delayMs = backoffMs(inVain, reopenDelayMs, reopenDelayMaxMs);
    this.#cancelTimer = this.#watch.fabric.after(delayMs, () => this.#open());
  }

  #open(): void {
    const { bridge, running, recheck$ } = this.#watch;
    // The cluster has stopped. A timer would keep the program running.
    if (bridge.isClosed) return;
    const server = this.#servers.among(running());
    if (server === undefined) return this.#openSoon();
    const reader = new WatchReader(this.#informer);
    const request = watchRequest(this.#informer.selection, this.#informer.begin(watchSeconds), administrator);
    let isHeard = false;
    const listen = (silenceMaxMs: number): void => {
      this.#cancelTimer = this.#watch.fabric.after(silenceMaxMs, () => {
        if (!isHeard) return this.#openSoon();
        isHeard = false;
        listen(silenceMs);
      });
    };
    listen(openTimeoutMs);
    this.#stream = bridge.stream(server, { type: 'open', request }).subscribe({
      next: (item) => {
        isHeard = true;
        this.#take(reader, item);
      },
      error: () => this.#openSoon(),
      complete: () => this.#openSoon(),
    });
    this.#stream.add(recheck$?.subscribe(() => running().includes(server) || this.#openSoon()));
  }

  #take(reader: WatchReader, item: ApiStreamItem): void {
    const isAfterGap = this.#hasListed && this.#informer.isListing;
    let read: Read<KubeObject>;
    try {
      read = reader.read(item);
    } catch (error: unknown) {
      return this.#subscriber.error(error);
    }
    for (const change of read.changes ?? [])
      this.#subscriber.next(isAfterGap ? { ...eventOf(change), isAfterGap } : eventOf(change));
    if (!this.#hasListed && this.#informer.hasSynced) {
      this.#hasListed = true;
      this.#subscriber.next({ type: 'BOOKMARK', object: this.#bookmark() });
    }
    if (read.outcome !== 'reading' && !this.#subscriber.closed) this.#openSoon();
  }

  #bookmark(): KubeObject {
    const { info } = this.#watch;
    const resourceVersion = String(this.#informer.revision);
    const metadata = { resourceVersion, annotations: { [initialEventsEnd]: 'true' } };
    return { apiVersion: apiVersionOf(info), kind: info.kind, metadata };
  }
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
