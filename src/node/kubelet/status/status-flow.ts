/**
 * Writes the status of one pod to the API until it is up to date, and deletes the pod's object when that is due. The
 * flow reads the latest status before each write, so several changes can become one write. A write that no API server
 * answered is repeated.
 * Models kubernetes pkg/kubelet/status/status_manager.go.
 */

import { mark } from '../../../base/marks.ts';
import type { GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import { nameOf, namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { ApiOutcome, ApiServerClient } from '../../../kubernetes/client/api-client.ts';
import type { PodStatus } from '../../../kubernetes/kinds/pod/types.ts';
import { type Flow, sleep } from '../../../runtime/actor/flow.ts';
import type { DesiredPod } from '../context/kubelet-work.ts';
import { causeIn, removalOf, stayVisible } from '../context/pod-removal.ts';
import { resizeConditionTypes } from './resize-conditions.ts';

const pods: GroupVersionResource = { group: '', version: 'v1', resource: 'pods' };

/** `synced`: the API is up to date. `refused`: the API server does not accept the status; `message` is for the log. */
export type StatusSyncEnd = { readonly type: 'synced' } | { readonly type: 'refused'; readonly message: string };

/**
 * `desired` returns what the API should show at the moment, null once the pod's object is gone. `onWritten` gets the
 * resourceVersion that each write of a status led to.
 */
export function* syncPodStatus(
  api: ApiServerClient,
  desired: () => DesiredPod | null,
  retryMs: number,
  onWritten: (revision: number) => void = () => {},
): Flow<StatusSyncEnd> {
  let written: PodStatus | null = null;
  let hasBeenSeen = false;
  for (;;) {
    const wanted = desired();
    if (wanted === null) return { type: 'synced' };
    const isWritten = written !== null && equalJson(written, wanted.status);
    if (isWritten && !wanted.deletable) return { type: 'synced' };
    if (isWritten && !hasBeenSeen) {
      yield* stayVisible(wanted.pod);
      hasBeenSeen = true;
      continue;
    }
    const reply: ApiOutcome = yield* isWritten ? api.call(removalOf(wanted.pod)) : writeStatus(api, wanted);
    if (reply.type === 'unanswered' || (reply.type === 'refused' && isTransient(reply.status.code))) {
      mark('podStatusRetried');
      yield* sleep(retryMs);
      continue;
    }
    if (reply.type === 'refused') return interpret(reply.status.code, reply.status.message ?? '');
    if (isWritten) return { type: 'synced' };
    written = wanted.status;
    onWritten(reply.revision);
  }
}

function* writeStatus(api: ApiServerClient, { pod, status }: DesiredPod): Flow<ApiOutcome> {
  const body = { metadata: { uid: uidOf(pod) }, status: statusPatchOf(status) };
  const target = { resource: pods, namespace: namespaceOf(pod), name: nameOf(pod), subresource: 'status' };
  const because = causeIn(pod);
  return yield* api.call({ verb: 'patch', patch: 'strategic', body, because, ...target });
}

/**
 * A strategic merge patch changes only what it names. So fields that a condition does not have any more are set to
 * null, and outdated conditions are deleted. Lists of addresses would be merged, so they are replaced.
 */
function statusPatchOf(status: PodStatus): unknown {
  const conditions = (status.conditions ?? []).map((condition) => ({ reason: null, message: null, ...condition }));
  const present = new Set(conditions.map(({ type }) => type));
  const removed = resizeConditionTypes.filter((type) => !present.has(type)).map((type) => ({ $patch: 'delete', type }));
  const addresses = (['podIPs', 'hostIPs'] as const)
    .filter((list) => status[list] !== undefined)
    .map((list) => [list, [...(status[list] ?? []), { $patch: 'replace' }]]);
  return {
    reason: null,
    message: null,
    ...status,
    ...Object.fromEntries(addresses),
    conditions: [...conditions, ...removed],
  };
}

/**
 * Errors of an API server that is overloaded or has no leader. They do not concern the pod, so the write is retried.
 */
function isTransient(code: number): boolean {
  return code === 429 || code >= 500;
}

/** When the pod is gone, or another has its name, there is nothing left to write. */
function interpret(code: number, message: string): StatusSyncEnd {
  return code === 404 || code === 409 ? { type: 'synced' } : { type: 'refused', message };
}
