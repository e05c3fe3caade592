/**
 * The actions into which the steps of a fault plan are parsed. An action says what `FaultInjector` injects, and several
 * kinds of faults can have the same type of action: `delay` and `drop` both become `links`, for example.
 */

import type { PodChoice } from './pod-targets.ts';
import type { RolloutChoice } from './rollout-targets.ts';
import type { TargetChoice } from './targets.ts';

export type Targets = readonly TargetChoice[];

/** The effect of a network fault on messages. */
export interface LinkFault {
  readonly drop?: number;
  readonly delayMinMs?: number;
  readonly delayMaxMs?: number;
  readonly duplicate?: number;
  readonly reorder?: number;
}

/** A fault of the one request that has triggered its step. */
export interface RequestAction {
  readonly type: 'request';
  readonly copies: 0 | 1 | 2;
  readonly delayMs: number;
  /** Known once the request has been sent. */
  readonly sender?: string;
}

export type PlannedAction =
  | RequestAction
  | { readonly type: 'kill' | 'pause' | 'drain' | 'removeMasters'; readonly targets: Targets }
  /** The targets run for `runMs` in each period of `ofMs`. */
  | { readonly type: 'slow'; readonly targets: Targets; readonly runMs: number; readonly ofMs: number }
  | { readonly type: 'isolate'; readonly targets: Targets; readonly oneWay: boolean }
  | { readonly type: 'partition'; readonly groups: readonly Targets[]; readonly oneWay: boolean }
  | {
      readonly type: 'links';
      readonly targets: Targets;
      /** Null for all others. */
      readonly to: Targets | null;
      readonly oneWay: boolean;
      readonly fault: LinkFault;
    }
  | {
      readonly type: 'disk';
      readonly targets: Targets;
      readonly slowerByMs: number;
      readonly isFull: boolean;
      /** The probability that a write fails. */
      readonly failure: number;
    }
  | { readonly type: 'clock'; readonly targets: Targets; readonly offsetMs: number; readonly rate: number }
  | { readonly type: 'refuseWrites'; readonly targets: Targets; readonly chance: number }
  | { readonly type: 'delayWatches'; readonly targets: Targets; readonly minMs: number; readonly maxMs: number }
  | { readonly type: 'upgrade'; readonly targets: Targets; readonly version: string; readonly graceful?: true }
  | { readonly type: 'compact' }
  | { readonly type: 'deletePods'; readonly pods: readonly PodChoice[]; readonly isGraceful?: boolean }
  | { readonly type: 'rollout'; readonly controllers: readonly RolloutChoice[] }
  | { readonly type: 'addMasters'; readonly count: number };

export function choicesOf(action: PlannedAction): Targets {
  if (action.type === 'partition') return action.groups.flat();
  if (action.type === 'links') return [...action.targets, ...(action.to ?? [])];
  return 'targets' in action ? action.targets : [];
}

/** Replaces each target of an action. */
export function withChoices(action: PlannedAction, replace: (choice: TargetChoice) => TargetChoice): PlannedAction {
  const replaced = (targets: Targets): Targets => targets.map(replace);
  if (action.type === 'partition') return { ...action, groups: action.groups.map(replaced) };
  if (action.type === 'links')
    return { ...action, targets: replaced(action.targets), to: action.to && replaced(action.to) };
  return 'targets' in action ? { ...action, targets: replaced(action.targets) } : action;
}

/** Replaces the target `that member` by a name. */
export function aimedAt(action: PlannedAction, member: string): PlannedAction {
  if (action.type === 'request') return { ...action, sender: member };
  return withChoices(action, (each) =>
    each.type === 'concerned' ? { type: 'name', name: each.part === '' ? member : `${member}/${each.part}` } : each,
  );
}

/** Returns the sides of a partition, such as `a | b, c`. */
export function sidesText(groups: readonly (string | readonly string[])[], oneWay: boolean): string {
  const sides = groups.map((group) => [group].flat().join(', '));
  return oneWay ? `one-way from ${sides.join(' to ')}` : sides.join(' | ');
}
