/**
 * Removes from the runtime what no pod needs any more: all that a pod leaves behind when it is over, and sandboxes of
 * pods that are not known at all, such as pods that were deleted by force while the kubelet was down.
 * Models kubernetes pkg/kubelet/kuberuntime/kuberuntime_gc.go and pkg/kubelet/kubelet_pods.go HandlePodCleanups.
 */

import { mark } from '../../../base/marks.ts';
import type { SandboxStatus } from '../../../kubernetes/protocol/runtime.ts';
import type { SyncPass } from '../context/sync-pass.ts';

/** Stops and removes the sandboxes whose pods are not among `pods`, which are known by uid. */
export function removeOrphans(
  sandboxes: readonly SandboxStatus[],
  pods: ReadonlyMap<string, unknown>,
  pass: SyncPass,
): void {
  for (const { id: sandboxId, config } of sandboxes) {
    if (pods.has(config.uid)) continue;
    mark('straySandboxFound');
    pass.call('stopPodSandbox', { sandboxId }, (_reply, later) => removePodData(config.uid, [sandboxId], true, later));
  }
}

/**
 * Removes the stopped sandboxes of a pod, with their containers, and then its volumes, which the sandboxes have to let
 * go first.
 */
export function removePodData(
  podUid: string,
  sandboxIds: readonly string[],
  hasVolumes: boolean,
  pass: SyncPass,
): void {
  let sandboxesLeft = sandboxIds.length;
  const removeVolumes = (later: SyncPass): void => {
    if (hasVolumes && sandboxesLeft === 0) later.call('removeVolumes', { podUid }, () => {});
  };
  for (const sandboxId of sandboxIds) {
    pass.call('removePodSandbox', { sandboxId }, (_reply, later) => {
      sandboxesLeft -= 1;
      removeVolumes(later);
    });
  }
  if (sandboxesLeft === 0) removeVolumes(pass);
}
