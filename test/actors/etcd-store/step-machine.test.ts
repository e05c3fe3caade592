/** The store of a master on an etcd: which member is asked, what is repeated, and how watches continue. */
import { expect, test } from 'vitest';
import { etcdStoreMachine } from '../../../actors/etcd-store/step-machine.ts';
import type { MonotonicMs, WallMs } from '../../../src/base/brand.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { Random } from '../../../src/base/random.ts';
import type { IncarnationContext } from '../../../src/runtime/actor/actor.ts';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import type { InputBody } from '../../../src/runtime/actor/input.ts';
import type { GrpcClientCommand, GrpcClientEvent } from '../../../src/runtime/ports/grpc-client-port.ts';
import { statusResponse } from '../../../src/store/etcd/maintenance-messages.ts';
import { rangeResponse, transactionRequest, transactionResponse } from '../../../src/store/etcd/messages.ts';
import { watchRequest, watchResponse } from '../../../src/store/etcd/watch-messages.ts';
import { everyKey } from '../../../src/store/mvcc/key-range.ts';
import type { Revision } from '../../../src/store/mvcc/key-value.ts';
import { putOperation } from '../../../src/store/mvcc/transaction.ts';
import type { WatchItem } from '../../../src/store/protocol/store.ts';
import type { ReplicaId } from '../../../src/store/raft/message.ts';
import type { StoreReply, StoreRequest } from '../../../src/store/replica/store-request.ts';

type Sent = Exclude<GrpcClientCommand, { type: 'cancel' }>;

const readRevision: StoreRequest = { type: 'readRevision' };
const success = [putOperation('a', utf8('x'))];
const put: StoreRequest = { type: 'transaction', transaction: { compares: [], success, failure: [] } };

/** The actor on an etcd with the members a and b. The periodic request for the status is left out. */
class Conversation {
  readonly sent: Sent[] = [];
  readonly replies: StoreReply[] = [];
  readonly items: WatchItem[] = [];
  readonly timers: string[] = [];
  readonly logged: string[] = [];
  readonly #state = etcdStoreMachine.init(
    {
      id: 1 as ReplicaId,
      peers: [{ id: 1 as ReplicaId, path: 'master-0/store' }],
      endpoints: ['http://a:1', 'http://b:1'],
      credentials: { ca: '', cert: '', key: '' },
      prefix: '/registry',
      retentionMs: 300_000,
    },
    { random: new Random(1) } as unknown as IncarnationContext,
  );

  feed(input: InputBody<never>): void {
    const stamp = { monotonicMs: 0 as MonotonicMs, wallMs: 0 as WallMs };
    for (const effect of etcdStoreMachine.step(this.#state, { ...input, ...stamp } as never)) this.#carryOut(effect);
  }

  ask(request: StoreRequest): void {
    const body = { type: 'request', request };
    this.feed({ type: 'ask', from: {}, request: 1, timeoutMs: 4_000, body } as never);
  }

  watch(startRevision = 0): void {
    const options = { range: everyKey, startRevision: startRevision as Revision };
    const body = { type: 'watch', request: { options, progressMs: 0 } };
    this.feed({ type: 'subscribed', from: {}, stream: 7, credit: 10, body } as never);
  }

  happen(event: GrpcClientEvent): void {
    this.feed({ type: 'io', port: 'grpc', event });
  }

  /** Lets the last call fail. */
  fail(code: number, message: string, isSent: boolean): void {
    this.happen({ type: 'failed', call: this.last.call, code, message, isSent });
  }

  get last(): Sent {
    const last = this.sent.at(-1);
    if (last === undefined) throw new Error('nothing was sent');
    return last;
  }

  #carryOut(effect: Effect): void {
    if (effect.type === 'reply') this.replies.push(effect.body as StoreReply);
    if (effect.type === 'emit') this.items.push(effect.body as WatchItem);
    if (effect.type === 'timer') this.timers.push(effect.key);
    if (effect.type === 'log')
      this.logged.push(`${effect.fields?.endpoint}: ${effect.fields?.error ?? effect.message}`);
    const command = effect.type === 'io' ? (effect.command as GrpcClientCommand) : null;
    if (command !== null && command.type !== 'cancel') this.sent.push(command);
  }
}

test('a read is retried at the next member, which then gets all requests', () => {
  const talk = new Conversation();
  talk.ask(readRevision);
  talk.fail(4, 'Deadline exceeded', true);
  expect(talk.sent.map(({ endpoint }) => endpoint)).toEqual(['http://a:1', 'http://b:1']);
  talk.happen({ type: 'replied', call: talk.last.call, bytes: rangeResponse.encode({ header: { revision: 9 } }) });
  expect(talk.replies).toEqual([{ type: 'revision', revision: 9, isLeader: false }]);
  talk.ask(readRevision);
  expect(talk.last.endpoint).toBe('http://b:1');
});

test('a write is retried only if it has not reached the etcd', () => {
  const talk = new Conversation();
  talk.ask(put);
  talk.fail(14, 'connect ECONNREFUSED', false);
  expect(talk.sent.length).toBe(2);
  talk.fail(14, 'Connection dropped', true);
  expect(talk.sent.length).toBe(2);
  expect(talk.replies).toMatchObject([{ type: 'failed', error: { code: 'timeout', definite: false } }]);
});

test('without any member, a write certainly has no effect', () => {
  const talk = new Conversation();
  talk.ask(put);
  talk.fail(14, 'connect ECONNREFUSED', false);
  talk.fail(14, 'connect ECONNREFUSED', false);
  expect(talk.replies).toMatchObject([{ type: 'failed', error: { code: 'noLeader', definite: true } }]);
});

test('a new reason why a member does not answer is logged, and an old one only once', () => {
  const talk = new Conversation();
  for (const reason of ['connect ECONNREFUSED', 'connect ECONNREFUSED', 'self-signed certificate']) {
    talk.ask(put);
    talk.fail(14, reason, false);
    talk.fail(14, 'no route', false);
  }
  expect(talk.logged).toEqual([
    'http://a:1: connect ECONNREFUSED',
    'http://b:1: no route',
    'http://a:1: self-signed certificate',
  ]);
  expect(talk.replies.at(-1)).toMatchObject({ error: { message: 'the etcd cannot be reached: no route' } });
});

test('the store status reports an etcd that is out of space', () => {
  const talk = new Conversation();
  talk.ask({ type: 'status' });
  const errors = ['memberID:8 alarm:NOSPACE '];
  const bytes = statusResponse.encode({ header: { revision: 9 }, errors });
  talk.happen({ type: 'replied', call: talk.last.call, bytes });
  const trouble = expect.stringContaining('`etcdctl alarm disarm`');
  expect(talk.replies).toMatchObject([{ type: 'status', status: { isFull: true, trouble } }]);
});

test('an etcd that goes back to an older snapshot is noticed', () => {
  const talk = new Conversation();
  const reply = (revision: number): void => {
    talk.ask(readRevision);
    talk.happen({ type: 'replied', call: talk.last.call, bytes: rangeResponse.encode({ header: { revision } }) });
  };
  reply(90);
  reply(90);
  expect(talk.logged).toEqual([]);
  reply(40);
  reply(41);
  const trouble = 'the etcd has gone back from revision 90 to 40, as after the restore of an older snapshot';
  expect(talk.logged).toEqual([expect.stringContaining(trouble)]);
  talk.ask({ type: 'status' });
  const bytes = statusResponse.encode({ header: { revision: 41 } });
  talk.happen({ type: 'replied', call: talk.last.call, bytes });
  expect(talk.replies.at(-1)).toMatchObject({ status: { trouble: expect.stringContaining(trouble) } });
});

test('a watch moves to another member and continues behind the last event', () => {
  const talk = new Conversation();
  talk.watch();
  const first = talk.last.call;
  talk.happen({
    type: 'received',
    call: first,
    bytes: watchResponse.encode({ header: { revision: 5 }, created: true }),
  });
  const event = { keyValue: { key: '/registry.keys/a', modRevision: 6, version: 1 } };
  talk.happen({
    type: 'received',
    call: first,
    bytes: watchResponse.encode({ header: { revision: 6 }, events: [event] }),
  });
  expect(talk.items).toMatchObject([
    { type: 'watching', revision: 5 },
    { type: 'events', throughRevision: 6 },
  ]);
  talk.ask(readRevision);
  talk.fail(4, 'Deadline exceeded', true);
  const moved = talk.sent.find(({ type, endpoint }) => type === 'open' && endpoint === 'http://b:1');
  expect(moved && watchRequest.decode(moved.bytes).create?.startRevision).toBe(7);
});

test('a watcher of all keys learns of revisions without events for the cluster', () => {
  const talk = new Conversation();
  talk.watch();
  const { call } = talk.last;
  talk.happen({ type: 'received', call, bytes: watchResponse.encode({ header: { revision: 5 }, created: true }) });
  talk.ask(readRevision);
  talk.happen({ type: 'replied', call: talk.last.call, bytes: rangeResponse.encode({ header: { revision: 9 } }) });
  expect(talk.timers).toEqual(['catch up']);
  talk.feed({ type: 'timer', key: 'catch up' });
  expect(transactionRequest.decode(talk.last.bytes).success).toMatchObject([
    { put: { key: '/registry.threemaster/revision' } },
  ]);
  // Its event arrives before the reply, so that is enough.
  const event = { keyValue: { key: '/registry.threemaster/revision', modRevision: 10, version: 1 } };
  talk.happen({ type: 'received', call, bytes: watchResponse.encode({ header: { revision: 10 }, events: [event] }) });
  const reply = transactionResponse.encode({ header: { revision: 10 }, succeeded: true });
  talk.happen({ type: 'replied', call: talk.last.call, bytes: reply });
  expect(talk.items.at(-1)).toMatchObject({ throughRevision: 10 });
  expect(talk.timers).toEqual(['catch up']);
});
