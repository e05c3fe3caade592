/** Adds changes to a test that has run. */

import type { Trial } from '../engine/failure.ts';
import { type MessageChange, messageOf } from '../engine/message-change.ts';
import type { FaultPlan } from '../faults/plan.ts';
import type { RunMessage } from './run-message.ts';

/** A change of a run: of a message, or a member that is killed. */
export type RunChange =
  | MessageChange
  /** Kills a member when the message with the number `at` has been sent, for `forMs` (default: 1,000). */
  | { readonly kill: { readonly member: string; readonly at: number; readonly forMs?: number } };

const killMs = 1_000;

/** Returns the number of the message at which a change takes effect. */
export function placeOfChange(change: RunChange): number {
  return 'kill' in change ? change.kill.at : messageOf(change);
}

/** `messages` are those of the run before the changes. */
export function changedTest(
  test: Trial,
  changes: readonly RunChange[],
  messages: readonly Pick<RunMessage, 'atMs'>[],
): Trial {
  const kills = changes.flatMap((change) => ('kill' in change ? [change.kill] : []));
  const placed = kills.map(({ member, at, forMs = killMs }) => ({ message: at, kill: member, for: forMs }));
  const former = test.placed?.steps ?? [];
  const from = Math.min(...changes.map(placeOfChange));
  // After the first change, messages have other numbers. So faults that come later keep their times.
  const later = former.flatMap(({ message = 0 }) => {
    const atMs = messages[message - 1]?.atMs;
    return message <= from || atMs === undefined ? [] : [[message, atMs] as const];
  });
  return {
    ...test,
    changes: [...test.changes, ...changes.flatMap((change) => ('kill' in change ? [] : [change]))],
    placed: planOf(test.placed, [...former, ...placed]),
    moments: [...later.filter(([number]) => !test.moments.some(([known]) => known === number)), ...test.moments],
  };
}

function planOf(former: FaultPlan | null, steps: FaultPlan['steps']): FaultPlan | null {
  return steps.length === 0 ? null : { ...former, steps };
}
