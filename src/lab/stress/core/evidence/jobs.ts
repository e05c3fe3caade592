/** Finds the Jobs that have not done their work at the end of a stress run. */
import { controllerOf, isBeingDeleted, nameOf, namespaceOf, uidOf } from '../../../../kubernetes/api/object-meta.ts';
import { builtInPod, type Manifests, type PodOwner, titleOf } from './containers.ts';

export interface UnfinishedJob {
  /** As in `job/migrate has failed`. */
  readonly name: string;
  readonly uid: string | undefined;
  /** Why it has failed. Null if it is still running. */
  readonly failure: string | null;
  /** True if a later Job of its CronJob can still make up for it. */
  readonly isOfCronJob: boolean;
  readonly createdMs: number;
}

/** Leaves out the Jobs whose pods fail on purpose, which `exempt` has as `namespace/name`. */
export function unfinishedJobs({ pods, owners }: Manifests, exempt: ReadonlySet<string>): readonly UnfinishedJob[] {
  const failing = pods.filter((pod) => exempt.has(`${namespaceOf(pod)}/${nameOf(pod)}`));
  const exemptUids = new Set(failing.map((pod) => controllerOf(pod)?.uid));
  const jobs = owners.flatMap(({ kind, object }) => (kind === 'job' ? object : []));
  const completed = jobs.filter((job) => endOf(job)?.type === 'Complete');
  return jobs.flatMap((job) => {
    const end = endOf(job);
    const owner = controllerOf(job);
    const isOfCronJob = owner?.kind === 'CronJob';
    const isSuccessor = (other: PodOwner): boolean =>
      controllerOf(other)?.uid === owner?.uid && createdMsOf(other) > createdMsOf(job);
    const isIgnored = builtInPod.test(nameOf(job)) || isBeingDeleted(job) || job.spec?.suspend === true;
    if (isIgnored || exemptUids.has(uidOf(job)) || end?.type === 'Complete') return [];
    if (isOfCronJob && end !== undefined && completed.some(isSuccessor)) return [];
    const title = isOfCronJob ? `a Job of cronjob/${owner.name}` : titleOf('job', job);
    const name = `${title} ${end === undefined ? 'has not ended' : 'has failed'}`;
    const failure = end === undefined ? null : (end.message ?? '');
    return { name, uid: uidOf(job), failure, isOfCronJob, createdMs: createdMsOf(job) };
  });
}

function endOf({ status }: PodOwner): { readonly type: string; readonly message?: string } | undefined {
  return status?.conditions?.find(
    (each) => (each.type === 'Complete' || each.type === 'Failed') && each.status === 'True',
  );
}

function createdMsOf({ metadata }: PodOwner): number {
  return Date.parse(metadata.creationTimestamp ?? '');
}
