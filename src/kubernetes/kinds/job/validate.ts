/**
 * Validates Jobs. Models kubernetes pkg/apis/batch/validation/validation.go ValidateJobSpec and ValidateJobSpecUpdate.
 */

import { at, child, type FieldError, invalid, notSupported, required, tooLong } from '../../api/field-error.ts';
import { equalSemantic } from '../../api/json/json.ts';
import { checkLabel, checkSubdomain } from '../../api/names.ts';
import { nameOf, type ObjectMeta } from '../../api/object-meta.ts';
import { compileLabelSelector, matchesLabels, validateLabelSelector } from '../../api/selectors/label-selector.ts';
import { isConditionTrue } from '../condition.ts';
import { Features } from '../features/features.ts';
import { checkedChoice, checkedImmutable, checkedNonNegative } from '../field-checks.ts';
import type { Container, PodTemplateSpec } from '../pod/types.ts';
import { validatePodTemplate } from '../pod/validate.ts';
import { validateMatch } from '../template-owner.ts';
import { generatedLabels } from './defaults.ts';
import type { Job, JobSpec } from './types.ts';
import { validateFailurePolicy, validateSuccessPolicy } from './validate-policies.ts';

const parallelismMaxIfIndexed = 100_000;
const failedIndexesMax = 100_000;
const managedByBytesMax = 63;

/** Above this number of completions, a backoff limit for each index needs stricter limits. */
const manyCompletions = 100_000;
const limitIfManyCompletions = 10_000;

export function validateJob({ spec }: Job): FieldError[] {
  const errors =
    spec.selector === undefined ? [required('spec.selector')] : validateLabelSelector(spec.selector, 'spec.selector');
  if (errors.length === 0 || spec.selector === undefined) {
    errors.push(...validateMatch(compileLabelSelector(spec.selector), spec.template));
  }
  return validateJobSpec(spec, 'spec').concat(errors);
}

export function validateJobCreate(job: Job): FieldError[] {
  const { completionMode, completions = 0, manualSelector } = job.spec;
  const errors = manualSelector === true ? [] : validateGeneratedSelector(job, Object.keys(generatedLabels(job)));
  const lastHostName = `${nameOf(job)}-${completions - 1}`;
  if (completionMode !== 'Indexed' || completions <= 0 || checkLabel(lastHostName).length === 0) return errors;
  return [
    ...errors,
    invalid('metadata.name', nameOf(job), `will not able to create pod with invalid DNS label: ${lastHostName}`),
  ];
}

/** Refuses labels and selectors of the user that contradict the generated ones. */
function validateGeneratedSelector(job: Job, keys: readonly string[]): FieldError[] {
  const { selector = {}, template } = job.spec;
  const expected = generatedLabels(job);
  const labels = template.metadata?.labels ?? {};
  const errors = keys
    .filter((key) => labels[key] !== expected[key])
    .map((key) => {
      const path = at('spec.template.metadata.labels', key);
      const detail = `must be '${expected[key]}'`;
      return labels[key] === undefined ? required(path, detail) : invalid(path, labels, detail);
    });
  if (validateLabelSelector(selector, '').length > 0 || matchesLabels(compileLabelSelector(selector), expected))
    return errors;
  return [...errors, invalid('spec.selector', selector, '`selector` not auto-generated')];
}

/** Validates the fields that a Job and the Job template of a CronJob have in common. */
export function validateJobSpec(spec: JobSpec, path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const name of [
    'parallelism',
    'completions',
    'activeDeadlineSeconds',
    'backoffLimit',
    'ttlSecondsAfterFinished',
    'backoffLimitPerIndex',
    'maxFailedIndexes',
  ] as const) {
    errors.push(...checkedNonNegative(`${path}.${name}`, spec[name]));
  }
  if (spec.maxFailedIndexes !== undefined && spec.backoffLimitPerIndex === undefined) {
    errors.push(required(`${path}.backoffLimitPerIndex`, 'when maxFailedIndexes is specified'));
  }
  errors.push(...validateManager(spec.managedBy, `${path}.managedBy`));
  errors.push(...checkedChoice(`${path}.completionMode`, spec.completionMode, ['NonIndexed', 'Indexed']));
  if (spec.completionMode === 'Indexed') errors.push(...validateIndexed(spec, path));
  if ((spec.completionMode ?? 'NonIndexed') === 'NonIndexed') errors.push(...validatePlain(spec, path));
  errors.push(...validateFailurePolicy(spec, `${path}.podFailurePolicy`));
  errors.push(...validateSuccessPolicy(spec, `${path}.successPolicy`));
  errors.push(...validateReplacement(spec, `${path}.podReplacementPolicy`));
  return errors.concat(validateTemplate(spec, `${path}.template`));
}

function validateIndexed(spec: JobSpec, path: string): FieldError[] {
  const { completions, parallelism = 1, maxFailedIndexes, backoffLimitPerIndex } = spec;
  const errors: FieldError[] = [];
  if (completions === undefined) errors.push(required(`${path}.completions`, 'when completion mode is Indexed'));
  if (parallelism > parallelismMaxIfIndexed) {
    const detail = `must be less than or equal to ${parallelismMaxIfIndexed} when completion mode is Indexed`;
    errors.push(invalid(`${path}.parallelism`, parallelism, detail));
  }
  const fieldPath = `${path}.maxFailedIndexes`;
  if ((completions ?? 0) > manyCompletions && backoffLimitPerIndex !== undefined) {
    if (maxFailedIndexes === undefined)
      errors.push(required(fieldPath, `must be specified when completions is above ${manyCompletions}`));
    const detail = `must be less than or equal to ${limitIfManyCompletions} when completions are above ${manyCompletions} and used with backoff limit per index`;
    for (const [name, value = 0] of Object.entries({ parallelism, maxFailedIndexes })) {
      if (value > limitIfManyCompletions) errors.push(invalid(child(path, name), value, detail));
    }
  }
  if (maxFailedIndexes === undefined) return errors;
  if (completions !== undefined && maxFailedIndexes > completions) {
    errors.push(invalid(fieldPath, maxFailedIndexes, 'must be less than or equal to completions'));
  }
  if (maxFailedIndexes > failedIndexesMax) {
    errors.push(invalid(fieldPath, maxFailedIndexes, `must be less than or equal to ${failedIndexesMax}`));
  }
  return errors;
}

function validatePlain(spec: JobSpec, path: string): FieldError[] {
  return (['backoffLimitPerIndex', 'maxFailedIndexes'] as const).flatMap((name) =>
    spec[name] === undefined ? [] : [invalid(`${path}.${name}`, spec[name], 'requires indexed completion mode')],
  );
}

/** Validates the name of the controller that manages the Job. It consists of a domain and a path. */
function validateManager(managedBy: string | undefined, path: string): FieldError[] {
  if (managedBy === undefined) return [];
  if (managedBy === '') return [required(path)];
  const errors = managedBy.length > managedByBytesMax ? [tooLong(path, managedByBytesMax)] : [];
  const [domain = '', ...rest] = managedBy.split('/');
  if (domain === '' || rest.join('/') === '') {
    return [...errors, invalid(path, managedBy, 'must be a domain-prefixed path (such as "acme.io/foo")')];
  }
  return errors.concat(checkSubdomain(domain).map((problem) => invalid(path, domain, problem)));
}

function validateReplacement({ podReplacementPolicy, podFailurePolicy }: JobSpec, path: string): FieldError[] {
  if (podFailurePolicy === undefined) {
    return checkedChoice(path, podReplacementPolicy, ['Failed', 'TerminatingOrFailed']);
  }
  return checkedChoice(path, podReplacementPolicy, ['Failed']);
}

function validateTemplate(spec: JobSpec, path: string): FieldError[] {
  const errors = validatePodTemplate(spec.template, path);
  const { restartPolicy = '' } = spec.template.spec;
  const fieldPath = `${path}.spec.restartPolicy`;
  if (restartPolicy === 'Always' || (restartPolicy as string) === '') {
    errors.push(required(fieldPath, 'valid values: "OnFailure", "Never"'));
  } else if (restartPolicy !== 'OnFailure' && restartPolicy !== 'Never') {
    errors.push(notSupported(fieldPath, restartPolicy, ['OnFailure', 'Never']));
  } else if (spec.podFailurePolicy !== undefined && restartPolicy !== 'Never') {
    errors.push(invalid(fieldPath, restartPolicy, 'only "Never" is supported when podFailurePolicy is specified'));
  }
  return errors;
}

export function validateJobUpdate(next: Job, old: Job, features: Features): FieldError[] {
  const errors = validateCompletionsUpdate(next.spec, old.spec);
  errors.push(...checkedImmutable('spec.selector', next.spec.selector, old.spec.selector));
  if (next.spec.manualSelector !== true && next.spec.selector !== undefined) {
    // A Job of an earlier release may lack some of the labels.
    const isNeeded = (key: string): boolean =>
      old.spec.template.metadata?.labels?.[key] !== undefined ||
      (old.spec.manualSelector === true && !key.includes('/'));
    const kept = Object.keys(generatedLabels(old)).filter(isNeeded);
    errors.push(...validateGeneratedSelector(next, kept));
  }
  errors.push(...validateTemplateUpdate(next.spec.template, old, features));
  for (const name of [
    'completionMode',
    'podFailurePolicy',
    'backoffLimitPerIndex',
    'managedBy',
    'successPolicy',
  ] as const) {
    errors.push(...checkedImmutable(`spec.${name}`, next.spec[name], old.spec[name]));
  }
  return errors;
}

/**
 * Validates a change of `completions`. It is only allowed for an indexed Job, and only if `completions` and
 * `parallelism` are equal after the change.
 */
function validateCompletionsUpdate(next: JobSpec, old: JobSpec): FieldError[] {
  if (next.completions === old.completions) return [];
  const path = 'spec.completions';
  if (next.completionMode !== 'Indexed') return checkedImmutable(path, next.completions, old.completions);
  const isElastic = next.completions === undefined || next.completions === next.parallelism;
  return isElastic ? [] : [invalid(path, next.completions, 'can only be modified in tandem with spec.parallelism')];
}

/**
 * Returns whether a Job is suspended and has no running pods. The scheduling constraints and resources of its template
 * can then be changed.
 */
function isIdle({ spec, status }: Job): boolean {
  const isSuspended = status?.startTime === undefined || isConditionTrue(status.conditions, 'Suspended');
  return spec.suspend === true && isSuspended && (status?.active ?? 0) === 0;
}

function validateTemplateUpdate(next: PodTemplateSpec, old: Job, features: Features): FieldError[] {
  const { template: former, suspend } = old.spec;
  const canMove = features.isEnabled('MutableSchedulingDirectivesForSuspendedJobs')
    ? isIdle(old)
    : suspend === true && old.status?.startTime === undefined;
  const placed = canMove ? withScheduling(next, former) : next;
  if (isIdle(old) && features.isEnabled('MutablePodResourcesForSuspendedJobs')) {
    return checkedImmutable('spec.template.spec', withResources(placed, former).spec, former.spec);
  }
  return checkedImmutable('spec.template', placed, former);
}

/** Returns the next template with the scheduling constraints of the old one. */
function withScheduling(next: PodTemplateSpec, old: PodTemplateSpec): PodTemplateSpec {
  const { nodeSelector, tolerations, schedulingGates, affinity } = old.spec;
  const { podAffinity, podAntiAffinity } = next.spec.affinity ?? {};
  const isSameAffinity =
    equalSemantic(podAffinity, affinity?.podAffinity) && equalSemantic(podAntiAffinity, affinity?.podAntiAffinity);
  const placement = {
    nodeSelector,
    tolerations,
    schedulingGates,
    affinity: isSameAffinity ? affinity : next.spec.affinity,
  };
  const { labels, annotations } = old.metadata ?? {};
  return {
    metadata: { ...next.metadata, labels, annotations } as ObjectMeta,
    spec: { ...next.spec, ...placement } as PodTemplateSpec['spec'],
  };
}

/**
 * Returns the next template with the resources of the old one, for each container. If the containers differ, returns it
 * unchanged.
 */
function withResources(next: PodTemplateSpec, old: PodTemplateSpec): PodTemplateSpec {
  const spec = { ...next.spec };
  for (const list of ['containers', 'initContainers'] as const) {
    const former = old.spec[list] ?? [];
    const containers = next.spec[list] ?? [];
    if (containers.length !== former.length || containers.some(({ name }, index) => name !== former[index]?.name))
      return next;
    spec[list] = containers.map(
      (container, index) => ({ ...container, resources: former[index]?.resources }) as Container,
    );
  }
  return { ...next, spec };
}
