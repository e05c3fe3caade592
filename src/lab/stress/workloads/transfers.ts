/**
 * The built-in stress workload `transfers`. Moves amounts between accounts in the store. A transaction compares and
 * writes two accounts, so each read of all accounts must show the same sum.
 */

import { utf8 } from '../../../base/bytes.ts';
import { Random } from '../../../base/random.ts';
import { textOf } from '../../../store/client/store-client.ts';
import { prefixRange, singleKey } from '../../../store/mvcc/key-range.ts';
import type { KeyValue } from '../../../store/mvcc/key-value.ts';
import { type Compare, putOperation, type Transaction } from '../../../store/mvcc/transaction.ts';
import type { Attempt } from '../../common/attempt.ts';
import { Workload } from '../workload.ts';

const accounts = 4;
const amountMax = 1_000;
/** The longest time between the read and the write of a transfer, in which other clients can come first. */
const thinkMs = 100;

export class Transfers extends Workload {
  readonly #invariant = this.invariant('transfers keep the sum of all accounts');

  override async begin(): Promise<void> {
    const success = Array.from({ length: accounts }, (_, index) => putOperation(`${this.prefix}/${index}`, utf8('0')));
    await this.cluster.store.transaction({ compares: [], success, failure: [] });
  }

  async operate(_client: number, random: Random): Promise<Attempt<unknown>> {
    const read = await this.measure(() => this.#readAll());
    if (read.type !== 'done') return read;
    const [from, to] = random.shuffle(read.value);
    await this.cluster.sleep(random.fraction() * thinkMs);
    if (from === undefined || to === undefined) return read;
    return this.measure(() => this.cluster.store.transaction(transfer(from, to, random.integer(1, amountMax))));
  }

  override async judge(): Promise<void> {
    if ((await this.read(() => this.#readAll())) === null) this.#invariant.doubt = 'the store does not respond';
  }

  async #readAll(): Promise<readonly KeyValue[]> {
    const { cluster, prefix } = this;
    const { keyValues } = await cluster.store.range(prefixRange(`${prefix}/`));
    const sum = keyValues.reduce((total, account) => total + Number(textOf(account)), 0);
    if (sum !== 0 || keyValues.length !== accounts)
      this.#invariant.note(`${prefix}/ has ${keyValues.length} accounts with the sum ${sum}, not ${accounts} with 0`);
    return keyValues;
  }
}

/** Returns a transaction that only succeeds if both accounts are unchanged. */
function transfer(from: KeyValue, to: KeyValue, amount: number): Transaction {
  const unchanged = ({ key, modRevision }: KeyValue): Compare => ({
    type: 'modRevision',
    range: singleKey(key),
    operator: '=',
    operand: modRevision,
  });
  const add = (account: KeyValue, added: number) =>
    putOperation(account.key, utf8(`${Number(textOf(account)) + added}`));
  return { compares: [unchanged(from), unchanged(to)], success: [add(from, -amount), add(to, amount)], failure: [] };
}
