/**
 * The rules for creating and changing DaemonSets. Models kubernetes pkg/registry/apps/daemonset and
 * pkg/apis/apps/validation.
 */

import { type FieldError, invalid, notSupported, required } from '../../api/field-error.ts';
import type { IntOrString } from '../../api/int-or-string.ts';
import { equalSemantic, type Mutable, setDefault } from '../../api/json/json.ts';
import { annotationsOf, type KubeObject, type ObjectMeta } from '../../api/object-meta.ts';
import type { Condition } from '../condition.ts';
import {
  checkedAmount,
  checkedCounts,
  checkedImmutable,
  checkedNonNegative,
  checkedShare,
  isNone,
} from '../field-checks.ts';
import { setPodTemplateDefaults } from '../pod/defaults.ts';
import type { PodTemplateOwnerSpec } from '../pod/types.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { validateCollisionCount, validateTemplateOwner } from '../template-owner.ts';

export interface DaemonSetSpec extends Omit<PodTemplateOwnerSpec, 'replicas'> {
  readonly updateStrategy?: {
    readonly type?: 'RollingUpdate' | 'OnDelete';
    readonly rollingUpdate?: { readonly maxUnavailable?: IntOrString; readonly maxSurge?: IntOrString };
  };
  readonly revisionHistoryLimit?: number;
}

export interface DaemonSetStatus {
  readonly currentNumberScheduled: number;
  readonly numberMisscheduled: number;
  readonly desiredNumberScheduled: number;
  readonly numberReady: number;
  readonly observedGeneration?: number;
  readonly updatedNumberScheduled?: number;
  readonly numberAvailable?: number;
  readonly numberUnavailable?: number;
  readonly collisionCount?: number;
  readonly conditions?: readonly Condition[];
}

/** DaemonSet: runs one pod on each matching node. */
export interface DaemonSet extends KubeObject {
  readonly spec: DaemonSetSpec;
  readonly status?: DaemonSetStatus;
}

/**
 * Models kubernetes pkg/apis/apps/validation/validation.go ValidateDaemonSetSpec and ValidateRollingUpdateDaemonSet.
 */
function validateDaemonSet({ spec }: DaemonSet): FieldError[] {
  return [
    ...validateTemplateOwner(spec, 'daemonset'),
    ...validateStrategy(spec.updateStrategy ?? {}),
    ...checkedNonNegative('spec.revisionHistoryLimit', spec.revisionHistoryLimit),
  ];
}

function validateStrategy(strategy: NonNullable<DaemonSetSpec['updateStrategy']>): FieldError[] {
  const { type = 'RollingUpdate', rollingUpdate } = strategy;
  if (type === 'OnDelete') return [];
  if (type !== 'RollingUpdate') return [notSupported('spec.updateStrategy', strategy, ['RollingUpdate', 'OnDelete'])];
  const errors: FieldError[] = [];
  const path = 'spec.updateStrategy.rollingUpdate';
  if (rollingUpdate === undefined) return [required(path)];
  const { maxUnavailable, maxSurge } = rollingUpdate;
  errors.push(...checkedAmount(`${path}.maxUnavailable`, maxUnavailable));
  errors.push(...checkedAmount(`${path}.maxSurge`, maxSurge));
  if (!isNone(maxUnavailable) && !isNone(maxSurge)) {
    errors.push(invalid(`${path}.maxSurge`, maxSurge, 'may not be set when maxUnavailable is non-zero'));
  } else if (isNone(maxUnavailable) && isNone(maxSurge)) {
    errors.push(required(`${path}.maxUnavailable`, 'cannot be 0 when maxSurge is 0'));
  }
  errors.push(...checkedShare(`${path}.maxUnavailable`, maxUnavailable));
  errors.push(...checkedShare(`${path}.maxSurge`, maxSurge));
  return errors;
}

/** Counts the changes of the template. It stands for a field of earlier API versions. */
const templateGenerationAnnotation = 'deprecated.daemonset.template.generation';

function templateGeneration(daemonSet: DaemonSet): number {
  return Number.parseInt(annotationsOf(daemonSet)[templateGenerationAnnotation] ?? '', 10) || 0;
}

function setTemplateGeneration({ metadata }: DaemonSet, generation: number): void {
  const annotations = { ...metadata.annotations, [templateGenerationAnnotation]: String(generation) };
  (metadata as Mutable<ObjectMeta>).annotations = annotations;
}

export const daemonSetStrategy: RestStrategy<DaemonSet> = {
  hasGeneration: true,
  setDefaults(daemonSet, features) {
    const { spec } = daemonSet;
    setTemplateGeneration(daemonSet, templateGeneration(daemonSet));
    if (spec === undefined) return;
    setDefault(spec, 'updateStrategy', {});
    const strategy = spec.updateStrategy as NonNullable<DaemonSetSpec['updateStrategy']>;
    setDefault(strategy, 'type', 'RollingUpdate');
    if (strategy.type === 'RollingUpdate') {
      setDefault(strategy, 'rollingUpdate', {});
      if (strategy.rollingUpdate !== undefined) {
        setDefault(strategy.rollingUpdate, 'maxUnavailable', 1);
        setDefault(strategy.rollingUpdate, 'maxSurge', 0);
      }
    }
    // With another type, the amounts are not used, but written.
    const amounts = spec.updateStrategy?.rollingUpdate;
    if (amounts !== undefined) for (const name of ['maxUnavailable', 'maxSurge'] as const) setDefault(amounts, name, 0);
    setDefault(spec, 'revisionHistoryLimit', 10);
    setPodTemplateDefaults(spec.template, features);
  },
  prepareForUpdate(daemonSet, old) {
    const isSame = equalSemantic(daemonSet.spec.template, old.spec.template);
    setTemplateGeneration(daemonSet, templateGeneration(old) + (isSame ? 0 : 1));
  },
  prepareForStatusUpdate: (daemonSet, old) => setTemplateGeneration(daemonSet, templateGeneration(old)),
  prepareForCreate(daemonSet) {
    setTemplateGeneration(daemonSet, Math.max(1, templateGeneration(daemonSet)));
    (daemonSet as { status: DaemonSet['status'] }).status = {
      currentNumberScheduled: 0,
      numberMisscheduled: 0,
      desiredNumberScheduled: 0,
      numberReady: 0,
    };
  },
  validate: validateDaemonSet,
  validateUpdate: (next, old) => checkedImmutable('spec.selector', next.spec.selector, old.spec.selector),
  validateStatusUpdate: ({ status }, old) => [
    ...validateCollisionCount(status, old.status),
    ...checkedCounts('status', status, [
      'currentNumberScheduled',
      'numberMisscheduled',
      'desiredNumberScheduled',
      'numberReady',
      'observedGeneration',
      'updatedNumberScheduled',
      'numberAvailable',
      'numberUnavailable',
      'collisionCount',
    ]),
  ],
};
