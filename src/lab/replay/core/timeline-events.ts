/**
 * Converts the entries of a `Timeline` (kills, partitions and other cluster events) into events between the recorded
 * messages of the same run, for the trace of a failed Vitest test.
 */

import type { TimelineEntry } from '../../../cluster/reports/core/timeline-entry.ts';
import { countUpTo } from '../../common/core/collections.ts';
import { pathOfTarget } from './participants.ts';
import type { RunEvent, RunRecord } from './run-message.ts';

/** Leaves out elections if the messages show them. */
export function timelineEvents(entries: readonly TimelineEntry[], { messages }: RunRecord): readonly RunEvent[] {
  return entries
    .filter(({ type }) => type !== 'leader' || messages.length === 0)
    .map(({ atMs, about, text }) => ({
      after: countUpTo(messages, atMs, (message) => message.atMs),
      atMs,
      about: about.split(', ').map(pathOfTarget).join(', '),
      text,
    }));
}
