/**
 * Implements `Run.change` of `replay`: builds the trial (the seed, options and faults of a run) that repeats a recorded
 * run with a few changes, such as a lost message.
 */
import { type MessageChange, messageOf } from '../../engine/core/message-change.ts';
import { clusterFaults, type Trial, type TrialStep } from '../../engine/core/trial.ts';
import type { RunMessage } from './run-message.ts';

/** A change to a replayed run: a message is dropped, delayed or delivered first, or a member is killed. */
export type RunChange =
  | MessageChange
  /** Kills a member when the message with the number `at` has been sent, for `forMs` (default: 1,000). */
  | { readonly kill: { readonly member: string; readonly at: number; readonly forMs?: number } };

const killMs = 1_000;

/** Returns the number of the message at which a change takes effect. */
export function positionOfChange(change: RunChange): number {
  return 'kill' in change ? change.kill.at : messageOf(change);
}

/** `messages` are those of the run before the changes. */
export function changedTrial(
  trial: Trial,
  changes: readonly RunChange[],
  messages: readonly Pick<RunMessage, 'atMs'>[],
): Trial {
  const from = Math.min(...changes.map(positionOfChange));
  // A change renumbers all later messages, so a fault that waits for such a number would hit another moment. `moments`
  // maps each of these numbers to the time that its message had in the original run, and the fault begins then instead.
  const later = (clusterFaults(trial)?.steps ?? []).flatMap(({ message = 0 }) => {
    const atMs = messages[message - 1]?.atMs;
    return message <= from || atMs === undefined ? [] : [[message, atMs] as const];
  });
  const moments = [...new Map([...later, ...(trial.moments ?? [])])];
  return { ...trial, steps: [...trial.steps, ...changes.map(stepOf)], moments };
}

function stepOf(change: RunChange): TrialStep {
  if (!('kill' in change)) return change;
  const { member, at, forMs = killMs } = change.kill;
  return { message: at, kill: member, for: forMs };
}
