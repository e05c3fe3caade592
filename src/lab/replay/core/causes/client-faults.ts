/** A fault on the link of a client acts outside of the recorded messages, so only its events tell of it. */

import { countUpTo, groupBy } from '../../../common/core/collections.ts';
import { isProgram } from '../places.ts';
import type { RunEvent, RunMessage } from '../run-message.ts';

/** Returns a function that tells whether a reply was sent to a client while it had a fault of this kind. */
export function duringClientFault(events: readonly RunEvent[], kind: 'drop' | 'delay'): (reply: RunMessage) => boolean {
  const open = new Map<string, number>();
  const changes = events.flatMap(({ about, text, after }) => {
    const step = text === `${kind} begins` ? 1 : text === `${kind} ends` ? -1 : 0;
    return (step === 0 ? [] : about.split(', ').filter(isProgram)).map((client) => {
      const count = (open.get(client) ?? 0) + step;
      open.set(client, count);
      return { client, after, count };
    });
  });
  const ofClient = groupBy(changes, ({ client }) => client);
  return ({ to, number }) => {
    const own = ofClient.get(to) ?? [];
    return (own[countUpTo(own, number - 1, ({ after }) => after) - 1]?.count ?? 0) > 0;
  };
}
