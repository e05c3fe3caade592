/**
 * The built-in stress workloads `registers` and `objects`. Reads and changes a few keys, and checks that the operations
 * are linearizable. The time for the check grows with the number of concurrent operations on a key, with the length of
 * its history, and with writes of unknown outcome. So four clients share a key, and change to a new key after a while.
 */
import { utf8 } from '../../../base/bytes.ts';
import type { Random } from '../../../base/random.ts';
import { storePath } from '../../../cluster/topology/names.ts';
import type { KubernetesObject } from '../../../kubernetes/api/kubernetes-object.ts';
import { singleKey } from '../../../store/mvcc/key-range.ts';
import type { Compare } from '../../../store/mvcc/transaction.ts';
import { putOperation } from '../../../store/mvcc/transaction.ts';
import type { Attempt } from '../../common/attempt.ts';
import { unlessAbsent } from '../../common/attempt.ts';
import type { KeyAnswer, KeyCall } from '../histories.ts';
import { Workload } from '../workload.ts';

/** One key during its use. */
interface SharedKey {
  readonly key: string;
  operations: number;
  unclear: number;
  underWay: number;
  /** The last written value, as far as the clients know. Swaps expect this value. */
  latest: string | null;
}

type Holder = KubernetesObject & { readonly data?: { readonly value?: string } };

const clientsPerKey = 4;
const operationsPerKey = 400;
const indeterminatePerKey = 4;
/** A client that moves can bring news of a write to a master that has missed it. */
const moveChance = 0.1;
/** How long one replica is asked. */
const timeoutMs = 1_000;

abstract class LinearizableKeys extends Workload {
  #made = 0;
  readonly #keys = Array.from({ length: Math.ceil(this.clients / clientsPerKey) }, () => this.#next());
  /** The clients of a key ask different masters. Otherwise nobody would notice that one of them gives old replies. */
  readonly #turns = Array.from({ length: this.clients }, (_, client) => client);

  /** Chooses the next call. `value` is unique. */
  protected abstract draw(key: SharedKey, value: string, random: Random): KeyCall;

  protected abstract run(call: KeyCall, turn: number, random: Random): Promise<KeyAnswer>;

  async operate(client: number, random: Random): Promise<Attempt<KeyAnswer>> {
    const index = Math.floor(client / clientsPerKey);
    const key = this.#keys[index] as SharedKey;
    const turn = this.#turns[client] ?? 0;
    const call = this.draw(key, `${key.operations}-${random.uint32().toString(36)}`, random);
    key.operations += 1;
    key.underWay += 1;
    const run = (): Promise<KeyAnswer> => this.run(call, turn, random);
    const outcome = await this.measure(() => this.histories.record(`${this.name}-${client}`, call, run));
    key.underWay -= 1;
    if (outcome.type === 'done' && call.value !== undefined) key.latest = call.value;
    if (outcome.type !== 'done' || random.chance(moveChance)) this.#turns[client] = turn + 1;
    if (outcome.type === 'unclear' && call.op !== 'get') key.unclear += 1;
    const isUsedUp = key.operations >= operationsPerKey || key.unclear >= indeterminatePerKey;
    if (isUsedUp && this.#keys[index] === key) this.#keys[index] = this.#next();
    if (this.#keys[index] !== key && key.underWay === 0) this.histories.retire(key.key);
    return outcome;
  }

  #next(): SharedKey {
    this.#made += 1;
    return { key: `${this.prefix}/${this.#made}`, operations: 0, unclear: 0, underWay: 0, latest: null };
  }
}

/** Reads, writes, swaps and deletes keys of the store. */
export class Registers extends LinearizableKeys {
  protected draw({ key, latest }: SharedKey, value: string, random: Random): KeyCall {
    const draw = random.fraction();
    if (draw < 0.55) return { op: draw < 0.5 ? 'get' : 'delete', key };
    return draw < 0.8 ? { op: 'put', key, value } : { op: 'cas', key, value, expected: latest };
  }

  protected run({ op, key, value = '', expected = null }: KeyCall, turn: number): Promise<KeyAnswer> {
    const { store } = this.cluster;
    const options = { replica: storePath(this.masterAt(turn, 'store')), timeoutMs };
    if (op === 'put') return store.put(key, value, options);
    if (op !== 'cas') return op === 'get' ? store.get(key, options) : store.delete(key, options);
    const compare: Compare =
      expected === null
        ? { type: 'createRevision', range: singleKey(key), operator: '=', operand: 0 }
        : { type: 'value', range: singleKey(key), operator: '=', operand: utf8(expected) };
    return store.transaction({ compares: [compare], success: [putOperation(key, utf8(value))], failure: [] }, options);
  }
}

/** Reads, lists and writes ConfigMaps. */
export class Objects extends LinearizableKeys {
  protected draw({ key }: SharedKey, value: string, random: Random): KeyCall {
    return random.chance(0.4) ? { op: 'put', key, value } : { op: 'get', key };
  }

  protected async run({ op, key, value }: KeyCall, turn: number, random: Random): Promise<KeyAnswer> {
    const api = this.apiOf(this.masterAt(turn));
    const name = key.replace('/', '-');
    const reference = `configmap/${name}`;
    if (op === 'put') {
      // After a timeout, the client would repeat a merge patch. The same value could then be written twice.
      const patch = [{ op: 'add', path: '/data', value: { value } }];
      if ((await unlessAbsent(api.patch(reference, patch, { type: 'json' }))) === null)
        await api.create(this.own('ConfigMap', name, { data: { value } }, { labels: { 'stress-object': name } }));
      return true;
    }
    if (random.chance(0.3))
      return (await api.list<Holder>('configmaps', { selector: `stress-object=${name}` }))[0]?.data?.value;
    // A write that changes nothing must see the latest state, too.
    const found = random.chance(0.3) ? api.patch<Holder>(reference, {}) : api.get<Holder>(reference);
    return (await unlessAbsent(found))?.data?.value;
  }
}
