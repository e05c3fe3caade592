/**
 * Checks that a stress run has really tested the user's code: it judges something, its names refer to something, and
 * its workloads have reached the service and the targets of the faults. Without this evidence the outcome is `unknown`
 * instead of `ok`; see `core/evidence/rule.ts`.
 */

import { Subscription } from 'rxjs';
import type { Cluster } from '../../cluster/cluster.ts';
import type { InjectedFault } from '../../cluster/faults/core/report.ts';
import { hasFakeContainers } from '../../cluster/options/default-parts.ts';
import { controllerOf, uidOf } from '../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { SentMessage } from '../../runtime/host/inspector.ts';
import { trafficOf } from '../../runtime/host/traffic.ts';
import { isProgram } from '../replay/core/participants.ts';
import {
  declaredContainers,
  type Manifests,
  type NamedContainer,
  ownerKinds,
  type PodOwner,
  unusedImages,
  unusedNames,
} from './core/evidence/containers.ts';
import { unusedTargets } from './core/evidence/plan.ts';
import { choicesToReach } from './core/evidence/progress.ts';
import { neverSuccessfulRequests } from './core/evidence/replies.ts';
import { acceptable, evidenceClaims, gapsOf } from './core/evidence/rule.ts';
import type { CheckResult, Finding } from './core/verdict.ts';
import type { StressOptions, TestNames } from './options.ts';
import type { Own } from './workloads/own.ts';

const withoutTraffic =
  'none of them has talked to a pod, or used the cluster that it gets as its argument. Let one call your service';

const judgesNothing = {
  name: 'only crashes are judged',
  reason: 'it has no workload, check or invariant, so only crashes are judged. Add one',
};

export class Evidence {
  /** The pods when the clients started. */
  formerPods: readonly Pod[] = [];
  readonly #cluster: Cluster;
  readonly #test: StressOptions & TestNames;
  /** By name and image. Their manifests may be gone at the end. */
  readonly #ended = new Map<string, NamedContainer>();
  /** The pods, actors and clients that have talked to others. Null on real threads, where the lab does not see that. */
  #talkers: Set<string> | null = null;
  #hasTraffic = false;

  constructor(cluster: Cluster, test: StressOptions & TestNames) {
    this.#cluster = cluster;
    this.#test = test;
  }

  /** The number of new connections after which a Service has chosen each of its replicas, most likely. */
  get requestsMin(): number {
    const replicas = Map.groupBy(this.formerPods, (pod) => controllerOf(pod)?.uid ?? uidOf(pod));
    return choicesToReach(Math.max(1, ...Array.from(replicas.values(), ({ length }) => length)));
  }

  watchContainers(): Subscription {
    return this.#cluster.inspection.containerEnds$.subscribe(({ container: name, image }) =>
      this.#ended.set(`${name} ${image}`, { name, image }),
    );
  }

  /** Must be called when the clients start, and unsubscribed when they stop. */
  watchTraffic(): Subscription {
    const listeners = this.#cluster.inspection.universe?.messages.listeners;
    const isNeeded = this.#test.faults || this.#cluster.inspection.sockets() !== undefined;
    if (listeners === undefined || !isNeeded) return Subscription.EMPTY;
    const talkers = new Set<string>();
    const listener = ({ from, to, envelope }: SentMessage): void => {
      const traffic = trafficOf(envelope);
      this.#hasTraffic ||= traffic !== undefined && (isProgram(from) || isProgram(to));
      // A pod that works on its own shows that by its files.
      if (from !== to || traffic?.head === 'write') talkers.add(from).add(to);
      // Only a plan of the user needs to know more.
      if (this.#hasTraffic && !this.#test.faults) listeners.delete(listener);
    };
    this.#talkers = talkers;
    listeners.add(listener);
    return new Subscription(() => listeners.delete(listener));
  }

  unusedNames(manifests: Manifests): readonly Finding[] {
    const { containers: fake = [], exec = [] } = this.#test.notSimulated ?? {};
    const known = [...declaredContainers(manifests), ...this.#ended.values()];
    return [
      ...gapsOf('names', 'images', unusedImages(Object.keys(this.#test.images ?? {}), known)),
      ...gapsOf('names', 'notSimulated', unusedNames([...fake, ...exec], known)),
    ];
  }

  /** `faults` are those of the user's plan. */
  findings(workloads: readonly Own[], faults: readonly InjectedFault[]): readonly CheckResult[] {
    const { options } = this.#cluster.inspection;
    const { images = {}, check, invariants, workloads: all, accept } = this.#test;
    const isFake = (hasFakeContainers(options) || !options.kubernetes) && Object.keys(images).length > 0;
    const judges = all.length > 0 || check !== undefined || invariants !== undefined;
    const use = { talkers: this.#talkers, pods: this.formerPods, actors: this.#cluster.inspection.spawned() };
    const unused = workloads.length > 0 && workloads.length === all.length ? unusedTargets(faults, use) : [];
    return [
      ...gapsOf(
        'containers',
        'images',
        isFake ? [`its code has not run, because containers are fake. Add runtime: 'worker'`] : [],
      ),
      ...this.#unreached(workloads),
      ...acceptable({ about: 'test', claim: evidenceClaims.check }, judges ? [] : [judgesNothing], accept),
      ...acceptable({ about: 'faults', claim: evidenceClaims.targets }, unused, accept),
    ];
  }

  /** Judges the workloads together. Each of them has a finding of its own if it never succeeds. */
  #unreached(workloads: readonly Own[]): readonly CheckResult[] {
    const tested = workloads.filter((each) => each.whyUntested() === null);
    if (tested.length === 0) return [];
    const hasPods = this.formerPods.length + this.#ended.size > 0;
    const hasNoTraffic = !this.#hasTraffic && this.#cluster.inspection.sockets() !== undefined;
    const isSilent = hasPods && hasNoTraffic && !workloads.some(({ hasUsedCluster }) => hasUsedCluster);
    if (isSilent) return gapsOf('work', 'workloads', [withoutTraffic]);
    const refused = neverSuccessfulRequests(tested.map(({ replies }) => replies));
    return acceptable({ about: 'workloads', claim: evidenceClaims.work }, refused, this.#test.accept);
  }
}

export async function listManifests(cluster: Cluster): Promise<Manifests> {
  const { api } = cluster.inspection.observer;
  const ofKind = async (kind: (typeof ownerKinds)[number]): Promise<Manifests['owners']> =>
    (await api.list<PodOwner>(`${kind}s`, { namespace: '' })).map((object) => ({ kind, object }));
  const [pods, ...owners] = await Promise.all([api.list<Pod>('pods', { namespace: '' }), ...ownerKinds.map(ofKind)]);
  return { pods, owners: owners.flat() };
}
