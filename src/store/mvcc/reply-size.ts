/**
 * Measures a reply and the work for it beforehand, so that a request that exceeds a limit changes nothing and copies no
 * value. The result decides which entries of a log are refused, so another rule needs another format of entries.
 */
import type { MvccFailure } from './failure.ts';
import { containsKey, isSingleKey, type KeyRange } from './key-range.ts';
import type { Keyspace } from './keyspace.ts';
import { examinedKeysMax, replyBytesMax } from './limits.ts';
import { type Operation, type RangeQuery, rangeQuery, type Transaction } from './transaction.ts';
import type { TransactionPlan } from './transaction-plan.ts';

type Put = Operation & { readonly type: 'put' };

/** What a key takes in a reply in addition to its name and value: its numbers, and the objects that hold it. */
const overheadBytes = 256;

/** Returns the bytes by which a key counts towards the size of a reply. */
export function returnedBytes(key: string, valueBytes: number): number {
  return key.length + valueBytes + overheadBytes;
}

export class ReplySize {
  readonly #keyspace: Keyspace;
  readonly #bytesMax: number;
  readonly #examinedMax: number;
  /** The earlier writes of the transaction, which its later reads see. */
  readonly #puts: Put[] = [];
  readonly #deletions: KeyRange[] = [];
  /** An upper bound of the size. */
  #bytes = 0;
  #examined = 0;

  /** `bytesMax` can lower the limit of the store. */
  constructor(keyspace: Keyspace, bytesMax: number) {
    this.#keyspace = keyspace;
    this.#bytesMax = Math.min(bytesMax, replyBytesMax);
    this.#examinedMax = examinedKeysMax + 2 * keyspace.liveKeys;
  }

  /** The limit that the request exceeds, or null. */
  get excess(): MvccFailure | null {
    if (this.#examined > this.#examinedMax) return { type: 'tooManyOperations', keysMax: this.#examinedMax };
    return this.#bytes > this.#bytesMax ? { type: 'replyTooLarge', bytes: this.#bytes } : null;
  }

  /** Adds the compares of all branches, because to choose among them is the work in question. */
  addCompares({ compares, success, failure }: Transaction): this {
    for (const { range } of compares) if (!isSingleKey(range)) this.#add(rangeQuery(range, { countOnly: true }), true);
    for (const branch of [success, failure])
      for (const operation of branch) if (operation.type === 'transaction') this.addCompares(operation.transaction);
    return this;
  }

  /** Adds the results of a plan that has passed `checkPlan`. */
  addPlan({ operations }: TransactionPlan): this {
    for (const operation of operations) {
      if (operation.type === 'range') this.#add(operation.query, true);
      else if (operation.type === 'put') this.#addPut(operation);
      else if (operation.type === 'deleteRange') {
        if (operation.previous) this.#add(rangeQuery(operation.range), true);
        this.#deletions.push(operation.range);
      } else this.addPlan(operation);
    }
    return this;
  }

  /** Adds the result of a request with a single query, whose revision can be read. */
  addRange(query: RangeQuery): this {
    if (!query.countOnly) this.#add(query, false);
    return this;
  }

  /** Measuring stops when the request is certain to be refused. */
  get #goesOn(): boolean {
    return this.#bytes <= replyBytesMax && this.#examined <= this.#examinedMax;
  }

  /** With `countsAll`, the keys behind the limit of the query are examined too, as they are for its `count`. */
  #add({ range, revision, limit, keysOnly, countOnly }: RangeQuery, countsAll: boolean): void {
    if (!this.#goesOn) return;
    const isCurrent = revision === 0;
    const deletions = isCurrent ? this.#deletions : [];
    let wanted = countOnly ? 0 : limit || Number.POSITIVE_INFINITY;
    this.#keyspace.scanStored(range, isCurrent ? null : revision, ({ key, value }) => {
      this.#examined += wanted > 0 ? 1 + deletions.length : 1;
      if (wanted > 0 && !deletions.some((deleted) => containsKey(deleted, key))) {
        this.#bytes += returnedBytes(key, keysOnly ? 0 : value.length);
        wanted -= 1;
      }
      return this.#goesOn && (countsAll || wanted > 0);
    });
    if (!isCurrent) return;
    this.#examined += this.#puts.length;
    for (const { key, value } of this.#puts)
      if (!countOnly && containsKey(range, key)) this.#bytes += returnedBytes(key, keysOnly ? 0 : value.length);
  }

  #addPut(put: Put): void {
    const previous = put.previous ? this.#keyspace.latestStored(put.key) : null;
    if (previous !== null) this.#bytes += returnedBytes(put.key, previous.value.length);
    this.#puts.push(put);
  }
}
