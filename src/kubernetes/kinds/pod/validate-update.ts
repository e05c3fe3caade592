/**
 * Validates an update of a pod. Only these changes are allowed: other images, a shorter deadline, additional
 * tolerations, a grace period of 1 second instead of a negative one, and fewer scheduling gates. While a pod has
 * gates, the choice of its nodes can be narrowed.
 * Models kubernetes pkg/apis/core/validation ValidatePodUpdate.
 */

import { at, child, type FieldError, forbiddenField, invalid } from '../../api/field-error.ts';
import { equalSemantic } from '../../api/json/json.ts';
import { annotationsOf } from '../../api/object-meta.ts';
import { checkedBetween } from '../field-checks.ts';
import type { NodeSelectorTerm, Toleration } from './scheduling-types.ts';
import type { Container, Pod, PodSpec } from './types.ts';
import { mirrorAnnotation, validatePodAnnotationsUpdate } from './validate-annotations.ts';

const forbiddenChange =
  'pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,' +
  '`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),' +
  '`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)';

export function validatePodUpdate(pod: Pod, old: Pod): FieldError[] {
  const errors = validatePodAnnotationsUpdate(pod, old);
  for (const list of ['containers', 'initContainers'] as const) {
    if ((pod.spec[list] ?? []).length === (old.spec[list] ?? []).length) continue;
    return [...errors, forbiddenField(child('spec', list), 'pod updates may not add or remove containers')];
  }
  const deadline = checkedBetween('spec.activeDeadlineSeconds', pod.spec.activeDeadlineSeconds, 0, 2 ** 31 - 1);
  if (deadline.length > 0) return errors.concat(deadline);
  const prolonged = validateDeadline(pod.spec.activeDeadlineSeconds, old.spec.activeDeadlineSeconds);
  errors.push(...prolonged);
  if (prolonged.length > 0 && pod.spec.activeDeadlineSeconds !== undefined) return errors;
  errors.push(...validateTolerations(pod.spec.tolerations ?? [], old.spec.tolerations ?? []));
  const gates = new Set((old.spec.schedulingGates ?? []).map(({ name }) => name));
  for (const [name, index] of new Map(pod.spec.schedulingGates?.map((gate, position) => [gate.name, position]))) {
    const detail = `only deletion is allowed, but found new scheduling gate '${name}'`;
    if (!gates.has(name)) errors.push(forbiddenField(`spec.schedulingGates[${index}].name`, detail));
  }
  if (gates.size > 0) errors.push(...validateNarrowing(pod.spec, old.spec));
  if (!equalSemantic(fixedPart(pod.spec, old.spec), fixedPart(old.spec, old.spec))) {
    errors.push(forbiddenField('spec', forbiddenChange));
  }
  return errors;
}

/** Ephemeral containers can be added, but not changed or removed. */
export function validateEphemeralContainersUpdate({ spec }: Pod, old: Pod): FieldError[] {
  if (annotationsOf(old)[mirrorAnnotation] !== undefined) {
    return [forbiddenField('[]', 'static pods do not support ephemeral containers')];
  }
  const byName = new Map(spec.ephemeralContainers?.map((container) => [container.name, container]));
  return (old.spec.ephemeralContainers ?? []).flatMap((container) => {
    if (equalSemantic(byName.get(container.name), container)) return [];
    const change = byName.has(container.name) ? 'changed' : 'removed';
    return forbiddenField(
      'spec.ephemeralContainers',
      `existing ephemeral containers "${container.name}" may not be ${change}`,
    );
  });
}

/** Queues such as Kueue add to the node selector and the node affinity before they remove their gate. */
function validateNarrowing(spec: PodSpec, old: PodSpec): FieldError[] {
  const errors: FieldError[] = [];
  if (Object.entries(old.nodeSelector ?? {}).some(([key, value]) => spec.nodeSelector?.[key] !== value)) {
    const detail = 'only additions to spec.nodeSelector are allowed (no mutations or deletions)';
    errors.push(invalid('spec.nodeSelector', spec.nodeSelector, detail));
  }
  const path = 'spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms';
  const [terms = [], former = []] = [spec, old].map(
    ({ affinity }) => affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms,
  );
  if (former.length > 0 && terms.length !== former.length) {
    return [...errors, invalid(path, terms, 'no additions/deletions to non-empty NodeSelectorTerms list are allowed')];
  }
  for (const [index, term] of former.entries()) {
    if (hasOnlyAdditions(terms[index] ?? {}, term)) continue;
    errors.push(invalid(at(path, index), terms[index], 'only additions are allowed (no mutations or deletions)'));
  }
  return errors;
}

/** An empty term selects no node, so an addition to it would widen the choice. */
function hasOnlyAdditions(term: NodeSelectorTerm, old: NodeSelectorTerm): boolean {
  if (Object.keys(old).length === 0) return Object.keys(term).length === 0;
  return (['matchExpressions', 'matchFields'] as const).every((list) =>
    equalSemantic(term[list]?.slice(0, old[list]?.length ?? 0), old[list]),
  );
}

function validateDeadline(deadline: number | undefined, former: number | undefined): FieldError[] {
  const path = 'spec.activeDeadlineSeconds';
  if (former === undefined || deadline === former) return [];
  if (deadline === undefined) return [invalid(path, null, 'must not update from a positive integer to nil value')];
  return deadline < former ? [] : [invalid(path, deadline, 'must be less than or equal to previous value')];
}

function validateTolerations(tolerations: readonly Toleration[], former: readonly Toleration[]): FieldError[] {
  const present = new Set(tolerations.map(textOfToleration));
  const kept = former.every((old) => present.has(textOfToleration(old)));
  return kept
    ? []
    : [forbiddenField('spec.tolerations', 'existing toleration can not be modified except its tolerationSeconds')];
}

/** Returns a string that is equal for two tolerations if they only differ in tolerationSeconds. */
function textOfToleration({ key, operator, value, effect }: Toleration): string {
  return JSON.stringify([key ?? '', operator ?? '', value ?? '', effect ?? '']);
}

/** Returns the spec without the fields that can change. */
function fixedPart(spec: PodSpec, old: PodSpec): unknown {
  const isRescued = (old.terminationGracePeriodSeconds ?? 0) < 0 && spec.terminationGracePeriodSeconds === 1;
  const { podAffinity, podAntiAffinity } = spec.affinity ?? {};
  const isGated = old.schedulingGates !== undefined && old.schedulingGates.length > 0;
  return {
    ...spec,
    ...(isGated ? { nodeSelector: undefined, affinity: { podAffinity, podAntiAffinity } } : {}),
    activeDeadlineSeconds: undefined,
    tolerations: undefined,
    schedulingGates: undefined,
    containers: withoutImages(spec.containers),
    initContainers: withoutImages(spec.initContainers),
    terminationGracePeriodSeconds: isRescued ? old.terminationGracePeriodSeconds : spec.terminationGracePeriodSeconds,
  };
}

function withoutImages(containers: readonly Container[] | undefined): unknown {
  return containers?.map((container) => ({ ...container, image: '' }));
}
