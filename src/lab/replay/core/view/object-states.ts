/**
 * Finds the values that the keys and objects of a message had before and after it, for the details of the selected row
 * in the trace viewer.
 */

import type { KeyVersion } from '../run-message.ts';
import type { ObjectReference, TraceRow } from './trace-view.ts';

export interface ObjectStates {
  readonly name: string;
  /** Says how the values relate to the message. */
  readonly caption: string;
  /** Null if the key does not exist. */
  readonly before: string | null;
  readonly after: string | null;
}

/** Leaves out the names that no key ever had, such as those of leases and ranges. */
export function objectStatesOf(
  row: TraceRow,
  histories: ReadonlyMap<string, readonly KeyVersion[]>,
): readonly ObjectStates[] {
  return (row.objects ?? []).flatMap((reference) => {
    const versions = histories.get(reference.name);
    return versions === undefined ? [] : { name: reference.name, ...statesOf(reference, row, versions) };
  });
}

type States = Omit<ObjectStates, 'name'>;

function statesOf(reference: ObjectReference, row: TraceRow, versions: readonly KeyVersion[]): States {
  const { number = 0, request = number } = row;
  if ('revision' in reference) {
    const index = versions.findLastIndex(({ revision }) => revision <= reference.revision);
    const version = versions[index];
    if (reference.type === 'read') return state('As read', version);
    if (version?.revision !== reference.revision) return state('No message shows this change. Before it', version);
    // A write without an effect is confirmed with the old revision, and a new watch begins with old changes.
    return version.seenIn < request ? state('Unchanged', version) : change('', versions[index - 1], version);
  }
  const index = versions.findLastIndex(({ seenIn }) => seenIn <= number);
  const next = versions[index + 1];
  return reference.type === 'attempt' && next !== undefined
    ? change('Its next change, which another write may have made. ', versions[index], next)
    : state('When the message was sent', versions[index]);
}

function state(when: string, version: KeyVersion | undefined): States {
  const value = version?.value ?? null;
  const caption = `${when}: ${value === null ? 'it does not exist' : `revision ${version?.revision}`}`;
  return { caption, before: value, after: value };
}

function change(lead: string, former: KeyVersion | undefined, { revision, value }: KeyVersion): States {
  const before = former?.value ?? null;
  const verb =
    value === null ? 'Deleted at' : before === null ? 'Created at' : `Changed from revision ${former?.revision} to`;
  return { caption: `${lead}${verb} revision ${revision}`, before, after: value };
}
