/**
 * Runs the pods of a Job to completion. Keys are `namespace/name` of a Job, and `pod namespace/name` of a pod whose Job
 * is gone but which still has the Job's finalizer.
 */
import { byControllerUid, byNamespace, orphansByNamespace } from '../../../kubernetes/api/object-index.ts';
import type { Controller } from '../controller.ts';
import { namespaceIndex } from '../owner-keys.ts';
import { controllerIndex, orphanIndex } from '../ownership.ts';
import { jobResource, podResource } from '../resources.ts';
import { type JobKinds, jobKeys, observeJobKey, unsettledByControllerUid, unsettledIndex } from './keys.ts';
import { type JobObserved, type JobTiming, reconcileJobKey } from './reconcile.ts';

export function jobController(timing: JobTiming): Controller<JobKinds, JobObserved> {
  return {
    name: 'job-controller',
    watches: {
      jobs: { resource: jobResource, output: 'object', indexes: { [namespaceIndex]: byNamespace } },
      pods: {
        resource: podResource,
        output: 'object',
        indexes: {
          [controllerIndex]: byControllerUid,
          [orphanIndex]: orphansByNamespace,
          [unsettledIndex]: unsettledByControllerUid,
        },
      },
    },
    remember: () => null,
    keys: jobKeys,
    observe: observeJobKey,
    reconcile: (observed, context) => reconcileJobKey(observed, context, timing),
  };
}
