/**
 * Collects from the controller's caches what the reconcile of one Deployment needs: its current and old ReplicaSets,
 * and whether old pods still run. A `Claim` sorts ReplicaSets into those that it owns, adopts and releases.
 */

import { isControlledBy, namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import type { ReplicaSet } from '../../../kubernetes/kinds/replicaset/strategy.ts';
import type { Caches } from '../controller.ts';
import { type Claim, claim, controllerIndex } from '../ownership.ts';
import { isFinished } from '../pod-state.ts';
import type { DeploymentKinds } from './keys.ts';
import { byCreation, type ReplicaSets } from './sizes.ts';
import { isSameTemplate } from './template.ts';

export interface DeploymentObserved {
  readonly deployment: Deployment;
  readonly claim: Claim<ReplicaSet>;
  /** Some pod of an old ReplicaSet has not finished. Computed only for the strategy Recreate. */
  readonly oldPodsRun: boolean;
  /** Tells whether another ReplicaSet has this name. */
  readonly isNameTaken: (name: string) => boolean;
}

export function observeDeployment(key: string, caches: Caches<DeploymentKinds>): DeploymentObserved | null {
  const deployment = caches.deployments.get(key);
  if (deployment === undefined) return null;
  const claimed = claim(deployment, compileLabelSelector(deployment.spec.selector), caches.replicaSets);
  const isRecreate = deployment.spec.strategy?.type === 'Recreate';
  return {
    deployment,
    claim: claimed,
    oldPodsRun: isRecreate && hasRunningPods(replicaSetsOf({ deployment, claim: claimed }).old, caches),
    isNameTaken: (name) => caches.replicaSets.get(`${namespaceOf(deployment)}/${name}`) !== undefined,
  };
}

/**
 * If several ReplicaSets have the current template, the oldest is the current one. So every reconcile chooses the same.
 */
export function replicaSetsOf({ deployment, claim }: Pick<DeploymentObserved, 'deployment' | 'claim'>): ReplicaSets {
  const sorted = [...claim.owned, ...claim.adopted].sort(byCreation);
  const current = sorted.find((set) => isSameTemplate(set.spec.template, deployment.spec.template)) ?? null;
  return { current, old: sorted.filter((set) => set !== current) };
}

function hasRunningPods(sets: readonly ReplicaSet[], caches: Caches<DeploymentKinds>): boolean {
  return sets.some((set) =>
    caches.pods.by(controllerIndex, uidOf(set)).some((pod) => !isFinished(pod) && isControlledBy(pod, set)),
  );
}
