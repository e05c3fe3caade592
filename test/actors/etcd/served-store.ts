/** The actor that serves etcd's API, on a store whose writes pass through the codec of the log. No time passes. */
import { etcdMachine } from '../../../actors/etcd/step-machine.ts';
import type { GrpcCommand, GrpcCredentials } from '../../../src/runtime/ports/grpc-port.ts';
import { isReadOnly } from '../../../src/store/mvcc/transaction.ts';
import { encodeBatch } from '../../../src/store/replica/command-codec.ts';
import { failed, leaderReply, outcomeReply, readReply } from '../../../src/store/replica/reply.ts';
import { checkRequest } from '../../../src/store/replica/request-check.ts';
import { StateMachine } from '../../../src/store/replica/state-machine.ts';
import type { StoreReply, StoreRequest } from '../../../src/store/replica/store-request.ts';
import { methods } from '../../external/etcd/differential/methods.ts';

const args = { clusterId: 'a', id: 1, store: 'master-0/store', masters: 'main/bridge', key: '', members: [] };
const leaseClock = { remainingMs: () => 1_000, renew: () => true };

export class ServedStore {
  readonly #machine = new StateMachine();
  readonly mvcc = this.#machine.mvcc;
  /** The paths of the methods that the actor serves. */
  served: readonly string[] = [];
  /** For each call, the messages and errors that its client has got. */
  readonly received: unknown[][] = [];
  readonly #state = etcdMachine.init(args as never, {} as never);
  readonly #inputs: object[] = [];
  readonly #names: string[] = [];
  /** The watcher of each subscription. */
  readonly #watchers = new Map<number, number>();
  #streams: readonly string[] = [];
  #lastNumber = 0;

  constructor() {
    this.#feed({ type: 'started' });
  }

  /** Begins a call or a stream, and returns what its client gets, now and later. */
  call(credentials: GrpcCredentials, name: string, request: object = {}): unknown[] {
    const { path: method, request: type } = methods[name];
    const call = this.received.push([]) - 1;
    this.#names.push(name);
    const bytes = type.encode(request as never);
    if (this.#streams.includes(method)) {
      this.#happen({ type: 'opened', call, method, credentials });
      this.#happen({ type: 'received', call, bytes });
    } else this.#happen({ type: 'called', call, method, credentials, bytes });
    return this.received[call];
  }

  /** Sends a request as a component of the cluster does. */
  request(request: StoreRequest): StoreReply {
    const reply = this.#respond(request);
    this.#feed();
    return reply;
  }

  #happen(event: object): void {
    this.#feed({ type: 'io', port: 'grpcServer', event });
  }

  #feed(...inputs: object[]): void {
    this.#inputs.push(...inputs);
    for (this.#pull(); this.#inputs.length > 0; this.#pull()) {
      const input = { monotonicMs: 0, wallMs: 0, ...this.#inputs.shift() };
      for (const effect of etcdMachine.step(this.#state, input as never)) this.#perform(effect);
    }
  }

  #perform({ type, id, body, port, command }): void {
    if (type === 'ask') this.#inputs.push({ type: 'reply', id, body: this.#respond(body.request) });
    if (type === 'io' && port === 'grpcServer') this.#deliver(command);
    if (type === 'unsubscribe') this.#watchers.delete(id);
    if (type !== 'subscribe' || body.type !== 'watch') return;
    this.#watchers.set(id, this.mvcc.watches.watch(body.request.options));
    this.#inputs.push({ type: 'item', id, body: { type: 'watching', revision: this.mvcc.revision } });
  }

  #deliver(command: GrpcCommand): void {
    if (command.type === 'listen') {
      this.#streams = command.streams;
      this.served = [...command.calls, ...command.streams];
    } else if (command.type === 'fail') this.received[command.call].push(`${command.code} ${command.message}`);
    else if ('bytes' in command && command.bytes !== undefined)
      this.received[command.call].push(methods[this.#names[command.call]].response.decode(command.bytes));
  }

  #pull(): void {
    for (const [id, watcher] of this.#watchers) {
      const pulled = this.mvcc.watches.pull(watcher as never, Infinity, Infinity);
      if (pulled.type === 'cancelled') {
        this.#watchers.delete(id);
        this.#inputs.push({ type: 'item', id, body: { ...pulled, type: 'compacted' } });
      } else if (pulled.events.length > 0) this.#inputs.push({ type: 'item', id, body: pulled });
    }
  }

  #respond(request: StoreRequest): StoreReply {
    const { mvcc } = this;
    const error = checkRequest(request);
    if (error !== null) return failed(error);
    const { type } = request;
    if (type === 'leaseKeepAlive' || type === 'leaseTimeToLive')
      return leaderReply(mvcc, leaseClock as never, request, 0 as never);
    if (type === 'status') {
      const status = { revision: mvcc.revision, leader: 1, membership: { voters: [1], learners: [] } };
      return { type, status: status as never };
    }
    const isWrite = type === 'transaction' ? !isReadOnly(request.transaction) : /Grant|Revoke|compact/.test(type);
    if (!isWrite) return readReply(mvcc, request as never, true);
    this.#lastNumber += 1;
    const command = type === 'leaseGrant' && request.id === 0 ? { ...request, id: 1_000 + this.#lastNumber } : request;
    const batch = {
      origin: { replica: 1, session: 1 },
      firstNumber: this.#lastNumber,
      quotaBytes: 2 ** 30,
      reserveBytes: 0,
    };
    const applied = this.#machine.apply(encodeBatch({ ...batch, commands: [command] } as never));
    if (applied.type !== 'applied') throw new Error('a batch has a new number');
    return outcomeReply(applied.outcomes[0]);
  }
}
