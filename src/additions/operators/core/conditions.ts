/**
 * Tells status conditions that describe the current state of an object from those that only record its past.
 * end-state.ts does not count a difference in the latter as a failure of the operator.
 */

import type { JsonObject } from '../../../kubernetes/api/json/json.ts';
import { conditionsOf } from './compared-fields.ts';
import type { Changes } from './object-history.ts';

/** The conditions of an object after each of its changes. */
type Lists = readonly (readonly JsonObject[])[];

/**
 * Whether a condition that differs between two runs only records the past: it is an earlier entry of a list that is
 * used as a log, it is new and False, or it is left over from a phase that the operator has not seen this time.
 */
export function isPastCondition(type: string, usualChanges: Changes, foundChanges: Changes): boolean {
  const usual = usualChanges.map(({ object }) => conditionsOf(object));
  const found = foundChanges.map(({ object }) => conditionsOf(object));
  const latest = (lists: Lists): unknown => lists.at(-1)?.at(-1)?.['type'];
  const current = (lists: Lists): JsonObject | undefined => lists.at(-1)?.find((each) => each['type'] === type);
  const isEarlier = latest(usual) === latest(found) && latest(found) !== type;
  if (repeatsTypes(usual) || repeatsTypes(found)) return isEarlier;
  const statuses = (lists: Lists): unknown[] =>
    lists.flat().flatMap((each) => (each['type'] === type ? [each['status']] : []));
  const wasPhase = statuses(usual)[0] === 'True' && current(usual)?.['status'] === 'False';
  if (current(usual) !== undefined) return wasPhase && statuses(found).length === 0;
  return current(found)?.['status'] === 'False' || (isEarlier && onlyGrows(usual));
}

function repeatsTypes(lists: Lists): boolean {
  return lists.some((list) => new Set(list.map(({ type }) => type)).size < list.length);
}

/** Whether a condition is added for each phase, and those of former phases stay True. */
function onlyGrows(lists: Lists): boolean {
  const lengths = new Set(lists.map(({ length }) => length));
  return lengths.has(1) && lengths.has(2) && lists.flat().every(({ status }) => status === 'True');
}
