/** Reads, writes, swaps and deletes keys of the store. Each client uses a replica of its own. */
import { utf8 } from '../../../../src/base/bytes.ts';
import type { Random } from '../../../../src/base/random.ts';
import { prefixRange, singleKey } from '../../../../src/store/mvcc/key-range.ts';
import { putOperation, type Transaction } from '../../../../src/store/mvcc/transaction.ts';
import { storePath } from '../../../cluster/topology/names.ts';
import type { WorkloadContext } from '../context.ts';
import type { KeyAnswer, KeyCall } from '../histories.ts';
import { type KeyAccess, type SharedKey, uniqueValue } from './linearizable-keys.ts';

/** How long one replica is asked. */
const timeoutMs = 1_000;

export class RegisterAccess implements KeyAccess {
  readonly #context: WorkloadContext;

  constructor(context: WorkloadContext) {
    this.#context = context;
  }

  draw(register: SharedKey, random: Random): KeyCall {
    const { key, latest } = register;
    const draw = random.fraction();
    if (draw < 0.5) return { op: 'get', key };
    if (draw < 0.55) return { op: 'delete', key };
    const value = uniqueValue(register, random);
    return draw < 0.8 ? { op: 'put', key, value } : { op: 'cas', key, value, expected: latest };
  }

  run({ op, key, value = '', expected = null }: KeyCall, master: string): Promise<KeyAnswer> {
    const { store } = this.#context.cluster;
    const options = { replica: storePath(master), timeoutMs };
    if (op === 'get') return store.get(key, options);
    if (op === 'put') return store.put(key, value, options);
    return op === 'delete' ? store.delete(key, options) : store.transaction(swap(key, expected, value), options);
  }

  async clear(): Promise<void> {
    const range = prefixRange(`${this.#context.prefix}/`);
    const deletion = { type: 'deleteRange', range, previous: false } as const;
    await this.#context.cluster.store.transaction({ compares: [], success: [deletion], failure: [] });
  }
}

/** Writes `value` if the key has the expected value. Null means that the key must be absent. */
function swap(key: string, expected: string | null, value: string): Transaction {
  const range = singleKey(key);
  const compare =
    expected === null
      ? ({ type: 'createRevision', range, operator: '=', operand: 0 } as const)
      : ({ type: 'value', range, operator: '=', operand: utf8(expected) } as const);
  return { compares: [compare], success: [putOperation(key, utf8(value))], failure: [] };
}
