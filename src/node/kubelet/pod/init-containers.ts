/**
 * Runs the init containers of a pod one after another. A sidecar keeps running: the next container begins when the
 * sidecar has started.
 * Models kubernetes pkg/kubelet/kuberuntime/kuberuntime_container.go computeInitContainerActions.
 */
import { type ContainerRecord, hasSucceeded } from '../container/container-record.ts';
import type { PodScope } from '../context/pod-context.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import { keepRunning } from './keep-running.ts';

/**
 * Takes the steps that are possible now; returns whether the main containers may run. `isInitialized`: they could run
 * in this sandbox before, so only sidecars are kept running.
 */
export function runInitContainers(
  init: readonly ContainerRecord[],
  isInitialized: boolean,
  scope: PodScope,
  pass: SyncPass,
): boolean {
  let isDone = true;
  for (const record of init) {
    if (record.role === 'sidecar') {
      if (isDone || isInitialized) keepRunning(record, scope, pass);
      isDone = isDone && record.isStarted;
    } else if (isDone && !isInitialized && !hasSucceeded(record)) {
      keepRunning(record, scope, pass);
      // It may have succeeded at once; then the next one begins in the same pass.
      isDone = hasSucceeded(record);
    }
  }
  return isDone || isInitialized;
}
