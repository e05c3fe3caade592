/**
 * Lets the playground read the state of the store replicas and API servers of its simulated cluster directly from their
 * actors. That needs no message, so looking at the cluster does not change the deterministic run.
 */
import { utf8Text } from '../../../base/bytes.ts';
import type { ClusterView } from '../../../cluster/inspection.ts';
import { troubleOf } from '../../../cluster/reports/node-readiness.ts';
import type { Observation, StoreMemberStatus } from '../../../cluster/reports/status.ts';
import { apiServerPath, electionKeys, storePath } from '../../../cluster/topology/names.ts';
import type { CacheEntry } from '../../../control-plane/apiserver/objects/cache/cache-entry.ts';
import type { RequestEnvironment } from '../../../control-plane/apiserver/requests/environment.ts';
import { readinessOf } from '../../../control-plane/apiserver/requests/handlers/health.ts';
import type { KubernetesObject } from '../../../kubernetes/api/kubernetes-object.ts';
import type { Universe } from '../../../runtime/sim/universe.ts';
import { furthestAmong } from '../../../store/replica/member-plan.ts';
import type { Replica } from '../../../store/replica/replica.ts';

export class ActorStates {
  readonly #cluster: ClusterView;
  readonly #universe: Universe;

  constructor(cluster: ClusterView, universe: Universe) {
    this.#cluster = cluster;
    this.#universe = universe;
  }

  /** Returns the states of the replicas that run. */
  stores(): readonly StoreMemberStatus[] {
    return this.#cluster.roster.replicas().flatMap((name) => {
      const replica = this.replicaAt(storePath(name));
      return replica === undefined ? [] : [{ ...replica.status(), name }];
    });
  }

  replicaAt(path: string): Replica | undefined {
    return this.#running(path, 'replica');
  }

  /** Returns the value of a key in the most up-to-date replica, or null. */
  stored(key: string): string | null {
    const replica = this.replicaAt(storePath(furthestAmong(this.stores())?.name ?? ''));
    const found = replica?.keyspace.latest(key) ?? null;
    return found === null ? null : utf8Text(found.value);
  }

  /** Returns the API servers that run, by their paths. */
  servers(): ReadonlyMap<string, RequestEnvironment> {
    const paths = this.#cluster.roster.withPart('apiserver').map(apiServerPath);
    return new Map(
      paths.flatMap((path) => {
        const server = this.#running<RequestEnvironment>(path, 'apiserver');
        return server === undefined ? [] : [[path, server] as const];
      }),
    );
  }

  /** Returns the API server with the newest cache, if any has one. */
  newestServer(): RequestEnvironment | undefined {
    const filled = [...this.servers().values()].filter(({ cache }) => cache.revision > 0);
    return filled.toSorted((one, other) => other.cache.revision - one.cache.revision)[0];
  }

  /** Returns all objects of a built-in kind, or null if no API server has them. */
  entries(group: string, resource: string): readonly CacheEntry[] | null {
    const server = this.newestServer();
    return server?.cache.entriesOf(server.catalog.mustServe({ group, version: 'v1', resource }).stored) ?? null;
  }

  /** Returns the replies that the cluster's components would give if they were asked for its status. */
  observation(): Observation {
    const ready = [...this.servers()].filter(([, server]) => readinessOf(server).isReady).map(([path]) => path);
    const nodes = this.entries('', 'nodes');
    return {
      stores: async () => this.stores(),
      servers: async () => new Set(ready),
      holders: async () => ({
        controllers: this.stored(electionKeys.controllers),
        scheduler: this.stored(electionKeys.scheduler),
      }),
      nodes: async () =>
        nodes && new Map(nodes.map(({ name, object }) => [name, troubleOf(object as KubernetesObject)])),
    };
  }

  #running<State>(path: string, type: string): State | undefined {
    if (!this.#cluster.hasActor(path) || !this.#cluster.faults.isRunning(path)) return undefined;
    const cell = this.#universe.threads().flatMap(({ host }) => host.cellAt(path) ?? [])[0];
    return [...(cell?.context.exposed ?? [])].find(([, its]) => its === type)?.[0] as State | undefined;
  }
}
