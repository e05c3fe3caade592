/**
 * Resolves a `kubectl logs` request on the kubelet to a container id in the runtime, or to the HTTP error to return.
 * Models kubernetes pkg/kubelet/kubelet_pods.go validateContainerLogStatus.
 */
import type { WallMs } from '../../../base/brand.ts';
import type { KubeletLogsRequest } from '../../../kubernetes/protocol/kubelet.ts';
import type { LogOptions } from '../../../kubernetes/protocol/runtime.ts';
import type { ContainerRecord } from '../container/container-record.ts';
import type { PodWorker } from '../pod/pod-worker.ts';

export type LogSource =
  | { readonly type: 'found'; readonly containerId: string; readonly options: LogOptions }
  | { readonly type: 'refused'; readonly status: number; readonly message: string };

/** `worker` manages the requested pod. It is undefined if that pod is not on this node. */
export function logSourceOf(request: KubeletLogsRequest, worker: PodWorker | undefined, wallMs: WallMs): LogSource {
  const { pod, container } = request;
  if (worker === undefined) return refused(404, `pods "${pod}" not found`);
  const record = worker.container(container);
  if (record === undefined) return refused(400, `container ${container} is not valid for pod ${pod}`);
  const containerId = request.previous ? previousOf(record) : currentOf(record);
  if (containerId === '') {
    if (request.previous) {
      return refused(400, `previous terminated container "${container}" in pod "${pod}" not found`);
    }
    const reason = record.waiting?.reason ?? 'ContainerCreating';
    return refused(400, `container "${container}" in pod "${pod}" is waiting to start: ${reason}`);
  }
  const { follow, tailLines, sinceSeconds, timestamps, limitBytes, stream } = request;
  const sinceMs = sinceSeconds === null ? (request.sinceMs ?? null) : ((wallMs - sinceSeconds * 1000) as WallMs);
  // To follow the log of a container that has ended is no error: the runtime ends the stream at once.
  const options = { follow, tailLines, sinceMs, timestamps, limitBytes };
  return { type: 'found', containerId, options: stream === undefined ? options : { ...options, stream } };
}

/** The reply for a pod that KWOK Stages simulate: its status lists containers, but none exist. */
export function stagedLogSourceOf({ pod }: KubeletLogsRequest): LogSource {
  return refused(400, `pod "${pod}" follows stages: its containers do not run and have no logs`);
}

function currentOf({ instance, lastExit }: ContainerRecord): string {
  if (instance !== null && instance.state !== 'created') return instance.id;
  return lastExit?.containerId ?? '';
}

/** While a container waits to be restarted, the previous instance is the one that ended last. */
function previousOf({ instance, lastExit, waiting }: ContainerRecord): string {
  if (instance?.state === 'exited' && waiting !== null) return instance.id;
  return lastExit?.containerId ?? '';
}

function refused(status: number, message: string): LogSource {
  return { type: 'refused', status, message };
}
