/**
 * Moves amounts between accounts in the store. A transaction compares and writes two accounts, so each read of all
 * accounts must show the same sum.
 */
import { utf8 } from '../../../../src/base/bytes.ts';
import { prefixRange, singleKey } from '../../../../src/store/mvcc/key-range.ts';
import type { KeyValue } from '../../../../src/store/mvcc/key-value.ts';
import { type Compare, putOperation, type Transaction } from '../../../../src/store/mvcc/transaction.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { type Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../../src/tools/lab/stress/workload-invariant.ts';
import { textOf } from '../../../cluster/api/store-client.ts';
import type { Workload, WorkloadContext } from '../context.ts';

const accounts = 4;
const amountMax = 1_000;
/** The longest time between the read and the write of a transfer, in which other clients can come first. */
const thinkMs = 100;

export class Transfers implements Workload {
  readonly #context: WorkloadContext;
  readonly #invariant: WorkloadInvariant;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#invariant = context.invariant('transfers keep the sum of all accounts');
  }

  async begin(): Promise<void> {
    const { cluster, prefix } = this.#context;
    const success = Array.from({ length: accounts }, (_, index) => putOperation(`${prefix}/${index}`, utf8('0')));
    await cluster.store.transaction({ compares: [], success, failure: [] });
  }

  async operate(client: number): Promise<OutcomeKind> {
    const { cluster } = this.#context;
    const random = this.#context.randomOf(client);
    const read = await this.#context.measure(() => this.#readAll());
    if (read.type !== 'done') return read.type;
    const [from, to] = random.shuffle(read.value);
    await cluster.sleep(random.fraction() * thinkMs);
    if (from === undefined || to === undefined) return read.type;
    const transaction = transfer(from, to, random.integer(1, amountMax));
    return (await this.#context.measure(() => cluster.store.transaction(transaction))).type;
  }

  async judge(): Promise<readonly Finding[]> {
    const found = await this.#context.read(() => this.#readAll());
    return [this.#invariant.finding(found === null ? 'the store does not answer' : null)];
  }

  async clear(): Promise<void> {
    const { cluster, prefix } = this.#context;
    for (let index = 0; index < accounts; index += 1) await cluster.store.delete(`${prefix}/${index}`);
  }

  async #readAll(): Promise<readonly KeyValue[]> {
    const { cluster, prefix } = this.#context;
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
