/**
 * Computes how long a cluster had been free of faults and elections when a message was sent. Remarks in traces blame
 * the cluster for being late only after such a stable time, because a fault or an election can explain a delay or
 * clocks that disagree.
 */

import { countUpTo } from '../../../common/core/collections.ts';
import { isUser } from '../participants.ts';
import type { RunEvent, RunMessage } from '../run-message.ts';

/** Returns a function that tells for how long the members had had no fault and no election when a message was sent. */
export function stableTimeBefore(events: readonly RunEvent[] = []): (message: RunMessage) => number {
  let open = 0;
  const changes = events.flatMap(({ after, atMs, about, text }) => {
    if (about.split(', ').every(isUser)) return [];
    if (/^(\w+ begins|paused|killed)(:|$)/.test(text)) open += 1;
    if (/^(\w+ ends|resumed|restarted)(:|$)/.test(text)) open = Math.max(0, open - 1);
    return [{ after, sinceMs: open > 0 ? Infinity : atMs }];
  });
  return ({ number, atMs }) => {
    const last = changes[countUpTo(changes, number - 1, ({ after }) => after) - 1];
    return Math.max(0, atMs - (last?.sinceMs ?? -Infinity));
  };
}
