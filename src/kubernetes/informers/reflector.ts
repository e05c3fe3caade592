/**
 * Keeps one informer up to date, with one watch after another.
 *
 * If a watch ends normally, the next one goes to the preferred server. If a watch fails, the next one goes to the next
 * server. If all servers have failed in a row, there is a growing pause before the next attempt. Each watch continues
 * after the last revision that its informer has received, so no change is lost.
 *
 * A large cluster has tens of thousands of watches, so this is one object, and not a chain of operators.
 */
import { type Subscriber, Subscription } from 'rxjs';
import { backoffMs } from '../../base/backoff.ts';
import { FailoverList } from '../../base/failover-list.ts';
import type { Random } from '../../base/random.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { StreamEndedError } from '../../runtime/actor/failure.ts';
import { subscription } from '../../runtime/actor/messages.ts';
import type { KubeObject } from '../api/object-meta.ts';
import type { ApiIdentity } from '../client/api-client.ts';
import type { ApiServerRef, ApiStreamItem } from '../protocol/apiserver.ts';
import type { Change, Informer } from './informer.ts';
import { reconnectMaxMs, reconnectMinMs, watchCreditItems, watchOpenTimeoutMs } from './limits.ts';
import { watchRequest } from './watch-event.ts';
import { WatchReader } from './watch-reader.ts';

/** What the reflectors of a connection have in common. */
export interface ReflectorSources extends Omit<ApiIdentity, 'servers'> {
  readonly context: StreamContext;
  readonly random: Random;
  readonly silenceMs: number;
  readonly bookmarkFactor: number;
  readonly unresponsive: ReadonlySet<string>;
}

export class Reflector<T extends KubeObject> {
  readonly #informer: Informer<T>;
  readonly #changes: Subscriber<readonly Change<T>[]>;
  readonly #sources: ReflectorSources;
  readonly #servers = new FailoverList<ApiServerRef>([]);
  /** Null between two watches. */
  #watch: Subscription | null = null;
  /** For the end of a pause, or for the next check of a watch's silence. */
  #timer = Subscription.EMPTY;
  #deadlineMs = 0;

  /** `changes` receives an empty list when a watch has ended. */
  constructor(informer: Informer<T>, changes: Subscriber<readonly Change<T>[]>, sources: ReflectorSources) {
    this.#informer = informer;
    this.#changes = changes;
    this.#sources = sources;
  }

  start(servers: readonly ApiServerRef[], first: ApiServerRef): void {
    this.#servers.replace(servers);
    this.#servers.select(first);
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
    if (this.#sources.unresponsive.has(this.#servers.current)) this.#end(false);
  }

  #open(): void {
    const { context, random, silenceMs } = this.#sources;
    // Five to ten minutes, as in client-go. This spreads the ends of watches, and each new watch can go back to the
    // preferred server.
    const start = this.#informer.begin(random.integer(300, 600));
    const request = watchRequest(this.#informer.requested, start, this.#sources);
    const reader = new WatchReader(this.#informer);
    this.#watch = context.stream$(subscription(this.#servers.current, 'open', request, watchCreditItems)).subscribe({
      next: (item) => this.#read(reader, item),
      error: (error: unknown) => (error instanceof StreamEndedError ? this.#end(false) : this.#changes.error(error)),
      complete: () => this.#end(true),
    });
    this.#deadlineMs = context.scheduler.now() + watchOpenTimeoutMs;
    this.#checkSilenceAfter(Math.min(silenceMs, watchOpenTimeoutMs));
    this.checkServer();
  }

  #read(reader: WatchReader<T>, item: ApiStreamItem): void {
    this.#deadlineMs = this.#sources.context.scheduler.now() + this.#sources.silenceMs;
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
    const { scheduler } = this.#sources.context;
    this.#timer = scheduler.schedule(() => {
      const leftMs = this.#deadlineMs - scheduler.now();
      if (leftMs > 0) this.#checkSilenceAfter(leftMs);
      else this.#end(false);
    }, delayMs);
  }

  /** `isOrderly`: the server works and can be used again. */
  #end(isOrderly: boolean): void {
    if (this.#watch === null) return;
    this.stop();
    if (isOrderly) this.#servers.select(this.#servers.preferred);
    else this.#servers.next();
    this.#timer = this.#sources.context.scheduler.schedule(() => this.#open(), this.#pauseMs());
    this.#changes.next([]);
  }

  #pauseMs(): number {
    const rounds = Math.floor(Math.max(0, this.#informer.fruitlessWatches - 1) / this.#servers.members.length);
    if (rounds === 0) return 0;
    const fullMs = backoffMs(rounds - 1, reconnectMinMs, reconnectMaxMs);
    return fullMs * (0.5 + 0.5 * this.#sources.random.fraction());
  }
}
