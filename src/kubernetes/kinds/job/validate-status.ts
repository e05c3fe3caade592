/**
 * Validates a write to the status of a Job. Other controllers can manage Jobs, so clients can rely on the status only
 * because of these rules. Models kubernetes pkg/apis/batch/validation ValidateJobStatusUpdate.
 */

import { at, child, duplicate, type FieldError, invalid, invalidWhole, required } from '../../api/field-error.ts';
import { findCondition } from '../condition.ts';
import { checkedCounts, checkedImmutable } from '../field-checks.ts';
import { firstCommon, indexesProblem, parseIndexes } from './indexes.ts';
import type { Job, JobSpec, JobStatus } from './types.ts';

const conditionsPath = 'status.conditions';

/** Pairs of conditions that exclude each other. */
const contradictions = [
  ['Complete', 'Failed'],
  ['Complete', 'FailureTarget'],
  ['SuccessCriteriaMet', 'Failed'],
  ['SuccessCriteriaMet', 'FailureTarget'],
] as const;
/** Each terminal condition, and the condition that announces it. */
const announcements = [
  ['Failed', 'FailureTarget'],
  ['Complete', 'SuccessCriteriaMet'],
] as const;

export function validateJobStatusUpdate({ spec, status = {} }: Job, { status: former = {} }: Job): FieldError[] {
  return [
    ...checkedCounts('status', status, ['active', 'succeeded', 'failed', 'ready', 'terminating']),
    ...validateUncounted(status),
    ...validateConditions(spec, status),
    ...validateEnd(spec, status),
    ...validateIndexes(spec, status),
    ...validateProgress(spec, status, former),
  ];
}

function validateUncounted({ uncountedTerminatedPods: uncounted = {} }: JobStatus): FieldError[] {
  const seen = new Set<string>();
  return (['succeeded', 'failed'] as const).flatMap((list) =>
    (uncounted[list] ?? []).flatMap((uid, index) => {
      const path = at(`status.uncountedTerminatedPods.${list}`, index);
      const isRepeated = seen.has(uid);
      seen.add(uid);
      if (uid === '') return [invalid(path, uid, 'must not be empty')];
      return isRepeated ? [duplicate(path, uid)] : [];
    }),
  );
}

function validateConditions({ successPolicy }: JobSpec, { conditions }: JobStatus): FieldError[] {
  const has = (type: string): boolean => holds(conditions, type);
  const problems = [
    ...contradictions
      .filter(([first, second]) => has(first) && has(second))
      .map(([first, second]) => `cannot set ${first}=True and ${second}=true conditions`),
    ...announcements
      .filter(([end, before]) => has(end) && !has(before))
      .map(([end, before]) => `cannot set ${end}=True condition without the ${before}=true condition`),
  ];
  if (successPolicy !== undefined && has('Complete') && !has('SuccessCriteriaMet')) {
    problems.push('cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True');
  }
  return problems.map((problem) => invalidWhole(conditionsPath, problem));
}

/** Validates the times, and that a finished Job has no pods. */
function validateEnd(spec: JobSpec, status: JobStatus): FieldError[] {
  const { conditions, startTime, completionTime, active = 0, ready, terminating = 0 } = status;
  const isComplete = holds(conditions, 'Complete');
  const path = 'status.completionTime';
  const errors =
    ready !== undefined && ready > active
      ? [invalid('status.ready', ready, 'cannot set more ready pods than active')]
      : [];
  if (completionTime === undefined) {
    if (isComplete) errors.push(required(path, 'completionTime is required for Complete jobs'));
  } else {
    if (!isComplete)
      errors.push(invalid(path, completionTime, 'cannot set completionTime when there is no Complete=True condition'));
    if (completionTime < (startTime ?? ''))
      errors.push(invalid(path, completionTime, 'must be equal to or after `startTime`'));
  }
  if (!isComplete && !holds(conditions, 'Failed')) return errors;
  for (const [name, count] of Object.entries({ active, terminating })) {
    if (count > 0) errors.push(invalid(child('status', name), count, `${name}>0 is invalid for finished job`));
  }
  if (startTime === undefined && !(spec.suspend === true && spec.completions === 0)) {
    errors.push(required('status.startTime', 'startTime is required for finished job'));
  }
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  if (succeeded.length + failed.length === 0) return errors;
  return [
    ...errors,
    invalid('status.uncountedTerminatedPods', status.uncountedTerminatedPods, 'must be empty for finished job'),
  ];
}

function validateIndexes(spec: JobSpec, { completedIndexes = '', failedIndexes }: JobStatus): FieldError[] {
  const { completions, completionMode, backoffLimitPerIndex } = spec;
  const errors: FieldError[] = [];
  const add = (name: string, text: string, detail: string): number =>
    errors.push(invalid(child('status', name), text, detail));
  if (completedIndexes !== '' && completionMode !== 'Indexed') {
    add('completedIndexes', completedIndexes, 'cannot set non-empty completedIndexes when non-indexed completion mode');
  }
  if (failedIndexes !== undefined && backoffLimitPerIndex === undefined) {
    add('failedIndexes', failedIndexes, 'cannot set non-null failedIndexes when backoffLimitPerIndex is null');
  }
  if (completions === undefined) return errors;
  const texts = { completedIndexes, ...(backoffLimitPerIndex === undefined ? {} : { failedIndexes }) };
  for (const [name, text = ''] of Object.entries(texts)) {
    const problem = indexesProblem(text, completions);
    if (problem !== null) add(name, text, `error parsing ${name}: ${problem}`);
  }
  const common = firstCommon(
    parseIndexes(completedIndexes, completions),
    parseIndexes(failedIndexes ?? '', completions),
  );
  if (common !== undefined)
    add('failedIndexes', failedIndexes ?? '', `failedIndexes and completedIndexes overlap at index: ${common}`);
  return errors;
}

/** Checks that a Job's progress is not undone, for example by removing the condition `Complete`. */
function validateProgress(spec: JobSpec, status: JobStatus, former: JobStatus): FieldError[] {
  const [has, had] = [status, former].map(
    ({ conditions }) =>
      (type: string) =>
        holds(conditions, type),
  ) as [Has, Has];
  const errors = ['Failed', 'Complete', 'FailureTarget', 'SuccessCriteriaMet']
    .filter((type) => had(type) && !has(type))
    .map((type) =>
      invalidWhole(
        conditionsPath,
        `cannot disable the ${type === 'SuccessCriteriaMet' ? '' : 'terminal '}${type}=True condition`,
      ),
    );
  const isElastic = spec.completionMode === 'Indexed' && spec.completions === spec.parallelism;
  for (const name of isElastic ? (['failed'] as const) : (['failed', 'succeeded'] as const)) {
    const count = status[name] ?? 0;
    if (count < (former[name] ?? 0))
      errors.push(invalid(child('status', name), count, `cannot decrease the ${name} counter`));
  }
  if (status.completionTime !== undefined && former.completionTime !== undefined) {
    errors.push(...checkedImmutable('status.completionTime', status.completionTime, former.completionTime));
  }
  const isResuming = had('Suspended') && findCondition(status.conditions, 'Suspended')?.status === 'False';
  if (former.startTime !== undefined && status.startTime !== former.startTime && spec.suspend !== true && !isResuming) {
    errors.push(invalid('status.startTime', status.startTime, 'field is immutable for unsuspended job once set'));
  }
  return errors;
}

type Has = (type: string) => boolean;

/** The conditions of a Job can repeat a type. One that is true is enough. */
function holds(conditions: JobStatus['conditions'], type: string): boolean {
  return conditions?.some((condition) => condition.type === type && condition.status === 'True') === true;
}
