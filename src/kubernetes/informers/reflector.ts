/**
 * Keeps one informer up to date, with one watch after another. Each watch continues after the last revision that its
 * informer has received, so no change is lost. Actors and the library differ only in their `ReflectorSources`.
 *
 * A large cluster has tens of thousands of watches, so this is one object, and not a chain of operators.
 */
import { type Observable, type Observer, Subscription } from 'rxjs';
import { FailoverList } from '../../base/failover-list.ts';
import { StreamEndedError } from '../../runtime/actor/failure.ts';
import type { KubeObject } from '../api/object-meta.ts';
import type { ApiIdentity } from '../client/api-client.ts';
import type { ApiServerRef, ApiStreamItem, ResourceRequest } from '../protocol/apiserver.ts';
import type { Change, Informer } from './informer.ts';
import { watchOpenTimeoutMs } from './limits.ts';
import { watchRequest } from './watch-event.ts';
import { WatchReader } from './watch-reader.ts';

/** How a client reaches the API servers with its watches. */
export interface ReflectorSources extends Omit<ApiIdentity, 'servers'> {
  readonly open$: (server: ApiServerRef, request: ResourceRequest) => Observable<ApiStreamItem>;
  readonly scheduler: { now(): number; schedule(work: () => void, delayMs: number): Subscription };
  /** If a watch delivers nothing for this time, it counts as dead. */
  readonly silenceMs: number;
  readonly bookmarkFactor?: number;
  /** Returns the time after which a server ends the next watch. */
  readonly watchSeconds: () => number;
  /** Returns the servers for the next watch. Absent: the owner calls `replaceServers`. */
  readonly running?: () => readonly ApiServerRef[];
  readonly isUnresponsive: (server: ApiServerRef) => boolean;
  /**
   * Chooses the server for the next watch, and returns the pause before it. `isOrderly`: the last server works and can
   * be used again.
   */
  readonly moveOn: (servers: FailoverList<ApiServerRef>, isOrderly: boolean, fruitlessWatches: number) => number;
}

type ChangeObserver<T extends KubeObject> = Omit<Observer<readonly Change<T>[]>, 'complete'>;

export class Reflector<T extends KubeObject> {
  readonly #informer: Informer<T>;
  readonly #changes: ChangeObserver<T>;
  readonly #sources: ReflectorSources;
  readonly #servers = new FailoverList<ApiServerRef>([]);
  /** Null between two watches. */
  #watch: Subscription | null = null;
  /** For the end of a pause, or for the next check of a watch's silence. */
  #timer = Subscription.EMPTY;
  #deadlineMs = 0;

  /** `changes` receives an empty list when a watch has ended. */
  constructor(informer: Informer<T>, changes: ChangeObserver<T>, sources: ReflectorSources) {
    this.#informer = informer;
    this.#changes = changes;
    this.#sources = sources;
  }

  start(servers: readonly ApiServerRef[], first: ApiServerRef | undefined): void {
    this.#servers.replace(servers);
    if (first !== undefined) this.#servers.select(first);
    this.#open();
  }

  stop(): void {
    this.#timer.unsubscribe();
    this.#watch?.unsubscribe();
    this.#watch = null;
  }

  /** Begins another watch at once, at the same server. */
  restart(): void {
    this.stop();
    this.#open();
  }

  /** The watch stays at its server if the new list contains it. */
  replaceServers(servers: readonly ApiServerRef[]): void {
    const isGone = !servers.includes(this.#servers.current);
    this.#servers.replace(servers);
    if (isGone) this.#end(true);
  }

  /** Ends the watch if its server does not respond. */
  checkServer(): void {
    if (this.#watch !== null && this.#sources.isUnresponsive(this.#servers.current)) this.#end(false);
  }

  #open(): void {
    const { open$, scheduler, silenceMs, watchSeconds, running } = this.#sources;
    const server = running === undefined ? this.#servers.current : this.#servers.among(running());
    if (server === undefined) return this.#openLater(false);
    const request = watchRequest(this.#informer.requested, this.#informer.begin(watchSeconds()), this.#sources);
    const reader = new WatchReader(this.#informer);
    this.#watch = open$(server, request).subscribe({
      next: (item) => this.#read(reader, item),
      error: (error: unknown) => (error instanceof StreamEndedError ? this.#end(false) : this.#changes.error(error)),
      complete: () => this.#end(true),
    });
    this.#deadlineMs = scheduler.now() + watchOpenTimeoutMs;
    this.#checkSilenceAfter(Math.min(silenceMs, watchOpenTimeoutMs));
    this.checkServer();
  }

  #read(reader: WatchReader<T>, item: ApiStreamItem): void {
    this.#deadlineMs = this.#sources.scheduler.now() + this.#sources.silenceMs;
    try {
      const { changes, outcome } = reader.read(item);
      // Bookmarks do not count, because kube-apiserver sends far fewer.
      if (changes !== null && changes.length > 0) this.#sources.onHeard?.();
      if (changes !== null) this.#changes.next(changes);
      if (outcome !== 'reading') this.#end(outcome === 'relist');
    } catch (error: unknown) {
      this.#changes.error(error);
    }
  }

  #checkSilenceAfter(delayMs: number): void {
    const { scheduler } = this.#sources;
    this.#timer = scheduler.schedule(() => {
      const leftMs = this.#deadlineMs - scheduler.now();
      if (leftMs > 0) this.#checkSilenceAfter(leftMs);
      else this.#end(false);
    }, delayMs);
  }

  #end(isOrderly: boolean): void {
    if (this.#watch === null) return;
    this.stop();
    this.#openLater(isOrderly);
    this.#changes.next([]);
  }

  #openLater(isOrderly: boolean): void {
    const pauseMs = this.#sources.moveOn(this.#servers, isOrderly, this.#informer.fruitlessWatches);
    this.#timer = this.#sources.scheduler.schedule(() => this.#open(), pauseMs);
  }
}
