/** Records the event `LeaderElection` about the Lease of a new leader, as client-go does. */

import type { StreamContext } from '../../runtime/actor/actor.ts';
import { type Flow, sleep } from '../../runtime/actor/flow.ts';
import type { ApiOutcome, ApiServerClient, RequestSubject } from '../client/api-client.ts';
import { leases } from '../client/lease-write.ts';
import { EventRecorder } from '../kinds/event/event-recorder.ts';

const events = { group: '', version: 'v1', resource: 'events' };
const namespace = 'kube-system';
const pausesMs = [5, 20, 100, 500, 2_000, 10_000];

/** Gives up after some attempts, because nothing depends on the event. */
export function* recordElection(
  leaseName: string,
  holder: string,
  api: ApiServerClient,
  { now, random }: Pick<StreamContext, 'now' | 'random'>,
): Flow<void> {
  const { wallMs } = now();
  const lease = yield* createWithRetries(api, { verb: 'get', resource: leases, namespace, name: leaseName });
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
  if (write !== null) yield* createWithRetries(api, { verb: 'create', resource: events, namespace, body: write.event });
}

/** The first leader may not have created its Lease yet. A conflict means that an earlier attempt has succeeded. */
function* createWithRetries(api: ApiServerClient, subject: RequestSubject): Flow<ApiOutcome | null> {
  for (const pauseMs of pausesMs) {
    const reply = yield* api.call(subject);
    if (reply.type === 'done' || (reply.type === 'refused' && reply.status.code === 409)) return reply;
    yield* sleep(pauseMs);
  }
  return null;
}
