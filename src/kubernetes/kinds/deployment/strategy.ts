/** The rules for creating and changing Deployments. Models kubernetes pkg/registry/apps/deployment/strategy.go. */

import { type FieldError, forbiddenField, invalid, notSupported } from '../../api/field-error.ts';
import type { IntOrString } from '../../api/int-or-string.ts';
import { setDefault } from '../../api/json/json.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import type { Condition } from '../condition.ts';
import { Features } from '../features/features.ts';
import { checkedAmount, checkedImmutable, checkedNonNegative, checkedShare, isNone } from '../field-checks.ts';
import { setPodTemplateDefaults } from '../pod/defaults.ts';
import type { PodTemplateOwnerSpec } from '../pod/types.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { validateCollisionCount, validateReplicaCounts, validateTemplateOwner } from '../template-owner.ts';

interface RollingUpdateDeployment {
  readonly maxUnavailable?: IntOrString;
  readonly maxSurge?: IntOrString;
}

interface DeploymentStrategy {
  readonly type?: 'Recreate' | 'RollingUpdate';
  readonly rollingUpdate?: RollingUpdateDeployment;
}

export interface DeploymentSpec extends PodTemplateOwnerSpec {
  readonly strategy?: DeploymentStrategy;
  readonly revisionHistoryLimit?: number;
  readonly paused?: boolean;
  readonly progressDeadlineSeconds?: number;
}

export interface DeploymentStatus {
  readonly observedGeneration?: number;
  readonly replicas?: number;
  readonly updatedReplicas?: number;
  readonly readyReplicas?: number;
  readonly availableReplicas?: number;
  readonly unavailableReplicas?: number;
  readonly terminatingReplicas?: number;
  readonly conditions?: readonly Condition[];
  /** Counts hash collisions of pod templates. The number is a part of the hash. */
  readonly collisionCount?: number;
}

/** Deployment: a pod template, the number of pods, and the strategy for updates of the template. */
export interface Deployment extends KubeObject {
  readonly spec: DeploymentSpec;
  readonly status?: DeploymentStatus;
}

/** Models kubernetes pkg/apis/apps/v1/defaults.go SetDefaults_Deployment. */
function setDeploymentDefaults(deployment: Deployment, features: Features): void {
  const spec = deployment.spec as DeploymentSpec | undefined;
  if (spec === undefined) return;
  setDefault(spec, 'replicas', 1);
  setDefault(spec, 'strategy', {});
  const strategy = spec.strategy as DeploymentStrategy;
  setDefault(strategy, 'type', 'RollingUpdate');
  if (strategy.type === 'RollingUpdate') {
    setDefault(strategy, 'rollingUpdate', {});
    if (strategy.rollingUpdate !== undefined) {
      setDefault(strategy.rollingUpdate, 'maxUnavailable', '25%');
      setDefault(strategy.rollingUpdate, 'maxSurge', '25%');
    }
  }
  setDefault(spec, 'revisionHistoryLimit', 10);
  setDefault(spec, 'progressDeadlineSeconds', 600);
  setPodTemplateDefaults(spec.template, features);
}

/** Models kubernetes pkg/apis/apps/validation/validation.go ValidateDeployment and ValidateDeploymentUpdate. */
function validateDeployment({ spec }: Deployment): FieldError[] {
  const errors = validateTemplateOwner(spec, 'deployment');
  errors.push(...validateStrategy(spec.strategy ?? {}));
  errors.push(...checkedNonNegative('spec.revisionHistoryLimit', spec.revisionHistoryLimit));
  const deadline = spec.progressDeadlineSeconds;
  errors.push(...checkedNonNegative('spec.progressDeadlineSeconds', deadline));
  if (deadline !== undefined && deadline <= (spec.minReadySeconds ?? 0)) {
    errors.push(invalid('spec.progressDeadlineSeconds', deadline, 'must be greater than minReadySeconds'));
  }
  return errors;
}

function validateDeploymentUpdate(deployment: Deployment, old: Deployment): FieldError[] {
  return checkedImmutable('spec.selector', deployment.spec.selector, old.spec.selector);
}

function validateStrategy(strategy: DeploymentStrategy): FieldError[] {
  const { type = 'RollingUpdate', rollingUpdate } = strategy;
  const path = 'spec.strategy';
  const types = ['Recreate', 'RollingUpdate'];
  if (!types.includes(type)) return [notSupported(path, strategy, types)];
  const errors: FieldError[] = [];
  if (rollingUpdate === undefined) return errors;
  if (type === 'Recreate') {
    const detail = "may not be specified when strategy `type` is 'Recreate'";
    return [forbiddenField(`${path}.rollingUpdate`, detail)];
  }
  const { maxUnavailable, maxSurge } = rollingUpdate;
  errors.push(...checkedAmount(`${path}.rollingUpdate.maxUnavailable`, maxUnavailable));
  errors.push(...checkedAmount(`${path}.rollingUpdate.maxSurge`, maxSurge));
  if (isNone(maxUnavailable) && isNone(maxSurge)) {
    const detail = 'may not be 0 when `maxSurge` is 0';
    errors.push(invalid(`${path}.rollingUpdate.maxUnavailable`, maxUnavailable, detail));
  }
  return errors.concat(checkedShare(`${path}.rollingUpdate.maxUnavailable`, maxUnavailable));
}

export const deploymentStrategy: RestStrategy<Deployment> = {
  hasGeneration: true,
  countedMetadata: ['annotations'],
  keptByStatus: ['labels'],
  setDefaults: setDeploymentDefaults,
  validate: validateDeployment,
  validateUpdate: validateDeploymentUpdate,
  validateStatusUpdate: ({ status }, old) => [
    ...validateReplicaCounts(status, ['updatedReplicas']),
    ...validateCollisionCount(status, old.status),
  ],
};
