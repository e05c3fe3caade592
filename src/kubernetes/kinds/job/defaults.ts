/**
 * Defaults of Jobs.
 * Models kubernetes pkg/apis/batch/v1/defaults.go SetDefaults_Job and pkg/registry/batch/job/strategy.go
 * generateSelector.
 */

import { type Mutable, setDefault } from '../../api/json/json.ts';
import { checkLabelValue } from '../../api/names.ts';
import { nameOf, type ObjectMeta, type StringMap, uidOf } from '../../api/object-meta.ts';
import { Features } from '../features/features.ts';
import { setPodTemplateDefaults } from '../pod/defaults.ts';
import { inheritLabels } from '../template-owner.ts';
import type { Job, JobSpec } from './types.ts';

export const uidLabel = 'batch.kubernetes.io/controller-uid';
const nameLabel = 'batch.kubernetes.io/job-name';
/** The names of both labels before Kubernetes 1.27. Older clients still use them in selectors. */
const formerUidLabel = 'controller-uid';
const formerNameLabel = 'job-name';

export function setJobDefaults(job: Job, features: Features): void {
  const { spec } = job;
  if (spec === undefined) return;
  inheritLabels(job);
  if (spec.completions === undefined && spec.parallelism === undefined) setDefault(spec, 'completions', 1);
  setDefault(spec, 'parallelism', 1);
  setDefault(spec, 'backoffLimit', spec.backoffLimitPerIndex === undefined ? 6 : 2 ** 31 - 1);
  setDefault(spec, 'completionMode', 'NonIndexed');
  setDefault(spec, 'suspend', false);
  setDefault(spec, 'podReplacementPolicy', spec.podFailurePolicy === undefined ? 'TerminatingOrFailed' : 'Failed');
  setDefault(spec, 'manualSelector', false);
  setJobTemplateDefaults(spec, features);
}

/** Sets the defaults that also apply to the Job template of a CronJob. */
export function setJobTemplateDefaults(spec: JobSpec, features: Features): void {
  for (const { onPodConditions = [] } of spec.podFailurePolicy?.rules ?? []) {
    // If a client omits the status, Go writes an empty string.
    for (const condition of onPodConditions as readonly Mutable<(typeof onPodConditions)[number]>[]) {
      if ((condition.status ?? '') === '') condition.status = 'True';
    }
  }
  setPodTemplateDefaults(spec.template, features);
}

/** Sets the selector of a Job to its own uid, so that two Jobs never share pods. */
export function generateSelector(job: Job): void {
  const spec = job.spec as Mutable<JobSpec>;
  const metadata = { ...spec.template.metadata } as Mutable<ObjectMeta>;
  const hasOwnLabels = job.metadata.labels !== undefined && job.metadata.labels !== metadata.labels;
  // Kubernetes adds labels that are not shared only after the validation, which refuses a name that is no label.
  const isReported = metadata.labels !== undefined || checkLabelValue(nameOf(job)).length === 0;
  metadata.labels = { ...generatedLabels(job), ...metadata.labels };
  if (!hasOwnLabels && isReported) (job.metadata as Mutable<ObjectMeta>).labels = { ...metadata.labels };
  spec.template = { ...spec.template, metadata };
  spec.selector = { ...spec.selector, matchLabels: { [uidLabel]: uidOf(job), ...spec.selector?.matchLabels } };
}

/** Returns the labels that the pods of a Job without `manualSelector` have. */
export function generatedLabels(job: Job): StringMap {
  const uid = uidOf(job);
  const name = nameOf(job);
  return { [uidLabel]: uid, [nameLabel]: name, [formerUidLabel]: uid, [formerNameLabel]: name };
}
