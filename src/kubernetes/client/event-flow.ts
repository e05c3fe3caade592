/**
 * Writes Kubernetes Events to the API one after another, so that many events at once do not delay the updates of
 * statuses.
 */
import { type Flow, sleep } from '../../runtime/actor/flow.ts';
import type { GroupVersionResource } from '../api/group-version.ts';
import type { EventWrite } from '../kinds/event/event-recorder.ts';
import type { ApiOutcome, ApiServerClient, RequestSubject } from './api-client.ts';

const events: GroupVersionResource = { group: '', version: 'v1', resource: 'events' };
const attemptsMax = 10;

/**
 * Writes all events. `next` returns the oldest event that has not been written. The flow ends when there is none. If no
 * API server responds for a long time, the event is dropped.
 */
export function* recordEvents(api: ApiServerClient, next: () => EventWrite | undefined, retryMs: number): Flow<void> {
  for (;;) {
    const write = next();
    if (write === undefined) return;
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      const response = yield* writeEvent(write, (subject) => api.call(subject));
      if (response.type !== 'unanswered') break;
      yield* sleep(retryMs);
    }
  }
}

/** Raises the count of an Event, or creates it if it does not exist. */
export function* writeEvent(write: EventWrite, call: (subject: RequestSubject) => Flow<ApiOutcome>): Flow<ApiOutcome> {
  const { namespace, name, event, patch } = write;
  if (patch !== null) {
    const outcome = yield* call({ verb: 'patch', resource: events, namespace, name, patch: 'merge', body: patch });
    if (outcome.type !== 'refused' || outcome.status.code !== 404) return outcome;
  }
  return yield* call({ verb: 'create', resource: events, namespace, body: event });
}
