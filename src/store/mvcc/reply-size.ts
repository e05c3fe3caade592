/**
 * Measures a reply before it is made, so that a request whose reply would be too large changes nothing and copies no
 * value. The size decides which entries of a log are refused, so another rule needs another format of entries.
 */
import { containsKey, type KeyRange } from './key-range.ts';
import type { Keyspace } from './keyspace.ts';
import type { Operation, RangeQuery } from './transaction.ts';
import { rangeQuery } from './transaction.ts';
import type { TransactionPlan } from './transaction-plan.ts';

type Put = Operation & { readonly type: 'put' };

/** What a key takes in a reply in addition to its name and value: its numbers, and the objects that hold it. */
const overheadBytes = 256;

/** Returns the bytes by which a key counts towards the size of a reply. */
export function returnedBytes(key: string, valueBytes: number): number {
  return key.length + valueBytes + overheadBytes;
}

export class ReplySize {
  /** An upper bound of the size. It is incomplete once it is above `bytesMax`, because measuring stops there. */
  bytes = 0;
  readonly #keyspace: Keyspace;
  readonly #bytesMax: number;
  /** The earlier writes of the transaction, which its later reads see. */
  readonly #puts: Put[] = [];
  readonly #deletions: KeyRange[] = [];

  constructor(keyspace: Keyspace, bytesMax: number) {
    this.#keyspace = keyspace;
    this.#bytesMax = bytesMax;
  }

  /** Adds the results of a plan that has passed `checkPlan`. */
  addPlan({ operations, nested }: TransactionPlan): this {
    let nestedIndex = 0;
    for (const operation of operations) {
      if (this.bytes > this.#bytesMax) break;
      if (operation.type === 'range') this.addRange(operation.query);
      else if (operation.type === 'put') this.#addPut(operation);
      else if (operation.type === 'deleteRange') {
        if (operation.previous) this.addRange(rangeQuery(operation.range));
        this.#deletions.push(operation.range);
      } else {
        this.addPlan(nested[nestedIndex] as TransactionPlan);
        nestedIndex += 1;
      }
    }
    return this;
  }

  /** Adds the result of a query whose revision can be read. */
  addRange({ range, revision, limit, keysOnly, countOnly }: RangeQuery): this {
    if (countOnly) return this;
    const isCurrent = revision === 0;
    const deletions = isCurrent ? this.#deletions : [];
    let count = 0;
    this.#keyspace.scanStored(range, isCurrent ? null : revision, ({ key, value }) => {
      if (deletions.length > 0 && deletions.some((deleted) => containsKey(deleted, key))) return true;
      this.bytes += returnedBytes(key, keysOnly ? 0 : value.length);
      count += 1;
      return count !== limit && this.bytes <= this.#bytesMax;
    });
    for (const { key, value } of this.#puts)
      if (isCurrent && containsKey(range, key)) this.bytes += returnedBytes(key, keysOnly ? 0 : value.length);
    return this;
  }

  #addPut(put: Put): void {
    const previous = put.previous ? this.#keyspace.latestStored(put.key) : null;
    if (previous !== null) this.bytes += returnedBytes(put.key, previous.value.length);
    this.#puts.push(put);
  }
}
