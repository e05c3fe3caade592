/**
 * Checks the writes that lock holders have made in the stress workloads `locks` and `elections`: the replies must agree
 * with the history of the store, and no write may follow one of a later holder. The fence (fencing token) of a holder
 * is the create revision of its lock key.
 */

export type WriteOutcome =
  | { readonly type: 'applied'; readonly revision: number }
  /** The holder was told that the write had no effect. */
  | { readonly type: 'refused' }
  | { readonly type: 'indeterminate' };

/** A change in the store. Its value is the name of the write, ` under `, and the fence of its holder. */
export interface AppliedWrite {
  readonly key: string;
  readonly value: string;
  readonly revision: number;
}

/** Returns the writes that were applied twice, or not as their outcome says. `outcomes` has the name of each write. */
export function checkOutcomes(outcomes: ReadonlyMap<string, WriteOutcome>, history: readonly AppliedWrite[]): string[] {
  const byName = Map.groupBy(history, (write) => partsOf(write).name);
  return [...outcomes].flatMap(([name, outcome]) => {
    const revisions = (byName.get(name) ?? []).map(({ revision }) => revision);
    const actual = revisions.length === 0 ? 'never applied' : `applied at revision ${revisions.join(' and ')}`;
    if (revisions.length > 1) return `${name} was ${actual}`;
    if (outcome.type === 'refused' && revisions.length > 0) return `${name} was definitely refused, but was ${actual}`;
    if (outcome.type !== 'applied' || revisions[0] === outcome.revision) return [];
    return `${name} was acknowledged at revision ${outcome.revision}, but was ${actual}`;
  });
}

/** Returns the writes that follow one of a later holder. This includes writes whose holder got no reply. */
export function checkFenceOrder(history: readonly AppliedWrite[]): string[] {
  return [...Map.groupBy(history, ({ key }) => key).values()].flatMap((writes) =>
    writes.flatMap((next, index) => {
      const last = writes[index - 1];
      if (last === undefined || partsOf(last).fence <= partsOf(next).fence) return [];
      return `${next.value} was applied at revision ${next.revision}, after ${last.value}`;
    }),
  );
}

function partsOf({ value }: AppliedWrite): { readonly name: string; readonly fence: number } {
  const [name = '', fence] = value.split(' under ');
  return { name, fence: Number(fence) };
}
