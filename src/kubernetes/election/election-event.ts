/** Records the event `LeaderElection` about the Lease of a new leader, as client-go does. */

import type { StreamContext } from '../../runtime/actor/actor.ts';
import { type Flow, sleep } from '../../runtime/actor/flow.ts';
import type { ApiAnswer, ApiServerClient, RequestSubject } from '../client/api-client.ts';
import { leases } from '../client/lease-write.ts';
import { EventRecorder } from '../kinds/event/event-recorder.ts';

const events = { group: '', version: 'v1', resource: 'events' };
const namespace = 'kube-system';
const timeoutMs = 5_000;
const pausesMs = [5, 20, 100, 500, 2_000, 10_000];

/** Gives up after some attempts, because nothing depends on the event. */
export function* recordElection(
  leaseName: string,
  holder: string,
  api: ApiServerClient,
  { now, random }: Pick<StreamContext, 'now' | 'random'>,
): Flow<void> {
  const { wallMs } = now();
  const lease = yield* insist(api, { verb: 'get', resource: leases, namespace, name: leaseName });
  if (lease?.type !== 'done') return;
  const write = new EventRecorder({ component: leaseName, host: '' }, random).record(
    {
      object: lease.object,
      fieldPath: '',
      type: 'Normal',
      reason: 'LeaderElection',
      message: `${holder} became leader`,
    },
    wallMs,
  );
  if (write?.type === 'create') yield* insist(api, { verb: 'create', resource: events, namespace, body: write.event });
}

/** The first leader may not have created its Lease yet. A conflict means that an earlier attempt has succeeded. */
function* insist(api: ApiServerClient, subject: RequestSubject): Flow<ApiAnswer | null> {
  for (const pauseMs of pausesMs) {
    const answer = yield* api.call(subject, timeoutMs);
    if (answer.type === 'done' || (answer.type === 'refused' && answer.status.code === 409)) return answer;
    yield* sleep(pauseMs);
  }
  return null;
}
