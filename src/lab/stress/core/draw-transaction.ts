/**
 * Draws random store transactions on a few keys for the stress workload `ranges`, with every kind of compare and every
 * option of a write.
 */

import { utf8 } from '../../../base/bytes.ts';
import type { Random } from '../../../base/random.ts';
import { type KeyRange, prefixRange, singleKey } from '../../../store/mvcc/key-range.ts';
import type { KeyValue } from '../../../store/mvcc/key-value.ts';
import {
  type Compare,
  type Operation,
  putOperation,
  rangeQuery,
  type Transaction,
} from '../../../store/mvcc/transaction.ts';

const keyCount = 3;

/** The compares have the numbers of a key in `known`, or ones beside them. `value` must be new. */
export function drawTransaction(
  prefix: string,
  known: readonly KeyValue[],
  value: string,
  random: Random,
): Transaction {
  const drawKey = (): string => `${prefix}${random.integer(1, keyCount)}`;
  const drawRange = (key: string): KeyRange => (random.chance(0.25) ? prefixRange(prefix) : singleKey(key));
  const drawCompare = (): Compare => {
    const key = drawKey();
    const stored = known.find((each) => each.key === key);
    const type = random.pick(['value', 'version', 'createRevision', 'modRevision', 'lease'] as const);
    const test = { range: drawRange(key), operator: random.pick(['=', '!=', '<', '>'] as const) };
    if (type === 'value') return { type, ...test, operand: stored?.value ?? utf8(value) };
    return { type, ...test, operand: Math.max(0, (stored?.[type] ?? 0) + random.pick([-1, 0, 0, 1])) };
  };
  const drawOperation = (branch: string): Operation => {
    const key = drawKey();
    const previous = random.chance(0.5);
    const draw = random.fraction();
    if (draw < 0.15) return { type: 'deleteRange', range: drawRange(key), previous };
    if (draw < 0.3) return { type: 'range', query: rangeQuery(drawRange(key), { countOnly: random.chance(0.3) }) };
    if (draw < 0.4) return putOperation(key, utf8(''), { previous, ignoreValue: true });
    return putOperation(key, utf8(`${value} ${branch}`), { previous, ignoreLease: draw < 0.5 });
  };
  const compares = Array.from({ length: random.integer(1, 2) }, drawCompare);
  return { compares, success: [drawOperation('success')], failure: [drawOperation('failure')] };
}
