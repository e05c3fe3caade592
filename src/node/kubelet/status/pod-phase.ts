/** The phase of a pod, computed from its containers. Models kubernetes pkg/kubelet/kubelet_pods.go getPhase. */
import type { PodPhase } from '../../../kubernetes/kinds/pod/types.ts';
import { type ContainerRecord, hasSucceeded, isRestarted, type RestartPolicy } from '../container/container-record.ts';

/** `init` includes the sidecars. */
export function podPhaseOf(
  init: readonly ContainerRecord[],
  main: readonly ContainerRecord[],
  policy: RestartPolicy,
  isInitialized: boolean,
): PodPhase {
  // A pod that has finished is not initialized again if its sandbox is gone.
  const hasFinished = main.every((record) => record.instance?.state === 'exited' && !isRestarted(record, policy));
  if (!isInitialized && !hasFinished) return hasInitFailed(init, policy) ? 'Failed' : 'Pending';
  if (hasFinished) return main.every(hasSucceeded) ? 'Succeeded' : 'Failed';
  return main.every(hasRun) ? 'Running' : 'Pending';
}

function hasRun({ instance, lastExit }: ContainerRecord): boolean {
  return instance?.state === 'running' || instance?.state === 'exited' || lastExit !== null;
}

/** An init container that failed for good fails the pod. */
function hasInitFailed(init: readonly ContainerRecord[], policy: RestartPolicy): boolean {
  return init.some(
    (record) =>
      record.role === 'init' &&
      record.instance?.state === 'exited' &&
      !hasSucceeded(record) &&
      !isRestarted(record, policy),
  );
}
