/**
 * Checks an external etcd before a cluster starts on it, and claims its key prefix by writing an owner record, which
 * says which cluster has its data there. Nothing is written if the etcd cannot be used, or if it has data of another
 * cluster.
 */
import { must } from '../../base/assert.ts';
import type { CheckedEtcd } from '../../cluster/options/etcd-options.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { KeySpace } from '../../store/etcd/client/key-space.ts';
import {
  connectionProblem,
  type EtcdOwner,
  ownerBytes,
  ownerKey,
  readOwner,
  refusalText,
  unsuitability,
} from '../../store/etcd/client/suitability.ts';
import type { Draft, MessageType } from '../../store/etcd/codec.ts';
import { statusResponse } from '../../store/etcd/maintenance-messages.ts';
import { rangeRequest, rangeResponse, transactionRequest, transactionResponse } from '../../store/etcd/messages.ts';
import { type CallOutcome, GrpcCalls } from '../io/etcd/grpc-calls.ts';

/** The state of the key that names the owner. */
interface Examined {
  /** Null: the cluster is new. */
  readonly owner: EtcdOwner | null;
  /** 0 if the key does not exist. */
  readonly modRevision: number;
}

export interface MachineStart extends Pick<EtcdOwner, 'clusterId' | 'starts'> {
  /** The hash of its CA. */
  readonly authority: string;
  /** Its number, and the address at which other machines reach it. */
  readonly machine: number;
  readonly address: string | null;
}

const timeoutMs = 5_000;

export class EtcdClaim {
  readonly #etcd: CheckedEtcd;
  readonly #space: KeySpace;
  readonly #calls: GrpcCalls;
  #endpoint = '';
  #examined: Examined | null = null;

  constructor(etcd: CheckedEtcd) {
    this.#etcd = etcd;
    this.#space = new KeySpace(etcd.prefix);
    this.#calls = new GrpcCalls(etcd.credentials);
  }

  /**
   * Returns the cluster that has its data in the etcd, or null if there is none. Throws ClusterOptionsError if no
   * cluster can use the etcd.
   */
  async examine(): Promise<EtcdOwner | null> {
    await this.#findMember();
    const { prefix } = this.#etcd;
    const key = this.#space.outside(ownerKey);
    const found = await this.#ask('KV/Range', rangeRequest, { key }, rangeResponse);
    const [marker] = found.keyValues;
    if (marker === undefined) {
      const any = { ...this.#space.everything, limit: 1, keysOnly: true };
      const { keyValues } = await this.#ask('KV/Range', rangeRequest, any, rangeResponse);
      if (keyValues.length > 0) {
        throw this.#error(
          `has data of another program under ${prefix}, such as the key ${keyValues[0]?.key}; use another prefix`,
        );
      }
    }
    const owner = marker === undefined ? null : readOwner(marker.value);
    this.#examined = { owner, modRevision: marker?.modRevision ?? 0 };
    return owner;
  }

  /** The result of the last `examine`. */
  get owner(): EtcdOwner | null {
    return must(this.#examined, 'the etcd was examined').owner;
  }

  /**
   * Records the start of a machine, and that its cluster has its data in the etcd. Several machines of a cluster can do
   * this at the same time. Throws ClusterOptionsError if another cluster was faster.
   */
  async take({ clusterId, starts, authority, machine, address }: MachineStart): Promise<void> {
    const expected = new Set([this.owner?.authority, authority]);
    for (let { owner } = this; ; owner = await this.examine()) {
      if (owner !== null && (owner.clusterId !== clusterId || !expected.has(owner.authority))) {
        throw this.#error(`was just taken by another cluster under ${this.#etcd.prefix}`);
      }
      const addresses = address === null ? owner?.addresses : withAddress(owner, address, machine);
      const counted = Math.max(starts, (owner?.starts ?? 0) + 1);
      if (await this.#record({ ...owner, clusterId, starts: counted, authority, addresses })) return;
    }
  }

  /**
   * Returns the number of the machine that joins from `address`: the one that had this address, or else a new one.
   * Several machines can do this at the same time.
   */
  async machineAt(address: string): Promise<number> {
    for (;;) {
      const owner = await this.examine();
      if (owner === null) throw this.#error(`has no cluster under ${this.#etcd.prefix} that a machine could join`);
      const { machines = 1, addresses = {} } = owner;
      const known = addresses[address];
      if (known !== undefined) return known;
      const added = { ...owner, machines: machines + 1, addresses: withAddress(owner, address, machines) };
      if (await this.#record(added)) return machines;
    }
  }

  /** Writes the owner record with a compare-and-swap. Returns false if it has changed since the last `examine`. */
  async #record(owner: EtcdOwner): Promise<boolean> {
    const { modRevision } = must(this.#examined, 'the etcd was examined');
    const key = this.#space.outside(ownerKey);
    const compares = [{ key, target: 2, modRevision }];
    const request = { compares, success: [{ put: { key, value: ownerBytes(owner) } }] };
    const { succeeded } = await this.#ask('KV/Txn', transactionRequest, request, transactionResponse);
    return succeeded;
  }

  close(): void {
    this.#calls.close();
  }

  /** Finds a member that responds and can be used. */
  async #findMember(): Promise<void> {
    const failures: string[] = [];
    for (const endpoint of this.#etcd.endpoints) {
      this.#endpoint = endpoint;
      const reply = await this.#call('Maintenance/Status', new Uint8Array(0));
      if (reply.type === 'failed') {
        failures.push(`${endpoint} (${connectionProblem(reply.message)})`);
        continue;
      }
      const problem = unsuitability(statusResponse.decode(reply.bytes));
      if (problem !== null) throw this.#error(`cannot be used: ${problem}`);
      return;
    }
    throw new ClusterOptionsError(`no etcd is reachable at ${failures.join(', ')}`);
  }

  async #ask<Request, Reply>(
    method: string,
    type: MessageType<Request>,
    request: Draft<Request>,
    replyType: MessageType<Reply>,
  ): Promise<Reply> {
    const reply = await this.#call(method, type.encode(request));
    if (reply.type === 'failed') throw this.#error(refusalText(this.#etcd.prefix, reply.message));
    return replyType.decode(reply.bytes);
  }

  #error(text: string): ClusterOptionsError {
    return new ClusterOptionsError(`the etcd at ${this.#endpoint} ${text}`);
  }

  #call(method: string, bytes: Uint8Array): Promise<CallOutcome> {
    return this.#calls.call(this.#endpoint, `/etcdserverpb.${method}`, bytes, timeoutMs);
  }
}

/** Returns the map from address to machine number, with `address` replacing the previous address of `machine`. */
function withAddress(owner: EtcdOwner | null, address: string, machine: number): Record<string, number> {
  const others = Object.entries(owner?.addresses ?? {}).filter(([, number]) => number !== machine);
  return Object.fromEntries([...others, [address, machine]]);
}
