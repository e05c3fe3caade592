/**
 * The rules for creating and changing StatefulSets. Models kubernetes pkg/registry/apps/statefulset and
 * pkg/apis/apps/validation.
 */

import { at, child, type FieldError, forbiddenField, invalid } from '../../api/field-error.ts';
import type { IntOrString } from '../../api/int-or-string.ts';
import { equalSemantic, type Mutable, setDefault } from '../../api/json/json.ts';
import { checkLabel } from '../../api/names.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import type { Condition } from '../condition.ts';
import { Features } from '../features/features.ts';
import {
  checkedAmount,
  checkedChoice,
  checkedNonNegative,
  checkedShare,
  isNone,
  optionalName,
} from '../field-checks.ts';
import { setClaimSpecDefaults, validateClaimSpec } from '../persistentvolumeclaim/strategy.ts';
import type { PersistentVolumeClaim } from '../persistentvolumeclaim/types.ts';
import { setPodTemplateDefaults } from '../pod/defaults.ts';
import type { PodTemplateOwnerSpec, PodTemplateSpec } from '../pod/types.ts';
import { roundResources } from '../resource-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { validateCollisionCount, validateReplicaCounts, validateTemplateOwner } from '../template-owner.ts';

export interface StatefulSetSpec extends PodTemplateOwnerSpec {
  readonly serviceName?: string;
  readonly volumeClaimTemplates?: readonly PersistentVolumeClaim[];
  readonly podManagementPolicy?: 'OrderedReady' | 'Parallel';
  readonly updateStrategy?: {
    readonly type?: 'RollingUpdate' | 'OnDelete';
    readonly rollingUpdate?: { readonly partition?: number; readonly maxUnavailable?: IntOrString };
  };
  readonly revisionHistoryLimit?: number;
  readonly persistentVolumeClaimRetentionPolicy?: { readonly whenDeleted?: string; readonly whenScaled?: string };
  readonly ordinals?: { readonly start: number };
}

export interface StatefulSetStatus {
  readonly observedGeneration?: number;
  readonly replicas: number;
  readonly readyReplicas?: number;
  readonly currentReplicas?: number;
  readonly updatedReplicas?: number;
  readonly availableReplicas?: number;
  readonly currentRevision?: string;
  readonly updateRevision?: string;
  readonly collisionCount?: number;
  readonly conditions?: readonly Condition[];
}

/** StatefulSet: runs numbered pods in order. */
export interface StatefulSet extends KubeObject {
  readonly spec: StatefulSetSpec;
  readonly status?: StatefulSetStatus;
}

const changeable = [
  'replicas',
  'ordinals',
  'template',
  'updateStrategy',
  'revisionHistoryLimit',
  'persistentVolumeClaimRetentionPolicy',
  'minReadySeconds',
] as const;

/** Models kubernetes pkg/apis/apps/validation/validation.go ValidateStatefulSetSpec and ValidateStatefulSetUpdate. */
function validateStatefulSet({ spec }: StatefulSet): FieldError[] {
  const { podManagementPolicy, persistentVolumeClaimRetentionPolicy: retention } = spec;
  const errors: FieldError[] = [];
  if (!isOneOf(podManagementPolicy, 'OrderedReady', 'Parallel')) {
    errors.push(invalid('spec.podManagementPolicy', podManagementPolicy, "must be 'OrderedReady' or 'Parallel'"));
  }
  errors.push(...validateStrategy(spec.updateStrategy ?? {}));
  for (const name of ['whenDeleted', 'whenScaled'] as const) {
    const path = `spec.persistentVolumeClaimRetentionPolicy.${name}`;
    errors.push(...checkedChoice(path, retention?.[name], ['Retain', 'Delete']));
  }
  errors.push(...checkedNonNegative('spec.ordinals.start', spec.ordinals?.start));
  return errors.concat(validateTemplateOwner({ ...spec, template: withoutHostname(withClaims(spec)) }, 'statefulset'));
}

/** Validates the fields that are not validated in updates, because they cannot change. */
function validateFixedFields({ spec }: StatefulSet): FieldError[] {
  return optionalName('spec.serviceName', spec.serviceName, checkLabel).concat(
    (spec.volumeClaimTemplates ?? []).flatMap((claim, index) =>
      validateClaimSpec(claim.spec ?? {}, child(at('spec.volumeClaimTemplates', index), 'spec')),
    ),
  );
}

/** Returns the pod template with a volume for each claim template, which replaces a volume of the same name. */
function withClaims({ template, volumeClaimTemplates }: StatefulSetSpec): PodTemplateSpec {
  const claimed = new Set(volumeClaimTemplates?.map(({ metadata }) => metadata?.name ?? ''));
  if (claimed.size === 0) return template;
  const claims = [...claimed].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const others = (template?.spec?.volumes ?? []).filter(({ name }) => !claimed.has(name));
  return { ...template, spec: { ...template.spec, volumes: [...claims, ...others] } };
}

/** The controller replaces these fields, so they are not validated. */
function withoutHostname(template: PodTemplateSpec): PodTemplateSpec {
  const spec = { ...template.spec };
  delete spec.hostname;
  delete spec.subdomain;
  return { ...template, spec };
}

function validateStrategy(strategy: NonNullable<StatefulSetSpec['updateStrategy']>): FieldError[] {
  const { type, rollingUpdate } = strategy;
  const path = 'spec.updateStrategy';
  if (!isOneOf(type, 'RollingUpdate', 'OnDelete')) {
    return [invalid(path, strategy, "must be 'RollingUpdate' or 'OnDelete'")];
  }
  if (rollingUpdate === undefined) return [];
  if (type === 'OnDelete') {
    return [invalid(`${path}.rollingUpdate`, rollingUpdate, "only allowed for updateStrategy 'RollingUpdate'")];
  }
  const { partition, maxUnavailable } = rollingUpdate;
  const errors = checkedNonNegative(`${path}.rollingUpdate.partition`, partition);
  const fieldPath = `${path}.rollingUpdate.maxUnavailable`;
  errors.push(...checkedAmount(fieldPath, maxUnavailable));
  if (maxUnavailable !== undefined && isNone(maxUnavailable))
    errors.push(invalid(fieldPath, maxUnavailable, 'cannot be 0'));
  return errors.concat(checkedShare(fieldPath, maxUnavailable));
}

function validateStatefulSetUpdate(next: StatefulSet, old: StatefulSet): FieldError[] {
  if (equalSemantic(fixedPart(next.spec), fixedPart(old.spec))) return [];
  const detail =
    "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', " +
    "'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden";
  return [forbiddenField('spec', detail)];
}

function fixedPart(spec: StatefulSetSpec): unknown {
  return Object.fromEntries(Object.entries(spec).filter(([name]) => !changeable.some((each) => each === name)));
}

function isOneOf(value: string | undefined, ...supported: readonly string[]): boolean {
  return value === undefined || value === '' || supported.includes(value);
}

export const statefulSetStrategy: RestStrategy<StatefulSet> = {
  hasGeneration: true,
  // Pods get their host names from it.
  checkName: checkLabel,
  setDefaults({ spec }, features) {
    if (spec === undefined) return;
    setSpecDefaults(spec, features);
    const { type, rollingUpdate } = spec.updateStrategy ?? {};
    if (type === 'RollingUpdate' && rollingUpdate !== undefined && features.isEnabled('MaxUnavailableStatefulSet')) {
      setDefault(rollingUpdate, 'maxUnavailable', 1);
    }
  },
  prepareForCreate(statefulSet) {
    (statefulSet as { status: StatefulSet['status'] }).status = { replicas: 0, availableReplicas: 0 };
  },
  validate: validateStatefulSet,
  validateCreate: validateFixedFields,
  validateUpdate: validateStatefulSetUpdate,
  validateStatusUpdate: ({ status }, old) => [
    ...validateReplicaCounts(status, ['currentReplicas', 'updatedReplicas']),
    ...validateCollisionCount(status, old.status),
  ],
};

function setSpecDefaults(spec: StatefulSetSpec, features: Features): void {
  setDefault(spec, 'podManagementPolicy', 'OrderedReady');
  setDefault(spec, 'updateStrategy', {});
  const strategy = spec.updateStrategy as NonNullable<StatefulSetSpec['updateStrategy']>;
  if (strategy.type === undefined) setDefault(strategy, 'rollingUpdate', {});
  setDefault(strategy, 'type', 'RollingUpdate');
  if (strategy.type === 'RollingUpdate' && strategy.rollingUpdate !== undefined) {
    setDefault(strategy.rollingUpdate, 'partition', 0);
  }
  setDefault(spec, 'persistentVolumeClaimRetentionPolicy', {});
  const retention = spec.persistentVolumeClaimRetentionPolicy as { whenDeleted?: string; whenScaled?: string };
  setDefault(retention, 'whenDeleted', 'Retain');
  setDefault(retention, 'whenScaled', 'Retain');
  setDefault(spec, 'replicas', 1);
  setDefault(spec, 'revisionHistoryLimit', 10);
  for (const claim of spec.volumeClaimTemplates ?? []) setClaimTemplateDefaults(claim);
  setPodTemplateDefaults(spec.template, features);
}

/**
 * Sets the defaults of a claim template, which is a whole object. Models pkg/apis/apps/v1/conversion.go and
 * pkg/apis/core/v1/defaults.go.
 */
function setClaimTemplateDefaults(claim: Mutable<PersistentVolumeClaim>): void {
  roundResources(claim.status?.capacity, claim.status?.allocatedResources);
  claim.apiVersion = 'v1';
  claim.kind = 'PersistentVolumeClaim';
  if (claim.spec !== undefined) setClaimSpecDefaults(claim.spec);
  claim.status ??= {};
  setDefault(claim.status, 'phase', 'Pending');
}
