/** Reads the log of a container, as `kubectl logs` does. */
import { firstValueFrom, Observable, takeUntil, toArray } from 'rxjs';
import { concatBytes, utf8Text } from '../../base/bytes.ts';
import { timedOutText } from '../../base/wait-messages.ts';
import { badRequest, serviceUnavailable } from '../../kubernetes/api/status-errors.ts';
import { isOutage, requestTimeoutMs, retryDelayMs } from '../../kubernetes/client/attempts.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { ResourceRequest } from '../../kubernetes/protocol/apiserver.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { retry } from '../../waiting/retry.ts';
import type { ApiClient } from './api-client.ts';
import { type CallOptions, type Reference, remainderOf } from './api-options.ts';
import { buildRequest, objectIn } from './build-request.ts';

export interface PodLogOptions extends Reference, CallOptions {
  /** Default: the container that the annotation `kubectl.kubernetes.io/default-container` names, or the first one. */
  readonly container?: string;
  /** Reads the log from before the last restart of the container. */
  readonly previous?: boolean;
  /** Reads only this number of last lines. */
  readonly tailLines?: number;
}

export type LogClock = Pick<Fabric, 'after' | 'drive' | 'monotonicMs' | 'sleep'>;

const defaultContainer = 'kubectl.kubernetes.io/default-container';

/** Rejects with StatusError, for example if the container has not started yet. */
export async function readPodLog(
  api: ApiClient,
  clock: LogClock,
  reference: string,
  options: PodLogOptions,
): Promise<string> {
  const { namespace = 'default', previous = false, tailLines, timeoutMs = requestTimeoutMs } = options;
  const deadline = new Deadline(clock, timeoutMs);
  const whole = reference.includes('/') ? reference : `pod/${reference}`;
  const { info, name } = await api.referenceOf(whole, remainderOf(deadline));
  if (info.resource !== 'pods' || name === '')
    throw badRequest(`expected a pod such as pod/web-0, not ${JSON.stringify(reference)}`);
  const container =
    options.container ?? mainContainerOf(await api.get<Pod>(whole, { namespace, ...remainderOf(deadline) }));
  const tail = tailLines === undefined ? {} : { tailLines: String(tailLines) };
  const parameters = { container, previous: String(previous), ...tail };
  const request = buildRequest('get', info, { namespace }, { name, subresource: 'log', parameters });
  const policy = { isRetryable: isOutage, minMs: retryDelayMs, maxMs: 1_000 };
  return clock.drive(retry(deadline, () => readOnce(api, clock, request, deadline), policy));
}

function mainContainerOf({ metadata, spec }: Pod): string {
  return metadata.annotations?.[defaultContainer] ?? spec.containers[0]?.name ?? '';
}

async function readOnce(
  api: ApiClient,
  clock: LogClock,
  request: ResourceRequest,
  deadline: Deadline,
): Promise<string> {
  const expiry$ = new Observable((subscriber) => clock.after(deadline.remainingMs, () => subscriber.next(null)));
  const items = await firstValueFrom(api.open(request).pipe(takeUntil(expiry$), toArray()));
  const [head] = items;
  if (head?.type !== 'head' || deadline.hasPassed)
    throw serviceUnavailable(timedOutText(deadline.timeoutMs, `an API server to send the log of pod/${request.name}`));
  const bytes = concatBytes(items.flatMap((item) => (item.type === 'chunk' ? [item.bytes] : [])));
  if (head.status >= 400) objectIn({ ...head, warnings: [], bytes });
  return utf8Text(bytes);
}
