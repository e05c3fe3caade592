/**
 * Checks that a stress run has really tested the user's pods: each container has run, the pods are ready again, and the
 * workloads have reached them. Without this evidence the outcome is `unknown` instead of `ok`; see
 * `core/evidence/rule.ts`.
 */

import { Subscription } from 'rxjs';
import { diagnosisMs, readSecretValues } from '../../cluster/api/pod-reports.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { hasFakeContainers } from '../../cluster/options/default-parts.ts';
import { SecretValues } from '../../kubernetes/api/secret-values.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { SentMessage } from '../../runtime/host/inspector.ts';
import { trafficOf } from '../../runtime/host/traffic.ts';
import { Deadline } from '../../waiting/deadline.ts';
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
import { readinessClaim, type Unready, unreadyOwners } from './core/evidence/readiness.ts';
import { neverSuccessfulRequests } from './core/evidence/replies.ts';
import { gapsOf } from './core/evidence/rule.ts';
import { type Finding, findingOf, unknownFinding } from './core/verdict.ts';
import type { TestNames } from './options.ts';
import type { Own } from './workloads/own.ts';

export interface PodWait {
  readonly withinMs: number;
  readonly hasEnded: () => boolean;
  readonly isFaultInForce: boolean;
  /** The pods that fail on purpose, as `namespace/name`. */
  readonly exempt: ReadonlySet<string>;
}

interface PodState {
  readonly manifests: Manifests | null;
  readonly idle: readonly IdleContainer[];
  readonly unready: readonly Unready[];
}

const withoutTraffic =
  'none of them has talked to a pod, or used the cluster that it gets as its argument. Let one call your service';

export class Evidence {
  /** Those that exist when the clients start. The paths of requests can have them. */
  secrets = new SecretValues();
  readonly #cluster: Cluster;
  readonly #names: TestNames;
  /** By name and image. Their manifests may be gone at the end. */
  readonly #ended = new Map<string, NamedContainer>();
  /** Null on real threads, where the lab does not see all sockets of a test. */
  #hasTraffic: boolean | null = null;
  #formerPods: readonly Pod[] = [];

  constructor(cluster: Cluster, names: TestNames) {
    this.#cluster = cluster;
    this.#names = names;
  }

  watchContainers(): Subscription {
    return this.#cluster.inspection.containerEnds$.subscribe(({ container: name, image }) =>
      this.#ended.set(`${name} ${image}`, { name, image }),
    );
  }

  /** Must be called before the clients start. */
  async noteStart(pods: readonly Pod[]): Promise<void> {
    const { options, observer, clock } = this.#cluster.inspection;
    if (hasFakeContainers(options) || !options.kubernetes) return;
    this.#formerPods = pods;
    this.secrets = await readSecretValues(observer.api, new Deadline(clock, diagnosisMs));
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

  /** Must be called after the last fault, because it waits for containers that start. */
  async findings(workloads: readonly Own[], wait: PodWait): Promise<readonly Finding[]> {
    const { options } = this.#cluster.inspection;
    const images = Object.keys(this.#names.images ?? {});
    const { containers: fake = [], exec = [] } = this.#names.notSimulated ?? {};
    if (hasFakeContainers(options) || !options.kubernetes) {
      const reasons =
        images.length === 0 ? [] : [`its code has not run, because containers are fake. Add runtime: 'worker'`];
      return [...gapsOf('containers', 'images', reasons), ...this.#unreached(workloads, false)];
    }
    const { manifests, idle, unready } = await this.#awaitPods(wait);
    if (manifests === null) return gapsOf('containers', 'pods', ['the API does not list the pods']);
    const known = [...declaredContainers(manifests), ...this.#ended.values()];
    return [
      ...gapsOf('containers', 'pods', [...new Set(idle.map(({ text }) => text))]),
      ...(idle.length > 0 ? [] : readinessFindings(unready, wait)),
      ...gapsOf('names', 'images', unusedImages(images, known)),
      ...gapsOf('names', 'notSimulated', unusedNames([...fake, ...exec], known)),
      ...this.#unreached(workloads, known.length > 0),
    ];
  }

  #awaitPods({ withinMs, hasEnded, exempt }: PodWait): Promise<PodState> {
    const { options, clock } = this.#cluster.inspection;
    const readState = async (): Promise<PodState> => {
      const listed = await attempt(() => listManifests(this.#cluster));
      if (listed.type !== 'done') return { manifests: null, idle: [], unready: [] };
      const manifests = listed.value;
      const idle = idleContainers(manifests, options.notSimulated.containers ?? []);
      const facts = { former: this.#formerPods, exempt, wallMs: clock.wallMs() };
      return { manifests, idle, unready: unreadyOwners(manifests, facts) };
    };
    const isFinal = ({ manifests, idle, unready }: PodState): boolean =>
      idle.length > 0 ? idle.every((each) => each.isFinal) : manifests !== null && unready.length === 0;
    return poll(this.#cluster, readState, (state) => hasEnded() || isFinal(state), withinMs);
  }

  /** Judges the workloads together. Each of them has a finding of its own if it never succeeds. */
  #unreached(workloads: readonly Own[], hasPods: boolean): readonly Finding[] {
    const tested = workloads.filter((each) => each.whyUntested() === null);
    if (tested.length === 0) return [];
    const isSilent = hasPods && this.#hasTraffic === false && !workloads.some(({ hasUsedCluster }) => hasUsedCluster);
    return gapsOf(
      'work',
      'workloads',
      isSilent ? [withoutTraffic] : neverSuccessfulRequests(tested.map(({ replies }) => replies)),
    );
  }
}

function readinessFindings(unready: readonly Unready[], { withinMs, isFaultInForce }: PodWait): readonly Finding[] {
  const lost = unready
    .filter(({ wasReady }) => wasReady)
    .map(({ text }) => `after ${Math.round(withinMs / 1_000)} s, ${text}`);
  if (lost.length === 0)
    return gapsOf(
      'containers',
      'pods',
      unready.map(({ text }) => `${text}. Let setup wait until it is ready`),
    );
  return isFaultInForce
    ? [unknownFinding('pods', readinessClaim, `${lost[0]}. A fault is still in force: heal it before the run ends`)]
    : [findingOf('pods', readinessClaim, lost)];
}

export async function listManifests(cluster: Cluster): Promise<Manifests> {
  const { api } = cluster.inspection.observer;
  const ofKind = async (kind: (typeof ownerKinds)[number]): Promise<Manifests['owners']> =>
    (await api.list<PodOwner>(`${kind}s`, { namespace: '' })).map((object) => ({ kind, object }));
  const [pods, ...owners] = await Promise.all([api.list<Pod>('pods', { namespace: '' }), ...ownerKinds.map(ofKind)]);
  return { pods, owners: owners.flat() };
}
