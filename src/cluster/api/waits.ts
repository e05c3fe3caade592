/** Waits for the state of objects, like `kubectl wait`. A wait outlasts the failure of API servers and the store. */

import { catchError, filter, firstValueFrom, map, NEVER, Observable, race } from 'rxjs';
import { stoppedText } from '../../base/wait-messages.ts';
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { KubeObject } from '../../kubernetes/api/object-meta.ts';
import { isNotFound, serviceUnavailable } from '../../kubernetes/api/status-errors.ts';
import { isOutage } from '../../kubernetes/client/attempts.ts';
import { settlingResources, unsettled } from '../../kubernetes/kinds/unsettled.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { waitUntil } from '../../waiting/wait-until.ts';
import { type ApiClient } from './api-client.ts';
import { type Reference, remainderOf } from './api-options.ts';
import { diagnoseObject } from './diagnose.ts';
import type { ProgramClient } from './program-client.ts';
import { WaitTimeoutError } from './wait-timeout-error.ts';

export interface WaitOptions extends Reference {
  /** Default: 60 s. */
  readonly timeoutMs?: number;
}

/** The name of a condition that must be True, or a function that returns true for the awaited state. */
export type WaitCondition<T = KubernetesObject> = string | ((object: T) => boolean);

const waitTimeoutMs = 60_000;
/** A process that has started needs a few turns of its event loop to listen. */
const listeningMs = 10;
/** A watch can lag or be silent, so a wait for a deletion reads its object again after this time. */
const rereadMs = 500;
const noReply = 'no API server has responded';

/** Resolves with the object when the condition is met. Rejects with WaitTimeoutError. */
export async function waitForObject(
  api: ApiClient,
  fabric: Fabric,
  reference: string,
  condition: WaitCondition,
  options: WaitOptions = {},
): Promise<KubernetesObject> {
  const { timeoutMs = waitTimeoutMs } = options;
  const deadline = new Deadline(fabric, timeoutMs);
  const slash = reference.indexOf('/');
  const isNamed = typeof condition === 'string';
  const holds = isNamed ? (object: KubernetesObject) => hasCondition(object, condition) : condition;
  const what = `${reference} to ${isNamed ? `be ${condition}` : 'satisfy the predicate'}`;
  let last: KubernetesObject | undefined;
  let absence: string | undefined = noReply;
  const matches$ = api.watch(reference.slice(0, slash), { ...options, name: reference.slice(slash + 1) }).pipe(
    filter(({ type, object }) => {
      const exists = type === 'ADDED' || type === 'MODIFIED';
      if (exists) last = object;
      if (type !== 'BOOKMARK' || last === undefined) absence = exists ? undefined : 'it does not exist';
      return exists;
    }),
    map(({ object }) => object),
    filter(holds),
  );
  const ended = firstValueFrom(race(matches$, expiry(fabric, timeoutMs)), { defaultValue: 'stopped' as const });
  const found = await fabric.drive(ended);
  if (found === 'stopped') throw serviceUnavailable(stoppedText(what));
  if (found !== null && hasPods(found)) await waitForProcesses(fabric, deadline);
  if (found !== null) return found;
  const why = absence ?? (last && (await diagnoseObject(api, fabric, reference, last)));
  throw new WaitTimeoutError(what, timeoutMs, last, why ?? (isNamed ? undefined : rejectionText(last)));
}

function rejectionText(last: KubernetesObject | undefined): string {
  const status = last?.['status'];
  const rest = status === undefined ? 'which is in error.last' : `whose status was ${JSON.stringify(status)}`;
  return `the predicate returned false for the latest version, ${rest}`;
}

/**
 * Resolves when the object is gone, even if another one has taken its name, as `kubectl wait --for=delete` does.
 * Rejects with WaitTimeoutError.
 */
export function waitUntilDeleted(client: ProgramClient, reference: string, options: WaitOptions = {}): Promise<void> {
  const whole = new Deadline(client.parts.fabric, options.timeoutMs ?? waitTimeoutMs);
  let first: KubernetesObject | undefined;
  return waitWhileObstructed(client, `${reference} to be deleted`, options, async (deadline) => {
    try {
      const last = await client.api.get(reference, { ...options, ...remainderOf(deadline) });
      first ??= last;
      if (last.metadata.uid !== first.metadata.uid) return null;
      // Time must be left for another read, because only a read can end the wait.
      const watchMs = Math.min(Math.floor(whole.remainingMs / 2), rereadMs);
      if (watchMs > 0) await untilChanged(client, reference, last, watchMs);
      const { finalizers = [], deletionTimestamp } = last.metadata;
      if (deletionTimestamp === undefined) return { last, why: 'nobody has requested its deletion' };
      return {
        last,
        why: finalizers.length === 0 ? 'it is terminating' : `it has the finalizers ${finalizers.join(', ')}`,
      };
    } catch (error: unknown) {
      if (isNotFound(error)) return null;
      throw error;
    }
  });
}

/** Resolves when a watch shows that the object is gone or is not `last` any more, or else after `timeoutMs`. */
async function untilChanged(
  { api, parts: { fabric } }: ProgramClient,
  reference: string,
  { metadata: { namespace = '', resourceVersion } }: KubernetesObject,
  timeoutMs: number,
): Promise<void> {
  const changes$ = api.watch(reference, { namespace }).pipe(
    // A bookmark comes first only if there is no object.
    filter(({ type, object }, index) =>
      type === 'BOOKMARK' ? index === 0 : type === 'DELETED' || object.metadata.resourceVersion !== resourceVersion,
    ),
    // Some resources cannot be watched.
    catchError(() => NEVER),
  );
  await fabric.drive(firstValueFrom(race(changes$, expiry(fabric, timeoutMs)), { defaultValue: null }));
}

/**
 * Resolves when all workloads and pods have reached their desired state; see src/kubernetes/kinds/unsettled.ts. Rejects
 * with WaitTimeoutError. Its message names one that has not.
 */
export async function waitUntilSettled(
  client: ProgramClient,
  options: Pick<WaitOptions, 'timeoutMs'> = {},
): Promise<void> {
  const whole = new Deadline(client.parts.fabric, options.timeoutMs ?? waitTimeoutMs);
  await waitWhileObstructed(client, 'the cluster to settle', options, async (deadline) => {
    for (const resource of settlingResources) {
      const objects = await client.api.list(resource, { namespace: '', ...remainderOf(deadline) });
      const why = unsettled(resource, objects as readonly KubeObject[]);
      if (why !== null) return { why };
    }
    return null;
  });
  await waitForProcesses(client.parts.fabric, whole);
}

function hasPods({ kind }: KubernetesObject): boolean {
  return /^(?:Pod|Deployment|ReplicaSet|StatefulSet|DaemonSet|Endpoints|EndpointSlice)$/.test(kind ?? '');
}

/**
 * Waits for the simulated processes that are still starting, so that a test can connect to a pod that it has waited
 * for. The cluster does not wait, and routes to a pod without a readiness probe meanwhile.
 */
async function waitForProcesses(fabric: Fabric, deadline: Deadline): Promise<void> {
  const startingMs = fabric.startingMs?.() ?? 0;
  if (startingMs > 0) await deadline.sleep(startingMs + listeningMs);
}

/** What a wait is still waiting for. */
interface Blocker {
  readonly why: string;
  readonly last?: KubernetesObject;
}

/** Polls `find` until it returns no blocker. An unavailable API also counts as a blocker. */
async function waitWhileObstructed(
  { parts: { fabric, bridge } }: ProgramClient,
  what: string,
  { timeoutMs = waitTimeoutMs }: WaitOptions,
  find: (deadline: Deadline) => Promise<Blocker | null>,
): Promise<void> {
  let blocker: Blocker = { why: noReply };
  const isClear = await waitUntil(new Deadline(fabric, timeoutMs), async (remainingMs) => {
    try {
      const found = await find(new Deadline(fabric, remainingMs));
      blocker = found ?? blocker;
      return found === null;
    } catch (error: unknown) {
      if (bridge.isClosed) throw serviceUnavailable(stoppedText(what));
      if (!isOutage(error)) throw error;
      if (!blocker.why.endsWith(noReply)) blocker = { ...blocker, why: `${blocker.why}; since then, ${noReply}` };
      return false;
    }
  });
  if (!isClear) throw new WaitTimeoutError(what, timeoutMs, blocker.last, blocker.why);
}

/**
 * Returns whether a condition is True and the status belongs to the current generation. After a change, a Deployment
 * keeps its old conditions for a moment.
 */
export function hasCondition(object: KubernetesObject, type: string): boolean {
  const status = (
    object as { status?: { conditions?: { type: string; status: string }[]; observedGeneration?: number } }
  ).status;
  const generation = object.metadata.generation ?? 0;
  if (status?.observedGeneration !== undefined && status.observedGeneration < generation) return false;
  return status?.conditions?.some((condition) => condition.type === type && condition.status === 'True') ?? false;
}

/** Emits null after `timeoutMs` of the fabric's time. */
function expiry(fabric: Fabric, timeoutMs: number): Observable<null> {
  return new Observable((subscriber) => fabric.after(timeoutMs, () => subscriber.next(null)));
}
