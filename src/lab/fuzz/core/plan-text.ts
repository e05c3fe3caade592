/**
 * Describes fault plans in words, for the reports of `fuzz` and `replay`. Each step begins with the name that its fault
 * has in a plan.
 */

import { markNames } from '../../../base/marks.ts';
import { sidesText } from '../../../cluster/faults/core/actions.ts';
import { faultNames } from '../../../cluster/faults/core/kinds.ts';
import type { FaultPlan, FaultStep } from '../../../cluster/faults/core/plan.ts';

type Fields = Readonly<Record<string, unknown>>;

export function planText({ steps }: FaultPlan): string {
  return steps.map(stepText).join(', then ');
}

/** Returns a step as words, such as `kill master-0 for 100ms after message 4709`. */
export function stepText({ message, at, when, skip = 0, times = 1, overlap, ...fault }: FaultStep): string {
  const words = actionText({ ...fault });
  if (message !== undefined) return `${words} after message ${message}`;
  if (when === undefined) return `${words} at ${timeText(at ?? 0)}`;
  const isMark = markNames.some((mark) => mark === when);
  const isDelayed = Number.parseFloat(String(at)) > 0;
  const start = isDelayed ? `, starting ${timeText(at)} after` : when.includes(' ') ? ' when' : ' after';
  const triggered = `${words}${start} ${isMark ? 'the mark ' : ''}${when}`;
  if (!when.includes(' sends ')) return times === 1 ? triggered : `${triggered}, up to ${times} times`;
  const several =
    overlap === false
      ? `from occurrence ${skip + 1}, up to ${times} times without overlap`
      : `occurrences ${skip + 1} to ${skip + times}`;
  const occurrences = times === 1 ? `occurrence ${skip + 1}` : several;
  return `${triggered} (${occurrences})`;
}

function actionText(fault: Fields): string {
  const name: string = faultNames.find((each) => each in fault) ?? '';
  const described = new Set([name, 'to', 'oneWay', 'chance', 'run', 'of']);
  const details = Object.entries(fault).flatMap(([field, value]) => {
    if (described.has(field) || value === undefined || value === false) return [];
    if (field === 'graceful') return 'gracefully';
    if (field === 'rate') return `at ${value} times the normal speed`;
    if (field === 'version') return `to version ${value}`;
    return `${field} ${/^(by|for|every|within)$/.test(field) ? timeText(value) : value}`;
  });
  return [name, objectText(name, fault), ...details].join(' ');
}

/** Returns what a fault hits, such as `30% of messages from master-0`. */
function objectText(name: string, { [name]: given, to, oneWay, chance = 1, run, of }: Fields): string {
  if (name === 'partition') return sidesText(given as readonly string[], oneWay === true);
  const [target = '', peers] = [given, to].map((each) => [each].flat().join(', '));
  const share = chance === 1 ? 'all' : `${Number((Number(chance) * 100).toPrecision(6))}% of`;
  if (/^(delay|drop|duplicate|reorder)$/.test(name) && target !== 'that request') {
    if (oneWay) return `${share} messages from ${target}${peers && ` to ${peers}`}`;
    return `${share} messages ${peers ? `between ${target} and ${peers}` : `to and from ${target}`}`;
  }
  if (name === 'failingDisk' || name === 'refuseWrites') return `${target} (${share} writes)`;
  if (name === 'slow') return `${target} (runs ${timeText(run)} of every ${timeText(of)})`;
  return oneWay ? `${target} (outgoing messages only)` : target;
}

/** Takes a duration of a plan, or a range of them. */
function timeText(value: unknown): string {
  return [value]
    .flat()
    .map((each) => (typeof each === 'number' ? `${each}ms` : each))
    .join(' to ');
}
