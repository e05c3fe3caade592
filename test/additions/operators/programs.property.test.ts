/** Faults of programs are found again by their text, and equal ends of runs never differ. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { comparisonWith } from '../../../src/additions/operators/core/end-state.ts';
import { ObjectHistory, objectsAfter } from '../../../src/additions/operators/core/object-history.ts';
import {
  failoverActions,
  type OperatorFault,
  operatorGrammar,
} from '../../../src/additions/operators/core/operator-fault.ts';

const step = fc.nat(20);
const name = fc.stringMatching(/^[a-z0-9]([a-z0-9.:-]{0,12}[a-z0-9])?$/);
const point = fc.record({
  step,
  verb: fc.constantFrom('create', 'update', 'patch', 'delete', 'deletecollection'),
  resource: fc.constantFrom('secrets', 'sites', 'sites/status', 'pods/eviction'),
  object: fc.oneof(
    name,
    fc.tuple(name, name).map((parts) => parts.join('/')),
    name.map((each) => `default/${each}*`),
    fc.constant(''),
  ),
  time: fc.integer({ min: 1, max: 99 }),
});
const failover = { type: fc.constant('failover' as const), action: fc.constantFrom(...failoverActions) };
const fault: fc.Arbitrary<OperatorFault> = fc.oneof(
  fc.record({ ...failover, point }),
  fc.record({ ...failover, before: step }),
  fc.record({
    type: fc.constantFrom(...(['crashBefore', 'lostAnswer', 'refusal', 'throttling', 'conflict'] as const)),
    point,
  }),
  fc.record(
    { type: fc.constant('staleResource' as const), resource: fc.constant('sites'), after: step, deletion: point },
    { requiredKeys: ['type', 'resource', 'after'] },
  ),
  fc.record({ type: fc.constant('crashAfter' as const), point, downUntil: fc.option(step) }),
  fc.record({ type: fc.constant('droppedEvents' as const), resource: fc.constant('sites'), from: step, to: step }),
  fc.record({
    type: fc.constantFrom('staleCache' as const, 'staleServer' as const),
    after: step,
    step,
    change: fc.integer({ min: 1, max: 99 }),
  }),
);

test('the text of faults leads to the same faults', async () => {
  const property = fc.property(fc.array(fault, { minLength: 1, maxLength: 3 }), (faults) => {
    expect(operatorGrammar.parse(operatorGrammar.text(faults))).toEqual(faults);
  });
  await fc.assert(property, { seed: 1 });
});

/** A change of one of three secrets: its new size, or null for a deletion. */
const change = fc.record({ key: fc.constantFrom('a', 'b', 'c-1'), size: fc.option(fc.nat(3)), step: fc.nat(2) });

/** Plays the changes. Each run has its own uids, times and random ends of names. */
function endOf(changes: readonly { key: string; size: number | null }[], run: number) {
  const history = new ObjectHistory();
  history.step = 1;
  for (const [index, { key, size }] of changes.entries()) {
    const isRandom = key === 'c-1';
    const own = isRandom ? `c-x${run}` : key;
    const uid = `${run}0000000-0000-0000-0000-${String(index).padStart(12, '0')}`;
    const metadata = { name: own, namespace: 'default', uid, creationTimestamp: `2026-01-0${run}T00:00:00Z` };
    const object = { apiVersion: 'v1', kind: 'Secret', metadata, data: { size: btoa(`${size}`), run: btoa(uid) } };
    const at = `/registry/secrets/default/${own}`;
    const former = objectsAfter(history.changes).find((each) => each.key === at)?.object ?? null;
    if (size !== null || former !== null) history.take(at, index + 1, former, size === null ? null : object);
  }
  return history.changes;
}

test('runs with the same changes have the same end, and one with an additional object has not', async () => {
  const property = fc.property(fc.array(change, { maxLength: 12 }), (changes) => {
    const compare = comparisonWith(endOf(changes, 1), endOf(changes, 2));
    expect(compare(endOf(changes, 3))).toEqual([]);
    expect(compare(endOf([...changes, { key: 'd', size: 1 }], 3))).toHaveLength(1);
  });
  await fc.assert(property, { seed: 1 });
});
