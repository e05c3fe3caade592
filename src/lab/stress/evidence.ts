/** Collects the evidence about the pods and the options of a run. `core/evidence/rule.ts` has the rule. */
import { Subscription } from 'rxjs';
import type { Cluster } from '../../cluster/cluster.ts';
import { hasFakeContainers } from '../../cluster/options/default-parts.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { SentMessage } from '../../runtime/host/inspector.ts';
import { trafficOf } from '../../runtime/host/traffic.ts';
import { attempt, poll } from '../common/attempt.ts';
import { isProgram } from '../replay/core/participants.ts';
import {
  declaredContainers,
  type IdleContainer,
  idleContainers,
  type Manifests,
  type NamedContainer,
  ownerKinds,
  type PodOwner,
  unusedImages,
  unusedNames,
} from './core/evidence/containers.ts';
import { whyUnreached } from './core/evidence/replies.ts';
import { gapsOf } from './core/evidence/rule.ts';
import type { Finding } from './core/verdict.ts';
import type { TestNames } from './options.ts';
import { maxWaitMs } from './workload.ts';
import type { Own } from './workloads/own.ts';

const withoutTraffic =
  'none of them has talked to a pod, or used the cluster that it gets as its argument. Let one call your service';

export class Evidence {
  readonly #cluster: Cluster;
  readonly #names: TestNames;
  /** By name and image. Their manifests may be gone at the end. */
  readonly #ended = new Map<string, NamedContainer>();
  /** Null on real threads, where the lab does not see all sockets of a test. */
  #hasTraffic: boolean | null = null;

  constructor(cluster: Cluster, names: TestNames) {
    this.#cluster = cluster;
    this.#names = names;
  }

  watchContainers(): Subscription {
    return this.#cluster.inspection.containerEnds$.subscribe(({ container: name, image }) =>
      this.#ended.set(`${name} ${image}`, { name, image }),
    );
  }

  /** Must be called when the clients start. */
  watchTraffic(): Subscription {
    const { inspection } = this.#cluster;
    const listeners = inspection.universe?.messages.listeners;
    if (listeners === undefined || inspection.sockets() === undefined) return Subscription.EMPTY;
    const listener = ({ from, to, envelope }: SentMessage): void => {
      if (trafficOf(envelope) === undefined || !(isProgram(from) || isProgram(to))) return;
      this.#hasTraffic = true;
      listeners.delete(listener);
    };
    this.#hasTraffic = false;
    listeners.add(listener);
    return new Subscription(() => listeners.delete(listener));
  }

  /** Resolves with the gaps. Must be called after the last fault, because it waits for containers that start. */
  async gaps(workloads: readonly Own[], hasEnded: () => boolean): Promise<readonly Finding[]> {
    const { options } = this.#cluster.inspection;
    const images = Object.keys(this.#names.images ?? {});
    const { containers: fake = [], exec = [] } = this.#names.notSimulated ?? {};
    if (hasFakeContainers(options) || !options.kubernetes) {
      const reasons =
        images.length === 0 ? [] : [`its code has not run, because containers are fake. Add runtime: 'worker'`];
      return [...gapsOf('containers', 'images', reasons), ...this.#unreached(workloads, false)];
    }
    const { manifests, idle } = await this.#awaitContainers(hasEnded);
    if (manifests === null) return gapsOf('containers', 'pods', ['the API does not list the pods']);
    const known = [...declaredContainers(manifests), ...this.#ended.values()];
    return [
      ...gapsOf('containers', 'pods', [...new Set(idle.map(({ text }) => text))]),
      ...gapsOf('names', 'images', unusedImages(images, known)),
      ...gapsOf('names', 'notSimulated', unusedNames([...fake, ...exec], known)),
      ...this.#unreached(workloads, known.length > 0),
    ];
  }

  #awaitContainers(hasEnded: () => boolean): Promise<{ manifests: Manifests | null; idle: readonly IdleContainer[] }> {
    const { containers: fake = [] } = this.#cluster.inspection.options.notSimulated;
    const look = async (): Promise<{ manifests: Manifests | null; idle: readonly IdleContainer[] }> => {
      const listed = await attempt(() => listManifests(this.#cluster));
      const manifests = listed.type === 'done' ? listed.value : null;
      return { manifests, idle: manifests === null ? [] : idleContainers(manifests, fake) };
    };
    return poll(
      this.#cluster,
      look,
      ({ manifests, idle }) => hasEnded() || (manifests !== null && idle.every(({ isFinal }) => isFinal)),
      maxWaitMs,
    );
  }

  /** Judges the workloads together. Each of them has a verdict of its own if it never succeeds. */
  #unreached(workloads: readonly Own[], hasPods: boolean): readonly Finding[] {
    if (workloads.length === 0 || workloads.some((each) => each.whyUntested() !== null)) return [];
    const counts = new Map<number | null, number>();
    for (const [status, count] of workloads.flatMap(({ statuses }) => [...statuses]))
      counts.set(status, count + (counts.get(status) ?? 0));
    const isSilent = hasPods && this.#hasTraffic === false && !workloads.some(({ hasUsedCluster }) => hasUsedCluster);
    const reason = whyUnreached(counts, 'test') ?? (isSilent ? withoutTraffic : null);
    return gapsOf('work', 'workloads', reason === null ? [] : [reason]);
  }
}

export async function listManifests(cluster: Cluster): Promise<Manifests> {
  const { api } = cluster.inspection.observer;
  const ofKind = async (kind: (typeof ownerKinds)[number]): Promise<Manifests['owners']> =>
    (await api.list<PodOwner>(`${kind}s`, { namespace: '' })).map((object) => ({ kind, object }));
  const [pods, ...owners] = await Promise.all([api.list<Pod>('pods', { namespace: '' }), ...ownerKinds.map(ofKind)]);
  return { pods, owners: owners.flat() };
}
