/** Many concurrent updates of one key, as a program starts them on threads and in simulation. */
import { expect } from 'vitest';
import { type Cluster, type KeyValue, textOf } from '../../../../src/index.ts';

export const increment = (found: KeyValue | undefined) => String(found ? Number(textOf(found)) + 1 : 1);

export function times<Result>(count: number, call: (index: number) => Result): Result[] {
  return Array.from({ length: count }, (_, index) => call(index));
}

/** Checks that all increments succeed, and that each has a value and a revision of its own. */
export async function expectAllCount({ store }: Cluster, updates: readonly Promise<KeyValue>[]): Promise<void> {
  const written = (await Promise.all(updates)).toSorted((left, right) => left.modRevision - right.modRevision);
  expect(written.map(textOf)).toEqual(times(updates.length, (index) => String(index + 1)));
  expect(new Set(written.map(({ modRevision }) => modRevision)).size).toBe(updates.length);
  expect(await store.get('key')).toMatchObject({ modRevision: written.at(-1)?.modRevision, version: updates.length });
}

/** Checks that the key counts each acknowledged increment once, and no refused one. Returns the errors. */
export async function expectTrueOutcomes(cluster: Cluster, updates: readonly Promise<KeyValue>[]) {
  const results = await Promise.allSettled(updates);
  const values = results.flatMap((result) => (result.status === 'fulfilled' ? [Number(textOf(result.value))] : []));
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
  const count = Number(textOf(await cluster.store.get('key', { timeoutMs: 60_000 })));
  expect(new Set(values).size).toBe(values.length);
  expect(count).toBeGreaterThanOrEqual(Math.max(...values));
  expect(count).toBeLessThanOrEqual(values.length + errors.filter(({ definite }) => !definite).length);
  return errors;
}
