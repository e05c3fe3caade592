/**
 * Stops the containers of a pod that terminates: all preStop hooks run at once, but a sidecar gets its signal to end
 * only after the main containers, and after the sidecars that began later than itself. When the grace period is over,
 * no container waits for others.
 * Models kubernetes pkg/kubelet/kuberuntime/kuberuntime_termination_order.go.
 */
import { advanceProbes } from '../container/container-probes.ts';
import type { ContainerRecord } from '../container/container-record.ts';
import { stopContainer } from '../container/container-stop.ts';
import type { PodContainers } from '../container/pod-containers.ts';
import type { PodScope } from '../context/pod-context.ts';
import type { SyncPass } from '../context/sync-pass.ts';

/**
 * Takes the steps that are possible now; returns whether all containers have stopped. They are killed at `killAtMs`.
 */
export function stopContainers(
  { init, main, ephemeral }: PodContainers,
  killAtMs: number,
  scope: PodScope,
  pass: SyncPass,
): boolean {
  const stopAll = (records: readonly ContainerRecord[]): boolean =>
    records.map((record) => stop(record, killAtMs, scope, pass, true)).every((hasStopped) => hasStopped);
  let isNext = stopAll(main);
  let areStopped = stopAll(ephemeral) && isNext;
  for (const record of init.toReversed()) {
    const hasStopped = stop(record, killAtMs, scope, pass, isNext);
    areStopped &&= hasStopped;
    if (record.role === 'sidecar') isNext &&= hasStopped;
  }
  return areStopped;
}

/** Returns whether the container has stopped. */
function stop(record: ContainerRecord, killAtMs: number, scope: PodScope, pass: SyncPass, isItsTurn: boolean): boolean {
  const { instance } = record;
  if (instance?.state !== 'running') return record.operation === null;
  advanceProbes(record, instance, scope, pass, true);
  stopContainer(record, scope, pass, killAtMs, `Stopping container ${record.spec.name}`, isItsTurn);
  return false;
}
