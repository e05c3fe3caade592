/**
 * Makes sure that only one process at a time runs a given set of masters of a cluster that uses an external etcd. The
 * process holds the key `/threemaster/processes/<its first master>` with a lease, which takes the place of a data
 * directory's lock file. If the process is killed, the next one can start at once on the same machine, where it sees
 * that the holder is gone. On another machine, it waits for the lease to expire.
 */
import { hostname } from 'node:os';
import { must } from '../../base/assert.ts';
import { utf8, utf8Text } from '../../base/bytes.ts';
import type { CheckedEtcd } from '../../cluster/options/etcd-options.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { callOf } from '../../store/etcd/client/calls.ts';
import { storeErrorOf } from '../../store/etcd/client/failure.ts';
import { Incoming } from '../../store/etcd/client/incoming.ts';
import { KeySpace } from '../../store/etcd/client/key-space.ts';
import { refusalText } from '../../store/etcd/client/suitability.ts';
import { prefixRange } from '../../store/mvcc/key-range.ts';
import { type KeyValue, type LeaseId, noLease } from '../../store/mvcc/key-value.ts';
import { rangeQuery } from '../../store/mvcc/transaction.ts';
import { noReplica } from '../../store/raft/message.ts';
import { campaign, readCampaign } from '../../store/replica/recipes/election.ts';
import type { StoreReply, StoreRequest } from '../../store/replica/store-request.ts';
import { Deadline, realTime } from '../../waiting/deadline.ts';
import { clearInterval, setInterval } from '../../waiting/real-timers.ts';
import { waitUntil } from '../../waiting/wait-until.ts';
import { GrpcCalls } from '../io/etcd/grpc-calls.ts';
import { isProcessRunning, ownNamespace, ownProcess, type ProcessIdentity } from './process-identity.ts';

interface Holder {
  readonly process: ProcessIdentity;
  readonly host: string;
  readonly namespace: string | null;
}

const holdersPrefix = '/threemaster/processes/';
const ttlSeconds = 10;
const renewMs = 3_000;
const waitMs = (ttlSeconds + 3) * 1_000;
const callMs = 2_000;

function isOnThisMachine({ host, namespace }: Holder): boolean {
  return host === hostname() && namespace === ownNamespace();
}

export class EtcdLock {
  readonly #etcd: CheckedEtcd;
  readonly #key: string;
  readonly #space: KeySpace;
  readonly #calls: GrpcCalls;
  #lease: LeaseId = noLease;
  #renewal: NodeJS.Timeout | undefined;

  /** `master`: the first master of this process. */
  constructor(etcd: CheckedEtcd, master: string) {
    this.#etcd = etcd;
    this.#key = `${holdersPrefix}${master}`;
    this.#space = new KeySpace(etcd.prefix);
    this.#calls = new GrpcCalls(etcd.credentials);
  }

  /**
   * Resolves when this process holds the key. Throws ClusterOptionsError if another process runs the cluster.
   * `progress` is called if this has to wait until it is clear whether the other process still runs.
   */
  async take(progress: (text: string) => void): Promise<void> {
    let text = '';
    const refusal = (): Error => new ClusterOptionsError(`${text}; stop it, or use another prefix of the etcd`);
    const isTaken = await waitUntil(new Deadline(realTime, waitMs), async () => {
      const other = await this.#campaign();
      if (other === null) return true;
      const holder = JSON.parse(utf8Text(other.value)) as Holder;
      const isHere = isOnThisMachine(holder);
      const isReported = text !== '';
      text = `the cluster with the prefix ${this.#etcd.prefix} runs in process ${holder.process.pid} on ${holder.host}`;
      if (isHere && isProcessRunning(holder.process)) throw refusal();
      if (isHere) await this.#ask({ type: 'leaseRevoke', id: other.lease });
      else if (!isReported) progress(`${text}, or ran there until a moment ago: waiting for up to ${waitMs / 1_000} s`);
      return false;
    });
    if (!isTaken) throw refusal();
    this.#renewal = setInterval(() => void this.#renew(), renewMs).unref();
  }

  /** Describes the other processes that run masters of the cluster, or did until their lease ends. */
  async others(): Promise<string[]> {
    const reply = await this.#ask({
      type: 'range',
      query: rangeQuery(prefixRange(holdersPrefix)),
      serializable: false,
    });
    if (reply.type !== 'range') throw this.#unanswered(reply);
    return reply.keyValues
      .filter(({ key }) => key !== this.#key)
      .map(({ value }) => JSON.parse(utf8Text(value)) as Holder)
      .filter((holder) => !isOnThisMachine(holder) || isProcessRunning(holder.process))
      .map(({ process: { pid }, host }) => `process ${pid} on ${host}`);
  }

  /** Gives up the key, so that the next process need not wait. */
  async release(): Promise<void> {
    clearInterval(this.#renewal);
    if (this.#lease !== noLease) await this.#ask({ type: 'leaseRevoke', id: this.#lease });
    this.#calls.close();
  }

  /** Returns the key of another holder, or null if this process holds the key. */
  async #campaign(): Promise<KeyValue | null> {
    if (this.#lease === noLease) {
      const granted = await this.#ask({ type: 'leaseGrant', id: noLease, ttlSeconds });
      if (granted.type !== 'leaseGranted') throw this.#unanswered(granted);
      this.#lease = granted.id;
    }
    const own: Holder = { process: ownProcess(), host: hostname(), namespace: ownNamespace() };
    const transaction = campaign(this.#key, utf8(JSON.stringify(own)), this.#lease);
    const reply = await this.#ask({ type: 'transaction', transaction });
    if (reply.type !== 'transaction') throw this.#unanswered(reply);
    const outcome = readCampaign(this.#key, this.#lease, reply);
    return outcome.type === 'held' ? null : outcome.holder;
  }

  #unanswered(reply: StoreReply): ClusterOptionsError {
    const reason = reply.type === 'failed' ? reply.error.message : reply.type;
    return new ClusterOptionsError(
      `the etcd at ${this.#etcd.endpoints.join(', ')} ${refusalText(this.#etcd.prefix, reason)}`,
    );
  }

  async #renew(): Promise<void> {
    const reply = await this.#ask({ type: 'leaseKeepAlive', id: this.#lease });
    if (reply.type !== 'failed' || reply.error.code !== 'leaseNotFound') return;
    // The lease expired while the etcd was unreachable. No other process could start in that time either, so the key is
    // acquired again with a new lease.
    this.#lease = noLease;
    await this.#campaign().catch(() => {});
  }

  /** Sends a request to the etcd members in turn, until one has neither lost its leader nor timed out. */
  async #ask(request: StoreRequest): Promise<StoreReply> {
    let reply: StoreReply | null = null;
    for (const endpoint of this.#etcd.endpoints) {
      reply = await this.#askAt(endpoint, request);
      // Each of these requests can be retried at another member.
      if (reply.type !== 'failed' || !['noLeader', 'timeout'].includes(reply.error.code)) break;
    }
    return must(reply, 'an etcd has members');
  }

  async #askAt(endpoint: string, request: StoreRequest): Promise<StoreReply> {
    const call = callOf(request, {
      space: this.#space,
      incoming: new Incoming(this.#space, (_key, value) => value),
      id: noReplica,
      masters: [],
      leader: noReplica,
      newLease: () => Math.ceil(Math.random() * (Number.MAX_SAFE_INTEGER - 1)) as LeaseId,
      watchers: 0,
    });
    if ('code' in call) return { type: 'failed', error: call };
    const outcome = await this.#calls.call(endpoint, call.method, call.bytes, callMs);
    return outcome.type === 'failed' ? { type: 'failed', error: storeErrorOf(outcome) } : call.read(outcome.bytes);
  }
}
