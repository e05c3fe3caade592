/**
 * Performs the writes of one plan, which is the list of API calls that a controller's pure `reconcile` function
 * returns. A plan consists of groups: the writes within a group are sent concurrently, the groups one after another,
 * and the plan stops after the first group with a failure. A write is retried here only if it was certainly not
 * handled, or if it is a create with an unknown outcome. All other failures are left to the next reconcile.
 */

import { must } from '../../src/base/assert.ts';
import type { WriteFailure } from '../../src/control-plane/controllers/controller.ts';
import { retrySilenceMs, writesAtOnceMax } from '../../src/control-plane/controllers/limits.ts';
import type { ApiCall, Plan } from '../../src/control-plane/controllers/plan.ts';
import { type Reply, retryCreations } from '../../src/control-plane/controllers/retry-creations.ts';
import { type Requirement, requirementsOf } from '../../src/control-plane/work-loop/revision-barrier.ts';
import type { KubeObject } from '../../src/kubernetes/api/object-meta.ts';
import type { Status } from '../../src/kubernetes/api/status.ts';
import { isOfTerminatingNamespace } from '../../src/kubernetes/api/status-errors.ts';
import type { ApiServerClient, CallLimits, RequestSubject } from '../../src/kubernetes/client/api-client.ts';
import type { Fence, WriteCause } from '../../src/kubernetes/protocol/apiserver.ts';
import { isFenceRefusal } from '../../src/kubernetes/protocol/fence-refusal.ts';
import type { Flow } from '../../src/runtime/actor/flow.ts';

/**
 * The client that sends the writes, and the fencing token of its leadership. Without a fence, the writes are
 * unconditional.
 */
export interface Writer {
  readonly api: ApiServerClient;
  readonly fence: Fence | null;
  /** The changes that the writes react to. */
  readonly because?: WriteCause;
  /** Tells whether a write must not be sent any more. */
  readonly isOutdated?: (write: ApiCall) => boolean;
}

/** What a plan has done before it stopped. */
interface Progress {
  readonly requirements: readonly Requirement[];
  /** The writes that have changed something. */
  readonly written: readonly ApiCall[];
}

export type PlanEnd =
  | { readonly type: 'done'; readonly requirements: readonly Requirement[] }
  | ({ readonly type: 'failed'; readonly failure: WriteFailure } & Progress)
  /** An object exists, although a cache did not show it, or an owner has changed. So the plan is outdated. */
  | ({ readonly type: 'outdated' } & Progress)
  | { readonly type: 'fenceLost' };

/** The meaning of a response for the plan. */
type Result =
  /** `object` is null if the requested state existed already. */
  | { readonly type: 'accepted'; readonly object: KubeObject | null }
  | { readonly type: 'refused'; readonly status: Status }
  | { readonly type: 'withheld' }
  | { readonly type: 'fenceLost' };

const unanswered: Status = {
  kind: 'Status',
  apiVersion: 'v1',
  metadata: {},
  status: 'Failure',
  message: 'the API server did not respond',
  reason: 'Timeout',
  code: 504,
};

export function* carryOut(plan: Plan, writer: Writer): Flow<PlanEnd> {
  const requirements: Requirement[] = [];
  const written: ApiCall[] = [];
  for (const group of plan.groups) {
    const results = yield* send(group, writer);
    if (results.some(({ type }) => type === 'fenceLost')) return { type: 'fenceLost' };
    let failure: WriteFailure | null = null;
    let isOutdated = false;
    for (const [index, result] of results.entries()) {
      const write = must(group[index], 'a result per write');
      if (result.type === 'accepted') {
        if (write.verb === 'get' || write.verb === 'list') isOutdated ||= contradicts(write, result.object);
        else requirements.push(...requirementsOf(write, result.object));
        if (result.object !== null) written.push(write);
      } else if (result.type === 'refused') failure ??= { write, status: result.status };
      else isOutdated = true;
    }
    if (failure !== null) return { type: 'failed', failure, requirements, written };
    if (isOutdated) return { type: 'outdated', requirements, written };
  }
  return { type: 'done', requirements };
}

/**
 * Sends a group of writes. Writes that were certainly not handled are sent once more, to the next server. For creations
 * with an unknown outcome, finds out whether they happened.
 */
function* send(group: readonly ApiCall[], writer: Writer): Flow<readonly Result[]> {
  const first = yield* ask(group, writer);
  const again = group.filter((_write, index) => isUnsent(first[index]));
  const second = again.length === 0 ? [] : yield* ask(again, writer);
  const responses = new Map(again.map((write, index) => [write, second[index]]));
  const sent = group.map((write, index) => must(responses.get(write) ?? first[index], 'a response per write'));
  const settled = yield* retryCreations(group, sent, (writes) => ask(writes, writer, { silenceMs: retrySilenceMs }));
  return group.map((write, index) => interpret(write, must(settled[index], 'a response per write')));
}

/**
 * Sends writes in portions, each after the responses to the one before. So a large change leaves the API server and the
 * store time for the requests of others, such as renewals of leases.
 */
function* ask(group: readonly ApiCall[], writer: Writer, limits: CallLimits = {}): Flow<readonly Reply[]> {
  const responses = new Map<ApiCall, Reply | undefined>();
  for (let start = 0; start < group.length; start += writesAtOnceMax) {
    const sent = group.slice(start, start + writesAtOnceMax).filter((write) => writer.isOutdated?.(write) !== true);
    if (sent.length === 0) continue;
    const subjects = sent.map((write) => subjectOf(write, writer));
    const received = yield* writer.api.callAll(subjects, limits);
    for (const [index, write] of sent.entries()) responses.set(write, received[index]);
  }
  return group.map((write) => responses.get(write) ?? { type: 'withheld' });
}

/**
 * Returns the request for a write. Reads that check a premise of the plan have no fence. If an object must not exist,
 * only its metadata is read.
 */
function subjectOf(write: ApiCall, { fence, because }: Writer): RequestSubject {
  const { verb, resource, subresource, namespace, name, parameters } = write;
  const target = { verb, resource, subresource, namespace, name, parameters };
  if (verb === 'get') return { ...target, output: 'metadata' };
  if (verb === 'list') return target;
  const patch = write.patch === null ? {} : { patch: write.patch };
  return { body: write.body ?? undefined, fence, ...target, ...patch, ...(because === undefined ? {} : { because }) };
}

/**
 * Interprets a response. If an object cannot be created because its namespace is being deleted, it is not needed any
 * more, so this counts as success.
 */
function interpret({ verb, accepts }: ApiCall, response: Reply): Result {
  if (response.type === 'withheld') return response;
  if (response.type === 'unanswered') return { type: 'refused', status: unanswered };
  if (response.type === 'done') return { type: 'accepted', object: response.object };
  const { status } = response;
  if (isFenceRefusal(status)) return { type: 'fenceLost' };
  const isMoot =
    (status.code !== undefined && accepts.includes(status.code)) ||
    (verb === 'create' && isOfTerminatingNamespace(status));
  return isMoot ? { type: 'accepted', object: null } : { type: 'refused', status };
}

type List = KubeObject & { readonly items?: readonly KubeObject[] };

function isUnsent(response: Reply | undefined): boolean {
  return response?.type === 'unanswered' && response.definite;
}

function contradicts({ uid, contradicts: proves }: ApiCall, object: KubeObject | null): boolean {
  if (proves !== undefined) return ((object as List | null)?.items ?? []).some(proves);
  return object !== null && (uid === '' || object.metadata.uid === uid);
}
