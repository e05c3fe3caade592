/**
 * Implements `cluster.why`: requests the subresource `why` of an object, in which an API server explains how the object
 * reached its current state.
 */
import type { Why } from '../../control-plane/why/why.ts';
import { Deadline, type WaitClock } from '../../waiting/deadline.ts';
import type { ApiClient } from './api-client.ts';
import { type CallOptions, type Reference, remainderOf } from './api-options.ts';
import { buildRequest } from './build-request.ts';

export interface WhyOptions extends Reference, CallOptions {
  /** Only includes the steps of the last `sinceMs` milliseconds. Default: the whole retained history. */
  readonly sinceMs?: number;
}

export async function explain(api: ApiClient, clock: WaitClock, reference: string, options: WhyOptions): Promise<Why> {
  const deadline = options.timeoutMs === undefined ? null : new Deadline(clock, options.timeoutMs);
  const { info, name } = await api.referenceOf(reference, remainderOf(deadline));
  const { sinceMs } = options;
  const since = sinceMs === undefined ? {} : { sinceSeconds: String(Math.max(1, Math.ceil(sinceMs / 1_000))) };
  const parameters = { output: 'json', ...since };
  const reply = await api.request(
    buildRequest('get', info, options, { name, subresource: 'why', parameters }),
    remainderOf(deadline),
  );
  return reply as unknown as Why;
}
