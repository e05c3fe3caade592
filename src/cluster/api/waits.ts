/** Waits for the state of an object, like `kubectl wait`. The wait continues at another API server when one fails. */

import { filter, firstValueFrom, map, Observable, race } from 'rxjs';
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { KubeObject } from '../../kubernetes/api/object-meta.ts';
import { redactSecret } from '../../kubernetes/api/redaction.ts';
import { isNotFound } from '../../kubernetes/api/status-errors.ts';
import { settlingResources, unsettled } from '../../kubernetes/kinds/unsettled.ts';
import type { Fabric } from '../fabric/fabric.ts';
import type { ApiClient, Reference } from './api-client.ts';

export interface WaitOptions extends Reference {
  readonly timeoutMs?: number;
}

/** The name of a condition that must be True, or a function that returns true for the awaited state. */
export type WaitCondition<T = KubernetesObject> = string | ((object: T) => boolean);

/** The awaited condition was not met in time. */
export class WaitTimeoutError extends Error {
  /** The last known state of the object, or undefined if it was never seen. A Secret has no values here. */
  readonly last: KubernetesObject | undefined;

  constructor(what: string, timeoutMs: number, last: KubernetesObject | undefined) {
    super(
      `${what} did not come true within ${timeoutMs} ms; last status: ${JSON.stringify((last as { status?: unknown } | undefined)?.status ?? null)}`,
    );
    this.name = 'WaitTimeoutError';
    this.last = redactSecret(last);
  }
}

const waitTimeoutMs = 60_000;
const pollMs = 20;

/** Resolves with the object when the condition is met. Rejects with WaitTimeoutError. */
export async function waitForObject(
  api: ApiClient,
  fabric: Fabric,
  reference: string,
  condition: WaitCondition,
  options: WaitOptions = {},
): Promise<KubernetesObject> {
  const { timeoutMs = waitTimeoutMs } = options;
  const slash = reference.indexOf('/');
  const holds =
    typeof condition === 'string' ? (object: KubernetesObject) => hasCondition(object, condition) : condition;
  let last: KubernetesObject | undefined;
  const matches = api.watch(reference.slice(0, slash), { ...options, name: reference.slice(slash + 1) }).pipe(
    filter(({ type }) => type === 'ADDED' || type === 'MODIFIED'),
    map(({ object }) => (last = object)),
    filter(holds),
  );
  const found = await fabric.drive(firstValueFrom(race(matches, expiry(fabric, timeoutMs))));
  if (found !== null) return found;
  throw new WaitTimeoutError(
    `${reference} ${typeof condition === 'string' ? condition : 'condition'}`,
    timeoutMs,
    last,
  );
}

/** Resolves when no object with that name exists. Rejects with WaitTimeoutError. */
export async function waitUntilDeleted(
  api: ApiClient,
  fabric: Fabric,
  reference: string,
  { timeoutMs = waitTimeoutMs, ...where }: WaitOptions = {},
): Promise<void> {
  const endMs = fabric.monotonicMs() + timeoutMs;
  for (;;) {
    const last = await api.get(reference, where).catch((error: unknown) => {
      if (isNotFound(error)) return undefined;
      throw error;
    });
    if (last === undefined) return;
    if (fabric.monotonicMs() >= endMs) throw new WaitTimeoutError(`the end of ${reference}`, timeoutMs, last);
    await fabric.sleep(pollMs);
  }
}

/**
 * Resolves when all workloads and pods have reached their desired state; see src/kubernetes/kinds/unsettled.ts. Rejects
 * with WaitTimeoutError. Its message names those that have not.
 */
export async function waitUntilSettled(
  api: ApiClient,
  fabric: Fabric,
  { timeoutMs = waitTimeoutMs }: Pick<WaitOptions, 'timeoutMs'> = {},
): Promise<void> {
  const endMs = fabric.monotonicMs() + timeoutMs;
  for (;;) {
    const fault = await firstUnsettled(api);
    if (fault === null) return;
    if (fabric.monotonicMs() >= endMs) throw new WaitTimeoutError(`rest: ${fault}:`, timeoutMs, undefined);
    await fabric.sleep(pollMs);
  }
}

async function firstUnsettled(api: ApiClient): Promise<string | null> {
  for (const resource of settlingResources) {
    const fault = unsettled(resource, (await api.list(resource)) as readonly KubeObject[]);
    if (fault !== null) return fault;
  }
  return null;
}

/**
 * Returns whether a condition is True and the status belongs to the present generation. After a change, a Deployment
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
