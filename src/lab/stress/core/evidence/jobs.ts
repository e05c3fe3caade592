/** Finds the Jobs that have not done their work at the end of a stress run. */
import { controllerOf, isBeingDeleted, nameOf, namespaceOf, uidOf } from '../../../../kubernetes/api/object-meta.ts';
import { builtInPod, type Manifests, titleOf } from './containers.ts';

export interface UnfinishedJob {
  /** As in `job/migrate has failed`. */
  readonly name: string;
  readonly uid: string | undefined;
  /** Why it has failed. Null if it is still running. */
  readonly failure: string | null;
  /** True if its CronJob makes further ones. */
  readonly hasSuccessor: boolean;
}

/** `exempt` has the pods that fail on purpose, as `namespace/name`. */
export function unfinishedJobs({ pods, owners }: Manifests, exempt: ReadonlySet<string>): readonly UnfinishedJob[] {
  const failing = pods.filter((pod) => exempt.has(`${namespaceOf(pod)}/${nameOf(pod)}`));
  const exemptUids = new Set(failing.map((pod) => controllerOf(pod)?.uid));
  return owners.flatMap(({ kind, object }) => {
    const uid = uidOf(object);
    const isIgnored = builtInPod.test(nameOf(object)) || isBeingDeleted(object) || object.spec?.suspend === true;
    const end = object.status?.conditions?.find(
      ({ type, status }) => /^(Complete|Failed)$/.test(type) && status === 'True',
    );
    if (kind !== 'job' || isIgnored || exemptUids.has(uid) || end?.type === 'Complete') return [];
    const owner = controllerOf(object);
    const title = owner?.kind === 'CronJob' ? `a Job of cronjob/${owner.name}` : titleOf(kind, object);
    const name = `${title} ${end === undefined ? 'has not ended' : 'has failed'}`;
    return {
      name,
      uid,
      failure: end === undefined ? null : (end.message ?? ''),
      hasSuccessor: owner?.kind === 'CronJob',
    };
  });
}
