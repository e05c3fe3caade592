/**
 * Validates the fields that workloads with a pod template, such as Deployments, have in common: selector, template,
 * replicas and their counts.
 * Models pkg/apis/apps/validation.
 */

import { child, type FieldError, invalid, required } from '../api/field-error.ts';
import type { Mutable } from '../api/json/json.ts';
import type { ObjectMeta } from '../api/object-meta.ts';
import {
  compileLabelSelector,
  type LabelSelector,
  type LabelSelectorSpec,
  matchesLabels,
  validateLabelSelector,
} from '../api/selectors/label-selector.ts';
import { checkedCounts, checkedNonNegative } from './field-checks.ts';
import type { PodTemplateOwnerSpec, PodTemplateSpec } from './pod/types.ts';
import { validateLasting, validateLastingTemplate } from './pod/validate.ts';

/** The names of the kinds in messages about templates. */
const templateKinds = {
  deployment: 'ReplicaSet',
  replicaset: 'ReplicaSet',
  daemonset: 'DaemonSet',
  statefulset: 'StatefulSet',
} as const;

type OwnerKind = keyof typeof templateKinds;

export function validateTemplateOwner(spec: PodTemplateOwnerSpec, kind: OwnerKind): FieldError[] {
  const { selector, template } = spec;
  const errors = [
    ...checkedNonNegative('spec.replicas', spec.replicas),
    ...checkedNonNegative('spec.minReadySeconds', spec.minReadySeconds),
    ...validateSelector(selector, kind),
  ];
  const isCompilable = selector === undefined || validateLabelSelector(selector, '').length === 0;
  if (isCompilable) errors.push(...validateMatch(compileLabelSelector(selector), template));
  else if (kind === 'statefulset') {
    return [
      ...errors,
      invalid('spec.selector', selector, ''),
      ...validateLasting(template, 'spec.template', 'StatefulSet'),
    ];
  } else if (kind !== 'daemonset') return [...errors, invalid('spec.selector', selector, 'invalid label selector')];
  return errors.concat(validateLastingTemplate(template, 'spec.template', templateKinds[kind]));
}

/** Checks that the selector matches the labels of the template at `spec.template`. */
export function validateMatch(selector: LabelSelector, { metadata }: PodTemplateSpec): FieldError[] {
  if (matchesLabels(selector, metadata?.labels ?? {})) return [];
  return [invalid('spec.template.metadata.labels', metadata?.labels, '`selector` does not match template `labels`')];
}

/** The counts in the status of a controller of pods. */
interface Counts {
  readonly replicas?: number;
  readonly readyReplicas?: number;
  readonly availableReplicas?: number;
  readonly collisionCount?: number;
}

/** Validates the counts of a status. `parts` are those that count some of the replicas. */
export function validateReplicaCounts(status: Counts = {}, parts: readonly string[]): FieldError[] {
  const { replicas = 0, readyReplicas = 0, availableReplicas = 0 } = status;
  const subsets = [...parts, 'readyReplicas', 'availableReplicas'];
  const others = ['observedGeneration', 'unavailableReplicas', 'terminatingReplicas', 'collisionCount'];
  const errors = checkedCounts('status', status, ['replicas', ...subsets, ...others]);
  for (const name of subsets) {
    const count = (status as Readonly<Record<string, number | undefined>>)[name] ?? 0;
    if (count > replicas) errors.push(invalid(child('status', name), count, 'cannot be greater than status.replicas'));
  }
  if (availableReplicas <= readyReplicas) return errors;
  // Only a StatefulSet has current replicas, and only it names the whole path.
  const limit = parts.includes('currentReplicas') ? 'status.readyReplicas' : 'readyReplicas';
  return [...errors, invalid('status.availableReplicas', availableReplicas, `cannot be greater than ${limit}`)];
}

/** The count is a part of the hashes of templates, so an earlier value would bring the collision back. */
export function validateCollisionCount({ collisionCount }: Counts = {}, old: Counts = {}): FieldError[] {
  if (old.collisionCount === undefined || (collisionCount ?? -1) >= old.collisionCount) return [];
  return [invalid('status.collisionCount', collisionCount ?? 0, 'cannot be decremented')];
}

function validateSelector(selector: LabelSelectorSpec | undefined, kind: OwnerKind): FieldError[] {
  // For a DaemonSet, Kubernetes only reports that the selector does not match the template.
  if (selector === undefined) return kind === 'daemonset' ? [] : [required('spec.selector')];
  const errors = validateLabelSelector(selector, 'spec.selector');
  if (Object.keys(selector.matchLabels ?? {}).length === 0 && (selector.matchExpressions ?? []).length === 0) {
    const shownKind = kind === 'replicaset' ? 'deployment' : kind;
    errors.push(invalid('spec.selector', selector, `empty selector is invalid for ${shownKind}`));
  }
  return errors;
}

/**
 * Gives a Job or ReplicationController without labels those of its template. It is the same object, so that a Job also
 * gets the labels that `generateSelector` adds.
 */
export function inheritLabels(owner: {
  readonly metadata: ObjectMeta;
  readonly spec?: { readonly template?: PodTemplateSpec };
}): void {
  const labels = owner.spec?.template?.metadata?.labels;
  if (labels !== undefined && Object.keys(owner.metadata.labels ?? {}).length === 0) {
    (owner.metadata as Mutable<ObjectMeta>).labels = labels;
  }
}
