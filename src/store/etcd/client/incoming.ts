/**
 * Converts the responses of an external etcd into the result types of Threemaster's store. It maps etcd keys back to
 * store keys (key-space.ts), and drops keys that do not belong to this cluster.
 */
import { must } from '../../../base/assert.ts';
import type { Event } from '../../mvcc/event.ts';
import type { KeyValue, LeaseId, Revision } from '../../mvcc/key-value.ts';
import type { OperationResult, RangeResult } from '../../mvcc/transaction.ts';
import type { MessageOf } from '../codec.ts';
import type { keyValue, RangeResponse, ResponseOperation, TransactionResponse } from '../messages.ts';
import type { WatchResponse } from '../watch-messages.ts';
import type { KeySpace } from './key-space.ts';

type WireKeyValue = MessageOf<typeof keyValue>;

/**
 * Converts an etcd value to the store's encoding, which differs for objects that kube-apiserver wrote. Returns null if
 * the value cannot be read. The cluster then treats the key as absent.
 */
export type ValueReader = (key: string, value: Uint8Array) => Uint8Array | null;

/** Reads the keys and values of an etcd. */
export class Incoming {
  readonly #space: KeySpace;
  readonly #readValue: ValueReader;

  constructor(space: KeySpace, readValue: ValueReader) {
    this.#space = space;
    this.#readValue = readValue;
  }

  range({ keyValues, count, more }: RangeResponse): RangeResult {
    return { keyValues: this.#keyValues(keyValues), count, more };
  }

  results({ responses }: TransactionResponse): readonly OperationResult[] {
    return responses.map((response) => this.#result(response));
  }

  events({ events }: WatchResponse): readonly Event[] {
    return events.flatMap(({ type, keyValue: current, previous }): Event[] => {
      const found = this.#keyValue(must(current, 'an event has a key'));
      if (found === null) return [];
      const before = previous === null ? null : this.#keyValue(previous);
      return [{ type: type === 0 ? 'put' : 'delete', keyValue: found, previous: before }];
    });
  }

  #result({ range, put, deleteRange, transaction }: ResponseOperation): OperationResult {
    if (range !== null) return { type: 'range', range: this.range(range) };
    if (put !== null) return { type: 'put', previous: put.previous === null ? null : this.#keyValue(put.previous) };
    if (deleteRange !== null) {
      const { deleted, previous } = deleteRange;
      return { type: 'deleteRange', deleted, previous: this.#keyValues(previous) };
    }
    const nested = must(transaction, 'an operation has a result');
    return { type: 'transaction', succeeded: nested.succeeded, results: this.results(nested) };
  }

  #keyValues(found: readonly WireKeyValue[]): readonly KeyValue[] {
    return found.flatMap((each) => this.#keyValue(each) ?? []);
  }

  /** Returns null if the key belongs to another program, or if its value cannot be read. */
  #keyValue({ key, value, createRevision, modRevision, version, lease }: WireKeyValue): KeyValue | null {
    const inside = this.#space.inside(key);
    if (inside === null) return null;
    const read = value.length === 0 ? value : this.#readValue(inside, value);
    if (read === null) return null;
    return {
      key: inside,
      value: read,
      createRevision: createRevision as Revision,
      modRevision: modRevision as Revision,
      version,
      lease: lease as LeaseId,
    };
  }
}
