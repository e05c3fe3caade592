/**
 * A rule of the convergence check, which finds work that a component has left undone. It says what the
 * HorizontalPodAutoscaler must do for a Deployment or a StatefulSet whose fake pods use a constant amount of CPU.
 */

import { annotationsOf, isBeingDeleted, nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import type {
  HorizontalPodAutoscaler,
  ScalingBehavior,
} from '../../../kubernetes/kinds/horizontalpodautoscaler/types.ts';
import { podRequests } from '../../../kubernetes/kinds/pod/requests.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { type ClusterState, countProblem, isActive, isReady, kindOf, type Rule } from './cluster-state.ts';
import { shortSeconds } from './pod-rules.ts';

export const autoscalerRule: Rule = {
  kind: 'autoscaling/HorizontalPodAutoscaler',
  component: 'horizontal-pod-autoscaler',
  check: autoscalerProblem,
};

/** The default policies reach this size within seconds. */
const replicasMax = 4;
/** Around 1, the autoscaler has a tolerance, and it rounds. */
const clearRatio = 1.5;

function autoscalerProblem(autoscaler: HorizontalPodAutoscaler, state: ClusterState): string | null {
  const { scaleTargetRef, minReplicas = 1, maxReplicas, metrics = [], behavior } = autoscaler.spec;
  const target = state.get<Deployment>(
    kindOf({ apiVersion: '', ...scaleTargetRef }),
    `${namespaceOf(autoscaler)}/${scaleTargetRef.name}`,
  );
  const { replicas = 0, selector } = target?.spec ?? {};
  if (target?.apiVersion !== 'apps/v1' || replicas === 0 || isBeingDeleted(target)) return null;
  const rivals = state.beside<HorizontalPodAutoscaler>(autoscaler, 'autoscaling/HorizontalPodAutoscaler');
  if (rivals.some((other) => other !== autoscaler && other.spec.scaleTargetRef.name === nameOf(target))) return null;
  if (replicas < minReplicas || replicas > maxReplicas) return `leaves ${nameOf(target)} at ${replicas} replicas`;
  const pods = state.selectedBy(target, selector);
  const isMeasured = (pod: Pod): boolean =>
    isActive(pod) && isReady(pod) && state.healthOf(pod.spec.nodeName) === 'live' && !pod.spec.initContainers;
  const [metric, ...others] = metrics;
  const percent = metric?.resource?.name === 'cpu' ? metric.resource.target.averageUtilization : undefined;
  const isSteady = state.facts.hasFakeContainers && pods.length === replicas && pods.every(isMeasured);
  const ratio = isSteady && others.length === 0 ? utilizationOf(pods) / (percent ?? Number.NaN) : Number.NaN;
  if (!Number.isFinite(ratio) || maxReplicas > replicasMax || !isPrompt(behavior)) return null;
  const wanted = ratio > clearRatio ? maxReplicas : Math.max(minReplicas, Math.ceil(ratio * clearRatio * replicas));
  if (ratio > clearRatio ? replicas < wanted : replicas > wanted)
    return `keeps ${replicas} pods that use ${ratio.toFixed(1)} times their target`;
  return countProblem(autoscaler.status, { currentReplicas: replicas, desiredReplicas: replicas });
}

/** Returns the usage in percent of the requests. It is not finite unless annotations and requests tell it. */
function utilizationOf(pods: readonly Pod[]): number {
  let used = 0;
  let requested = 0;
  for (const pod of pods) {
    used += pod.spec.containers.length === 1 ? Number(annotationsOf(pod)['threemaster.dev/cpu-millis']) : Number.NaN;
    requested += Number(podRequests(pod).get('cpu')) / 1e6;
  }
  return (100 * used) / requested;
}

/** Whether both directions have only short windows, and may double or halve the size within a period. */
function isPrompt(behavior: ScalingBehavior = {}): boolean {
  return [behavior.scaleUp, behavior.scaleDown].every(
    ({ stabilizationWindowSeconds = Infinity, selectPolicy, tolerance, policies = [] } = {}) =>
      stabilizationWindowSeconds <= shortSeconds &&
      selectPolicy === 'Max' &&
      tolerance === undefined &&
      policies.some(({ type, value, periodSeconds }) => type === 'Percent' && value >= 100 && periodSeconds <= 15),
  );
}
