/**
 * Finds the Deployments, StatefulSets and DaemonSets whose pods are not ready at the end of a stress run, although the
 * faults have ended.
 */
import { isBeingDeleted, labelsOf, nameOf, namespaceOf } from '../../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector, matchesLabels } from '../../../../kubernetes/api/selectors/label-selector.ts';
import { isConditionTrue } from '../../../../kubernetes/kinds/condition.ts';
import { statusesOf } from '../../../../kubernetes/kinds/pod/references.ts';
import type { ContainerStatus, Pod } from '../../../../kubernetes/kinds/pod/types.ts';
import { startupMs } from '../container-ends.ts';
import { builtInPod, type Manifests, titleOf } from './containers.ts';

export const readinessClaim = 'they are ready after the faults';

export interface Unready {
  readonly text: string;
  /** False if none of its pods was ready when the clients started, either. */
  readonly wasReady: boolean;
}

export interface ReadinessFacts {
  /** The pods when the clients started. */
  readonly former: readonly Pod[];
  /** The pods that fail on purpose, as `namespace/name`. */
  readonly exempt: ReadonlySet<string>;
  readonly wallMs: number;
}

const longRunning: ReadonlySet<string> = new Set(['deployment', 'statefulset', 'daemonset']);

/** Standbys can be unready on purpose, so each needs only as many ready pods as it had at first, and at least one. */
export function unreadyOwners(
  { pods, owners }: Manifests,
  { former, exempt, wallMs }: ReadinessFacts,
): readonly Unready[] {
  return owners.flatMap(({ kind, object }) => {
    if (!longRunning.has(kind) || builtInPod.test(nameOf(object)) || isBeingDeleted(object)) return [];
    const selector = compileLabelSelector(object.spec?.selector);
    const isOwn = (pod: Pod): boolean =>
      namespaceOf(pod) === namespaceOf(object) && matchesLabels(selector, labelsOf(pod)) && !isBeingDeleted(pod);
    const own = pods.filter(isOwn);
    if ([...former, ...pods].some((pod) => isOwn(pod) && exempt.has(`${namespaceOf(pod)}/${nameOf(pod)}`))) return [];
    const before = former.filter((pod) => isOwn(pod) && isReady(pod)).length;
    const wanted = Math.min(object.spec?.replicas ?? own.length, Math.max(1, before));
    const down = own.filter((pod) => !isReady(pod) || statusesOf(pod).some((status) => isLooping(status, wallMs)));
    const ready = own.length - down.length;
    if (ready >= wanted) return [];
    const example = down[0] === undefined ? '' : `: pod/${nameOf(down[0])} ${troubleOf(down[0], wallMs)}`;
    return { text: `${titleOf(kind, object)} has ${ready} of ${wanted} pods ready${example}`, wasReady: before > 0 };
  });
}

function isReady({ status }: Pod): boolean {
  return isConditionTrue(status?.conditions, 'Ready');
}

/** A container without a probe is ready for a moment at each turn of a restart loop. Its clock may be skewed. */
function isLooping({ restartCount, state }: ContainerStatus, wallMs: number): boolean {
  // An init container can have needed several attempts.
  if (state?.terminated !== undefined) return false;
  return restartCount > 0 && !(Math.abs(wallMs - Date.parse(state?.running?.startedAt ?? '')) >= startupMs);
}

function troubleOf(pod: Pod, wallMs: number): string {
  const statuses = statusesOf(pod);
  const { name, state, lastState } =
    statuses.find(({ ready }) => !ready) ?? statuses.find((status) => isLooping(status, wallMs)) ?? {};
  const exitCode = (state?.terminated ?? lastState?.terminated)?.exitCode;
  const isInitialized = isConditionTrue(pod.status?.conditions, 'Initialized');
  if (state?.running !== undefined && isInitialized && !isReady(pod))
    return `fails the readiness probe of container ${name}`;
  return exitCode === undefined
    ? 'does not start'
    : `keeps restarting container ${name}, which exits with code ${exitCode}`;
}
