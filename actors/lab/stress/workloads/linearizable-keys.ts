/**
 * Reads and changes a few keys, and checks that the operations are linearizable. The time for the check grows with the
 * number of concurrent operations on a key, with the length of its history, and with writes of unknown outcome. So four
 * clients share a key, and change to a new key after a while.
 */
import type { Random } from '../../../../src/base/random.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import type { Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import type { Workload, WorkloadContext } from '../context.ts';
import type { KeyAnswer, KeyCall } from '../histories.ts';

/** One key during its use. */
export interface SharedKey {
  readonly key: string;
  operations: number;
  unclear: number;
  underWay: number;
  /** The last written value, as far as the clients know. Swaps expect this value. */
  latest: string | null;
}

/** How the clients use their keys. */
export interface KeyAccess {
  /** Chooses the next call. Each written value is unique. */
  draw(key: SharedKey, random: Random): KeyCall;
  /** `master` is the one that the client should ask. */
  run(call: KeyCall, master: string): Promise<KeyAnswer>;
  /** Removes all keys. */
  clear(): Promise<void>;
}

const clientsPerKey = 4;
const operationsPerKey = 400;
const unclearPerKey = 4;
/** A client that moves can bring news of a write to a master that has missed it. */
const moveChance = 0.1;

export class LinearizableKeys implements Workload {
  readonly #context: WorkloadContext;
  readonly #access: KeyAccess;
  readonly #keys: SharedKey[];
  /** How often each client has changed its master. */
  readonly #changes: number[];
  #made = 0;

  constructor(context: WorkloadContext, access: KeyAccess) {
    this.#context = context;
    this.#access = access;
    this.#keys = Array.from({ length: Math.ceil(context.clients / clientsPerKey) }, () => this.#next());
    this.#changes = Array.from({ length: context.clients }, () => 0);
  }

  async operate(client: number): Promise<OutcomeKind> {
    const index = Math.floor(client / clientsPerKey);
    const key = this.#keys[index] as SharedKey;
    const call = this.#access.draw(key, this.#context.randomOf(client));
    key.operations += 1;
    key.underWay += 1;
    const outcome = await this.#context.measure(() =>
      this.#context.histories.record(`${this.#context.name}-${client}`, call, () =>
        this.#access.run(call, this.#masterOf(client)),
      ),
    );
    key.underWay -= 1;
    if (outcome.type === 'done' && call.value !== undefined) key.latest = call.value;
    const moves = outcome.type !== 'done' || this.#context.randomOf(client).chance(moveChance);
    if (moves) this.#changes[client] = (this.#changes[client] ?? 0) + 1;
    if (outcome.type === 'unclear' && call.op !== 'get') key.unclear += 1;
    const isUsedUp = key.operations >= operationsPerKey || key.unclear >= unclearPerKey;
    if (isUsedUp && this.#keys[index] === key) this.#keys[index] = this.#next();
    if (this.#keys[index] !== key && key.underWay === 0) this.#context.histories.retire(key.key);
    return outcome.type;
  }

  /** The histories make the finding. */
  async judge(): Promise<readonly Finding[]> {
    return [];
  }

  clear(): Promise<void> {
    return this.#access.clear();
  }

  /**
   * The clients of a key ask different masters. Otherwise nobody would notice that one of them gives old answers.
   * After a failure, and now and then, a client asks the next master.
   */
  #masterOf(client: number): string {
    const masters = this.#context.cluster.masters();
    return masters[(client + (this.#changes[client] ?? 0)) % masters.length] ?? '';
  }

  #next(): SharedKey {
    this.#made += 1;
    const key = `${this.#context.prefix}/${this.#made}`;
    return { key, operations: 0, unclear: 0, underWay: 0, latest: null };
  }
}

/** Returns a new value for a key. */
export function uniqueValue({ operations }: SharedKey, random: Random): string {
  return `${operations}-${random.uint32().toString(36)}`;
}
