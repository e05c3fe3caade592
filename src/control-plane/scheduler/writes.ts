/**
 * The scheduler's writes to the API, as flows: bindings, and the reasons why pods were not scheduled. Each contains the
 * fence of the elected scheduler, so that the store refuses late writes of a scheduler that has lost its leadership.
 */

import type { WallMs } from '../../base/brand.ts';
import { timestampSeconds } from '../../base/time.ts';
import type { GroupVersionResource } from '../../kubernetes/api/group-version.ts';
import { nameOf, namespaceOf, uidOf } from '../../kubernetes/api/object-meta.ts';
import type { Status } from '../../kubernetes/api/status.ts';
import { isOutcomeUnknown } from '../../kubernetes/api/store-failures.ts';
import type { ApiOutcome, ApiServerClient, RequestSubject } from '../../kubernetes/client/api-client.ts';
import { writeEvent } from '../../kubernetes/client/event-flow.ts';
import type { Binding } from '../../kubernetes/kinds/binding/types.ts';
import { findCondition } from '../../kubernetes/kinds/condition.ts';
import type { EventWrite } from '../../kubernetes/kinds/event/event-recorder.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import { isFenceRefusal } from '../../kubernetes/protocol/fence-refusal.ts';
import { type Flow, sleep } from '../../runtime/actor/flow.ts';
import type { BindOutcome } from './plugin.ts';
import type { Writer } from './writer.ts';

const pods: GroupVersionResource = { group: '', version: 'v1', resource: 'pods' };

/** The reason of the condition DisruptionTarget of preempted pods. */
export const preemptionReason = 'PreemptionByScheduler';

const retryMs = 50;
const attemptsMax = 5;

/**
 * Binds `pod` to `nodeName`. A binding with an unknown result can still take effect. So it is repeated unless the pod
 * shows it, and the room on the node stays reserved until then.
 */
export function* bindPod(writer: Writer, pod: Pod, nodeName: string): Flow<BindOutcome> {
  const { api } = writer;
  const body: Binding = {
    apiVersion: 'v1',
    kind: 'Binding',
    metadata: { name: nameOf(pod), namespace: namespaceOf(pod), uid: uidOf(pod) },
    target: { apiVersion: 'v1', kind: 'Node', name: nodeName },
  };
  const binding = { ...subjectOf(pod), ...proofOf(writer), subresource: 'binding', body };
  for (let attempt = 1; attempt <= attemptsMax; attempt += 1) {
    const response = yield* api.call({ ...binding, verb: 'create' });
    if (response.type === 'done') return { type: 'bound' };
    if (response.type === 'refused' && !isOutcomeUnknown(response.status))
      return yield* interpretRefusal(api, response.status, pod, nodeName);
    const isInDoubt = response.type === 'refused' || !response.definite;
    if (isInDoubt && (yield* lookUp(api, pod, nodeName)).type === 'bound') return { type: 'bound' };
    yield* sleep(retryMs * attempt);
  }
  return { type: 'failed', message: 'no API server took the binding' };
}

/**
 * The changes in the status of a pod that was not scheduled. `nominatedNodeName`: undefined leaves it as it is, and an
 * empty string removes it.
 */
export interface RejectionReport {
  readonly reason: 'Unschedulable' | 'SchedulerError';
  readonly message: string;
  readonly nominatedNodeName: string | undefined;
}

/**
 * Writes into the pod's status that it was not scheduled, unless the status says so already. Returns false if the API
 * servers have failed, so that a later attempt may succeed.
 */
export function* reportRejection(writer: Writer, pod: Pod, report: RejectionReport, wallMs: WallMs): Flow<boolean> {
  const { reason, message, nominatedNodeName } = report;
  const known = findCondition(pod.status?.conditions, 'PodScheduled');
  const isReported = known?.status === 'False' && known.reason === reason && known.message === message;
  const isNominated = nominatedNodeName === undefined || nominatedNodeName === (pod.status?.nominatedNodeName ?? '');
  if (isReported && isNominated) return true;
  const now = timestampSeconds(wallMs);
  const isSame = known?.status === 'False' && known.lastTransitionTime !== undefined;
  const condition = {
    type: 'PodScheduled',
    status: 'False',
    reason,
    message,
    observedGeneration: pod.metadata.generation ?? 0,
    lastTransitionTime: isSame ? known.lastTransitionTime : now,
  };
  const status = { conditions: [condition], ...nominationPatch(isNominated, nominatedNodeName) };
  const response = yield* patchStatus(writer, pod, status);
  return response.type === 'done' || (response.type === 'refused' && (response.status.code ?? 0) < 500);
}

/** Removes the nomination of a pod from its status, even if the nomination is still being written. */
export function* clearNomination(writer: Writer, pod: Pod): Flow<void> {
  yield* patchStatus(writer, pod, { nominatedNodeName: null });
}

/**
 * Preempts a pod: sets its condition DisruptionTarget, and deletes it. Returns true if the pod is gone or being
 * deleted, even if another client deleted it.
 * Models kubernetes pkg/scheduler/framework/preemption executor.go.
 */
export function* displacePod(writer: Writer, victim: Pod, schedulerName: string, wallMs: WallMs): Flow<boolean> {
  const condition = {
    type: 'DisruptionTarget',
    status: 'True',
    reason: preemptionReason,
    message: `${schedulerName}: preempting to accommodate a higher priority pod`,
    observedGeneration: victim.metadata.generation ?? 0,
    lastTransitionTime: timestampSeconds(wallMs),
  };
  const marked = yield* patchStatus(writer, victim, { conditions: [condition] });
  if (marked.type === 'unanswered') return false;
  if (marked.type === 'refused') return hasGone(marked.status);
  const body = { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid: uidOf(victim) } };
  const subject = { ...subjectOf(victim), ...proofOf(writer), body };
  const deleted = yield* persist(() => writer.api.call({ ...subject, verb: 'delete' }));
  return deleted.type === 'done' || (deleted.type === 'refused' && hasGone(deleted.status));
}

/** Records an event. If that fails, the event is dropped. */
export function* recordEvent({ api, fence }: Writer, write: EventWrite): Flow<void> {
  yield* writeEvent(write, (subject) => persist(() => api.call({ fence, ...subject })));
}

/** Changes fields of a pod's status. */
export function* patchStatus(writer: Writer, pod: Pod, status: object): Flow<ApiOutcome> {
  const body = { metadata: { uid: uidOf(pod) }, status };
  const subject = { ...subjectOf(pod), ...proofOf(writer), subresource: 'status', body };
  return yield* persist(() => writer.api.call({ ...subject, verb: 'patch', patch: 'strategic' }));
}

function subjectOf(pod: Pod): Pick<RequestSubject, 'resource' | 'namespace' | 'name'> {
  return { resource: pods, namespace: namespaceOf(pod), name: nameOf(pod) };
}

/** Returns the fence, and the cause if it is known. */
function proofOf({ fence, because }: Writer): Pick<RequestSubject, 'fence' | 'because'> {
  return because === undefined ? { fence } : { fence, because };
}

function nominationPatch(isSaid: boolean, nodeName: string | undefined): object {
  if (isSaid || nodeName === undefined) return {};
  return { nominatedNodeName: nodeName === '' ? null : nodeName };
}

/** Tells whether the pod is gone, or another one has its name. A refused fence does not mean that. */
function hasGone(status: Status): boolean {
  return status.code === 404 || (status.code === 409 && !isFenceRefusal(status));
}

/**
 * Retries a request a few times while there is no response. Only for writes that may be repeated. Returns the last
 * response.
 */
export function* persist(ask: () => Flow<ApiOutcome>): Flow<ApiOutcome> {
  for (let attempt = 1; ; attempt += 1) {
    const response = yield* ask();
    if (response.type !== 'unanswered' || attempt >= attemptsMax) return response;
    yield* sleep(retryMs * attempt);
  }
}

/**
 * Interprets a refusal. A conflict may come from this same binding, if its first response was lost between the servers.
 */
function* interpretRefusal(api: ApiServerClient, status: Status, pod: Pod, nodeName: string): Flow<BindOutcome> {
  if (isFenceRefusal(status)) return { type: 'deposed' };
  if (status.code === 409) return yield* lookUp(api, pod, nodeName);
  return { type: 'failed', message: status.message ?? '' };
}

function* lookUp(api: ApiServerClient, pod: Pod, nodeName: string): Flow<BindOutcome> {
  for (let attempt = 1; attempt <= attemptsMax; attempt += 1) {
    const response = yield* api.call({ ...subjectOf(pod), verb: 'get' });
    if (response.type === 'done') {
      const found = response.object as Pod;
      const isBound = uidOf(found) === uidOf(pod) && found.spec.nodeName === nodeName;
      return isBound ? { type: 'bound' } : { type: 'failed', message: 'the binding was not taken' };
    }
    if (response.type === 'refused') return { type: 'failed', message: response.status.message ?? '' };
    yield* sleep(retryMs * attempt);
  }
  return { type: 'failed', message: 'the outcome of the binding is unknown' };
}
