/**
 * Resolves an exec, attach or port-forward request on the kubelet to the request that opens the session in the
 * container runtime, or to the HTTP error to return.
 * Models kubernetes pkg/kubelet/kubelet_pods.go GetExec.
 */

import type { RuntimeProtocol } from '../../../kubernetes/protocol/runtime.ts';
import type { SessionRequest } from '../../../kubernetes/protocol/session.ts';
import type { Subscribe } from '../../../runtime/actor/protocol.ts';
import type { PodWorker } from '../pod/pod-worker.ts';

type SessionOpening = Extract<Subscribe<RuntimeProtocol>, { type: 'exec' | 'attach' | 'connect' }>;

export type SessionSource =
  /** `body` is the request that opens the session at the runtime. */
  | { readonly type: 'found'; readonly body: SessionOpening }
  | { readonly type: 'reached' }
  | { readonly type: 'refused'; readonly status: number; readonly message: string };

/** `worker` manages the requested pod. It is undefined if that pod is not on this node. */
export function sessionSourceOf(request: SessionRequest, worker: PodWorker | undefined): SessionSource {
  const { target, sessionId } = request;
  if (worker === undefined || worker.hasEnded) return refused(404, 'unable to upgrade connection: pod does not exist');
  if (target.type === 'reach') return { type: 'reached' };
  if (target.type === 'connect') {
    const sandboxId = worker.sandboxIds.at(-1);
    if (sandboxId === undefined) return refused(500, `cannot connect to pod ${request.pod}: it has no sandbox yet`);
    return { type: 'found', body: { type: 'connect', request: { sessionId, sandboxId, port: target.port } } };
  }
  const instance = worker.container(target.container)?.instance;
  if (instance?.state !== 'running') {
    return refused(500, `unable to upgrade connection: container not found ("${target.container}")`);
  }
  const { stdin, stdout, stderr, tty } = target;
  const opening = { sessionId, containerId: instance.id, stdin, stdout, stderr, tty };
  if (target.type === 'attach') return { type: 'found', body: { type: 'attach', request: opening } };
  return { type: 'found', body: { type: 'exec', request: { ...opening, command: target.command } } };
}

/** The reply for a pod that KWOK Stages simulate, which has no containers. */
export function stagedSessionSourceOf({ pod }: SessionRequest): SessionSource {
  return refused(400, `pod "${pod}" follows stages: its containers do not run`);
}

function refused(status: number, message: string): SessionSource {
  return { type: 'refused', status, message };
}
