/**
 * The kinds that user code can name. Built-in kinds are always known. For other kinds, the discovery document of the
 * cluster is read. If a kind was just defined, the search waits until API servers serve it.
 */
import { StatusError } from '../../kubernetes/api/status.ts';
import {
  type DiscoveryDocument,
  discoveredKinds,
  isDefined,
  servedTimeoutMs,
} from '../../kubernetes/client/discovered-kinds.ts';
import type { CustomResourceDefinition } from '../../kubernetes/kinds/customresourcedefinition/types.ts';
import { builtInRegistry, type KindRegistry } from '../../kubernetes/kinds/registry.ts';
import { Deadline, type WaitClock } from '../../waiting/deadline.ts';
import { waitUntil } from '../../waiting/wait-until.ts';

/** The cluster, as far as this class needs it. */
export interface KindSources {
  /** Resolves with the aggregated discovery document of the cluster. */
  readonly discover: (deadline: Deadline | null) => Promise<DiscoveryDocument>;
  readonly definitions: (deadline: Deadline | null) => Promise<readonly CustomResourceDefinition[]>;
  readonly clock: WaitClock;
}

type Find<Argument, Found> = (kinds: KindRegistry, argument: Argument) => Found;

export class KnownKinds {
  readonly #sources: KindSources;
  #registry = builtInRegistry();

  constructor(sources: KindSources) {
    this.#sources = sources;
  }

  inherit(former: KnownKinds): void {
    this.#registry = former.#registry;
  }

  /** Returns the kinds that are known so far. */
  get registry(): KindRegistry {
    return this.#registry;
  }

  /**
   * Resolves with the result of `find`. If `find` throws a StatusError, reads the kinds of the cluster again. Rejects
   * with the error if the kind is not defined either, or if it is still not served after ten seconds or at `deadline`.
   */
  async find<Argument, Found>(
    find: Find<Argument, Found>,
    argument: Argument,
    deadline: Deadline | null = null,
  ): Promise<Found> {
    const found = (): Found | StatusError => {
      try {
        return find(this.#registry, argument);
      } catch (error: unknown) {
        if (error instanceof StatusError) return error;
        throw error;
      }
    };
    const known = found();
    if (!(known instanceof StatusError)) return known;
    const sources = this.#sources;
    const isServed = async (): Promise<boolean> => {
      this.#registry = discoveredKinds(await sources.discover(deadline));
      return !(found() instanceof StatusError);
    };
    if (!(await isServed()) && isDefined(find, argument, await sources.definitions(deadline))) {
      const timeoutMs = Math.min(servedTimeoutMs, deadline?.remainingMs ?? Infinity);
      await waitUntil(new Deadline(sources.clock, timeoutMs), isServed);
    }
    return find(this.#registry, argument);
  }
}
