/** Reads the log of a container, as `kubectl logs` does. */
import { EMPTY, endWith, firstValueFrom, Observable, race, startWith, switchMap, toArray } from 'rxjs';
import { assert } from '../../base/assert.ts';
import { concatBytes, utf8Text } from '../../base/bytes.ts';
import { stoppedText, timedOutText } from '../../base/wait-messages.ts';
import { badRequest, serviceUnavailable } from '../../kubernetes/api/status-errors.ts';
import { isOutage, requestTimeoutMs, retryDelayMs } from '../../kubernetes/client/attempts.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { ResourceRequest } from '../../kubernetes/protocol/apiserver.ts';
import { silentKubeletText } from '../../kubernetes/protocol/kubelet.ts';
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
/** How long a kubelet may be down or silent, unless the caller says how long it can wait. That covers a restart. */
const kubeletTimeoutMs = 5_000;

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
  const kubeletDeadline = new Deadline(clock, options.timeoutMs ?? kubeletTimeoutMs);
  const isFinal = ({ message }: Error): boolean =>
    message === stoppedText(`the log of pod/${name}`) ||
    (kubeletDeadline.hasPassed && message.endsWith(silentKubeletText));
  const isRetryable = (error: unknown): boolean => isOutage(error) && !isFinal(error as Error);
  const attempt = () => readOnce(api, clock, request, deadline, kubeletDeadline.timeoutMs);
  return clock.drive(retry(deadline, attempt, { isRetryable, minMs: retryDelayMs, maxMs: 1_000 }));
}

export function mainContainerOf({ metadata, spec }: Pod): string {
  return metadata.annotations?.[defaultContainer] ?? spec.containers[0]?.name ?? '';
}

/** Rejects at the deadline, or if the API server has responded and nothing follows for `silenceMs`. */
async function readOnce(
  api: ApiClient,
  clock: LogClock,
  request: ResourceRequest,
  deadline: Deadline,
  silenceMs: number,
): Promise<string> {
  const log = `the log of pod/${request.name}`;
  const expiry$ = (hasBegun: boolean) =>
    new Observable<never>((subscriber) => {
      const isSilence = hasBegun && silenceMs < deadline.remainingMs;
      const limitMs = isSilence ? silenceMs : deadline.timeoutMs;
      const text = hasBegun
        ? timedOutText(limitMs, log, silentKubeletText)
        : timedOutText(limitMs, `an API server to send ${log}`);
      return clock.after(isSilence ? silenceMs : deadline.remainingMs, () =>
        subscriber.error(serviceUnavailable(text)),
      );
    });
  const items$ = api.open(request).pipe(
    endWith(null),
    switchMap((item) => (item === null ? EMPTY : expiry$(true).pipe(startWith(item)))),
  );
  const items = await firstValueFrom(race(items$, expiry$(false)).pipe(toArray()));
  const [head] = items;
  assert(head?.type === 'head', 'a complete response has a head', { name: request.name });
  const bytes = concatBytes(items.flatMap((item) => (item.type === 'chunk' ? [item.bytes] : [])));
  if (head.status >= 400) objectIn({ ...head, warnings: [], bytes });
  return utf8Text(bytes);
}
