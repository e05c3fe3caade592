/**
 * Tracks the store actors of all masters in a cluster that uses an external etcd. None of them is a Raft leader, but
 * reports and fault plans expect that one is. So the running one with the lowest id counts as the leader.
 */

import type { EtcdStoreArgs } from '../../src/cluster/actor-args/etcd-store.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { ActorStatus } from '../../src/runtime/actor/failure.ts';
import type { ReplicaId } from '../../src/store/raft/message.ts';

export class Peers {
  readonly #own: ReplicaId;
  #all: EtcdStoreArgs['peers'] = [];
  /** The paths of the stores that do not run. */
  readonly #gone = new Set<string>();

  constructor({ id }: EtcdStoreArgs) {
    this.#own = id;
  }

  get ids(): readonly ReplicaId[] {
    return this.#all.map(({ id }) => id);
  }

  get leader(): ReplicaId {
    const running = this.#all.filter(({ path }) => !this.#gone.has(path)).map(({ id }) => id);
    return Math.min(this.#own, ...running) as ReplicaId;
  }

  /** Replaces the list, and watches the new ones. */
  replace({ peers }: EtcdStoreArgs): readonly Effect[] {
    const added = peers.filter(({ id, path }) => id !== this.#own && !this.#all.some((known) => known.path === path));
    this.#all = peers;
    return added.map(({ path }) => ({ type: 'watch', path }));
  }

  observe(path: string, status: ActorStatus): void {
    if (status === 'running') this.#gone.delete(path);
    else this.#gone.add(path);
  }
}
