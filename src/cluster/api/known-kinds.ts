/**
 * The kinds that user code can name. Built-in kinds are always known. For other kinds, the discovery document of the
 * cluster is read. If a kind was just defined, the search waits until API servers serve it.
 */
import { StatusError } from '../../kubernetes/api/status.ts';
import {
  type DiscoveryDocument,
  discoveredKinds,
  isDefined,
  servedPollMs,
  servedPollsMax,
} from '../../kubernetes/client/discovered-kinds.ts';
import type { CustomResourceDefinition } from '../../kubernetes/kinds/customresourcedefinition/types.ts';
import { builtInRegistry, type KindRegistry } from '../../kubernetes/kinds/registry.ts';

/** The cluster, as far as this class needs it. */
export interface KindSources {
  /** Resolves with the aggregated discovery document of the cluster. */
  readonly discover: () => Promise<DiscoveryDocument>;
  readonly definitions: () => Promise<readonly CustomResourceDefinition[]>;
  readonly sleep: (durationMs: number) => Promise<void>;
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
   * with the error if the kind is not defined either, or if it is still not served after ten seconds.
   */
  async find<Argument, Found>(find: Find<Argument, Found>, argument: Argument): Promise<Found> {
    const { discover, definitions, sleep } = this.#sources;
    for (let attempt = 0; ; attempt += 1) {
      try {
        return find(this.#registry, argument);
      } catch (error: unknown) {
        if (!(error instanceof StatusError) || attempt > servedPollsMax) throw error;
        if (attempt === 1 && !isDefined(find, argument, await definitions())) throw error;
        if (attempt > 0) await sleep(servedPollMs);
        this.#registry = discoveredKinds(await discover());
      }
    }
  }
}
