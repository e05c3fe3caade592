import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import type { JsonObject, Mutable } from '../../../src/kubernetes/api/json/json.ts';
import { singleKey } from '../../../src/store/mvcc/key-range.ts';
import { putOperation, rangeQuery } from '../../../src/store/mvcc/transaction.ts';
import type { Harness, Tree } from './harness.ts';

/**
 * Changes the stored object at `key` as if an earlier version had written it. Only API servers that start afterwards
 * notice it.
 */
export function age(harness: Harness, key: string, change: (object: Tree) => void): void {
  const { mvcc } = harness.store;
  const found = mvcc.range(rangeQuery(singleKey(key)));
  if (found.type !== 'range') throw new Error(found.type);
  const object = JSON.parse(utf8Text(found.keyValues[0]?.value as Uint8Array)) as Mutable<JsonObject>;
  change(object);
  const forget = { type: 'deleteRange', range: singleKey('/threemaster/defaults'), previous: false } as const;
  const success = [putOperation(key, utf8(JSON.stringify(object))), forget];
  mvcc.transact({ compares: [], success, failure: [] });
}
