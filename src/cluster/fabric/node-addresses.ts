/**
 * Caches the addresses and pod CIDRs of the nodes that network faults name, for `PodFaults`. They come from the API,
 * which a fault can make unavailable, so missing ones are requested again in the background.
 */
import { runtimeOf } from '../../kubernetes/protocol/runtime.ts';
import type { FabricClock } from '../../runtime/fabric/fabric.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import type { Bridge } from './bridge.ts';

/** Resolves with the address and the range of each node that has a range. */
export type FindAddresses = (timeoutMs: number) => Promise<ReadonlyMap<string, readonly string[]>>;

interface AddressSources {
  readonly fabric: FabricClock;
  readonly launcher: Launcher;
  readonly bridge: Pick<Bridge, 'isClosed'>;
  readonly findAddresses: FindAddresses;
}

const retryMs = 1_000;

export class NodeAddresses {
  readonly #sources: AddressSources;
  readonly #changed: () => Promise<void>;
  /**
   * The key is the object that describes the node's runtime in the topology, because a later node with the same name
   * can have another range.
   */
  readonly #known = new WeakMap<object, readonly string[]>();
  #needed: readonly string[] = [];
  #cancelRetry = (): void => {};

  constructor(sources: AddressSources, changed: () => Promise<void>) {
    this.#sources = sources;
    this.#changed = changed;
  }

  /** Returns each known address and range of the needed nodes, with its node. */
  entries(): readonly (readonly [string, string])[] {
    return this.#needed.flatMap((node) => (this.#of(node) ?? []).map((address) => [address, node] as const));
  }

  /** Replaces the needed nodes. Resolves after one attempt to find their addresses, and after `changed`. */
  async need(nodes: readonly string[]): Promise<void> {
    const isMore = nodes.some((node) => !this.#needed.includes(node));
    this.#needed = nodes;
    await this.#find();
    if (isMore) await this.#changed();
  }

  async #find(): Promise<void> {
    const { fabric, bridge, findAddresses } = this.#sources;
    this.#cancelRetry();
    if (bridge.isClosed || this.#needed.every((node) => this.#of(node) !== undefined)) return;
    const found = await findAddresses(retryMs).catch(() => new Map<string, readonly string[]>());
    for (const [node, addresses] of found) {
      const plan = this.#planOf(node);
      if (plan !== undefined) this.#known.set(plan, addresses);
    }
    if (this.#needed.every((node) => this.#of(node) !== undefined)) return;
    this.#cancelRetry();
    this.#cancelRetry = fabric.inBackground(retryMs, () => void this.#find().then(this.#changed));
  }

  /** A node that has been removed has no addresses. */
  #of(node: string): readonly string[] | undefined {
    const plan = this.#planOf(node);
    return plan === undefined ? [] : this.#known.get(plan);
  }

  #planOf(node: string): object | undefined {
    return this.#sources.launcher.topology.actorAt(runtimeOf(node))?.actor;
  }
}
