/**
 * Restores the state of a pod's containers from the pod's status when the kubelet was restarted: restart counts, exit
 * codes, readiness. The runtime's list, which comes later, corrects it. Models kubernetes pkg/kubelet
 * convertToAPIContainerStatuses, which uses the former status for the same purpose.
 */
import type { MonotonicMs, WallMs } from '../../../base/brand.ts';
import { mark } from '../../../base/marks.ts';
import { parseTimestamp } from '../../../base/time.ts';
import type { ContainerState, ContainerStatus, PodStatus } from '../../../kubernetes/kinds/pod/types.ts';
import type { ContainerRecord, Exit } from './container-record.ts';

/** Fills in new records. An instance that ran is taken to run still, until the runtime lists its containers. */
export function restoreStatus(records: readonly ContainerRecord[], status: PodStatus | undefined): void {
  const statuses = [
    ...(status?.initContainerStatuses ?? []),
    ...(status?.containerStatuses ?? []),
    ...(status?.ephemeralContainerStatuses ?? []),
  ];
  for (const record of records) {
    const found = statuses.find(({ name }) => name === record.spec.name);
    if (found !== undefined) restore(record, found);
  }
}

function restore(record: ContainerRecord, status: ContainerStatus): void {
  record.restartCount = status.restartCount;
  record.imageId = status.imageID;
  record.actuated = status.resources ?? null;
  record.lastExit = exitOf(status.lastState);
  const exit = exitOf(status.state);
  const id = idOf(status.containerID);
  if (exit !== null) {
    record.instance = { state: 'exited', id, exit, sinceMs: 0 as MonotonicMs };
  } else if (status.state?.running !== undefined) {
    mark('containersRestored');
    const startedAtMs = parseTimestamp(status.state.running.startedAt ?? '') ?? (0 as WallMs);
    record.instance = { state: 'running', id, startedAtMs, sinceMs: 0 as MonotonicMs };
    record.isStarted = status.started ?? false;
    record.isReady = status.ready;
  } else if (record.lastExit !== null) {
    // It was waiting for a restart: the current instance is the one that ended last.
    record.instance = {
      state: 'exited',
      id: record.lastExit.containerId,
      exit: record.lastExit,
      sinceMs: 0 as MonotonicMs,
    };
    record.lastExit = null;
  }
}

function exitOf(state: ContainerState | undefined): Exit | null {
  const terminated = state?.terminated;
  if (terminated === undefined) return null;
  return {
    containerId: idOf(terminated.containerID),
    exitCode: terminated.exitCode,
    reason: terminated.reason ?? '',
    message: terminated.message ?? '',
    startedAtMs: parseTimestamp(terminated.startedAt ?? '') ?? null,
    finishedAtMs: parseTimestamp(terminated.finishedAt ?? '') ?? (0 as WallMs),
  };
}

/** Returns `0123` of `threemaster-simulated://0123`. */
function idOf(containerId: string | undefined): string {
  return containerId?.split('://')[1] ?? '';
}
