/** Writes events to the API one after another, so that many events at once do not delay the updates of statuses. */
import { type Flow, sleep } from '../../runtime/actor/flow.ts';
import type { GroupVersionResource } from '../api/group-version.ts';
import type { EventWrite } from '../kinds/event/event-recorder.ts';
import type { ApiOutcome, ApiServerClient } from './api-client.ts';

const events: GroupVersionResource = { group: '', version: 'v1', resource: 'events' };
const attemptsMax = 10;

/**
 * Writes all events. `next` returns the oldest event that has not been written. The flow ends when there is none. If no
 * API server answers for a long time, the event is dropped.
 */
export function* recordEvents(api: ApiServerClient, next: () => EventWrite | undefined, retryMs: number): Flow<void> {
  for (;;) {
    const write = next();
    if (write === undefined) return;
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      const response = yield* record(api, write);
      if (response.type !== 'unanswered') break;
      yield* sleep(retryMs);
    }
  }
}

function* record(api: ApiServerClient, write: EventWrite): Flow<ApiOutcome> {
  const place = { resource: events, namespace: write.namespace };
  if (write.type === 'create') return yield* api.call({ verb: 'create', body: write.event, ...place });
  const { name, patch: body } = write;
  return yield* api.call({ ...place, verb: 'patch', patch: 'merge', name, body });
}
