/**
 * The kinds that user code can name, in the library and in actors. Built-in kinds are always known, and others are read
 * from the cluster's discovery document. A kind appears there shortly after its CustomResourceDefinition was created.
 */
import { catchError, defer, map, mergeMap, type Observable, of, repeat, takeLast, takeWhile } from 'rxjs';
import { pollIntervalMs } from '../../base/poll-interval.ts';
import { StatusError } from '../api/status.ts';
import type { CustomResourceDefinition } from '../kinds/customresourcedefinition/types.ts';
import { builtInRegistry, type KindRegistry } from '../kinds/registry.ts';
import { type DiscoveryDocument, definedKinds, discoveredKinds } from './discovered-kinds.ts';

/** How long a caller waits for a kind that is defined, but not served yet. */
const servedTimeoutMs = 10_000;

/** The cluster, as the caller reaches it. */
export interface KindSources {
  /** Emits the aggregated discovery document. */
  readonly discover$: () => Observable<DiscoveryDocument>;
  readonly definitions$: () => Observable<readonly CustomResourceDefinition[]>;
  readonly timer$: (delayMs: number) => Observable<unknown>;
  readonly nowMs: () => number;
  /** Returns the time until the caller's deadline. */
  readonly remainingMs: () => number;
}

/** Throws a StatusError if it does not find the kind. */
export type Find<Argument, Found> = (kinds: KindRegistry, argument: Argument) => Found;

export class KnownKinds {
  #registry = builtInRegistry();

  restoreFrom(former: KnownKinds): void {
    this.#registry = former.#registry;
  }

  /** Returns the kinds that are known so far. */
  get registry(): KindRegistry {
    return this.#registry;
  }

  /**
   * Emits the result of `find`, after reading the cluster's kinds if necessary. Fails with the error of `find` if the
   * kind is not defined, or is still not served after `servedTimeoutMs` or at the caller's deadline.
   */
  find$<Argument, Found>(find: Find<Argument, Found>, argument: Argument, sources: KindSources): Observable<Found> {
    const found$ = defer(() => of(find(this.#registry, argument)));
    return found$.pipe(
      catchError((error: unknown) => {
        if (!(error instanceof StatusError)) throw error;
        return this.#learn$((kinds) => succeeds(find, kinds, argument), sources).pipe(mergeMap(() => found$));
      }),
    );
  }

  /** Emits once, when the known kinds include the wanted one or it is useless to wait for it. */
  #learn$(hasKind: (kinds: KindRegistry) => boolean, sources: KindSources): Observable<unknown> {
    const isServed$ = defer(sources.discover$).pipe(
      map((document) => {
        this.#registry = discoveredKinds(document);
        return hasKind(this.#registry);
      }),
    );
    const isDefined$ = defer(sources.definitions$).pipe(map((definitions) => hasKind(definedKinds(definitions))));
    return isServed$.pipe(
      mergeMap((isServed) => (isServed ? of(false) : isDefined$)),
      mergeMap((mustWait) => (mustWait ? poll$(isServed$, sources) : of(null))),
    );
  }
}

function poll$(isServed$: Observable<boolean>, { nowMs, remainingMs, timer$ }: KindSources): Observable<boolean> {
  const startMs = nowMs();
  const endMs = startMs + Math.min(servedTimeoutMs, remainingMs());
  return isServed$.pipe(
    repeat({ delay: () => timer$(Math.min(pollIntervalMs(nowMs() - startMs), Math.ceil(endMs - nowMs()))) }),
    takeWhile((isServed) => !isServed && nowMs() < endMs, true),
    takeLast(1),
  );
}

function succeeds<Argument>(find: Find<Argument, unknown>, kinds: KindRegistry, argument: Argument): boolean {
  try {
    find(kinds, argument);
    return true;
  } catch (error: unknown) {
    if (error instanceof StatusError) return false;
    throw error;
  }
}
