/** The server of etcd's API as a step machine: watches and their credit, progress, leaders, lost writes, ports. */
import { expect, test } from 'vitest';
import { etcdMachine } from '../../../actors/etcd/step-machine.ts';
import type { MonotonicMs, WallMs } from '../../../src/base/brand.ts';
import type { IncarnationContext } from '../../../src/runtime/actor/actor.ts';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import type { InputBody } from '../../../src/runtime/actor/input.ts';
import type { GrpcCommand, GrpcEvent } from '../../../src/runtime/ports/grpc-port.ts';
import { type AuthStore, emptyAuthStore, encodeAuthStore } from '../../../src/store/etcd/auth/auth-store.ts';
import type { Draft, MessageOf } from '../../../src/store/etcd/codec.ts';
import { lockRequest } from '../../../src/store/etcd/concurrency-messages.ts';
import { memberListResponse, memberRemoveRequest } from '../../../src/store/etcd/maintenance-messages.ts';
import { putRequest } from '../../../src/store/etcd/messages.ts';
import { watchRequest, watchResponse } from '../../../src/store/etcd/watch-messages.ts';
import type { LeaseId, Revision } from '../../../src/store/mvcc/key-value.ts';
import type { StoreLeadership, WatchItem } from '../../../src/store/protocol/store.ts';
import type { ReplicaId } from '../../../src/store/raft/message.ts';
import { enqueue, release } from '../../../src/store/replica/recipes/lock.ts';

const args = {
  clusterId: 'a',
  id: 1 as ReplicaId,
  store: 'master-0/store',
  masters: 'main/bridge',
  host: '127.0.0.1',
  port: 0,
  certificate: '',
  key: '',
  authority: '',
  members: [],
};

const anybody = { token: null, commonName: 'client', groups: ['system:masters'] };

/** The actor with one watch stream, number 1, whose messages are kept. */
class Conversation {
  readonly answers: unknown[] = [];
  readonly failures: string[] = [];
  effects: readonly Effect[] = [];
  readonly #state = etcdMachine.init(args, {} as IncarnationContext);

  constructor(requiresLeader = false) {
    this.feed({ type: 'started' });
    this.lead(1);
    this.changeBook(null);
    this.happen({ type: 'opened', call: 1, method: '/etcdserverpb.Watch/Watch', credentials: anybody, requiresLeader });
  }

  feed(input: InputBody<never>): void {
    const stamp = { monotonicMs: 0 as MonotonicMs, wallMs: 0 as WallMs };
    this.effects = etcdMachine.step(this.#state, { ...input, ...stamp } as never);
    for (const effect of this.effects) {
      const command = effect.type === 'io' ? (effect.command as GrpcCommand) : null;
      if (command?.type === 'write') this.answers.push(watchResponse.decode(command.bytes));
      if (command?.type === 'fail') this.failures.push(command.message);
    }
  }

  happen(event: GrpcEvent): void {
    this.feed({ type: 'io', port: 'grpcServer', event });
  }

  lead(leader: number): void {
    const body = { role: 'follower', term: 1, leader } as unknown as StoreLeadership;
    this.feed({ type: 'item', id: 1, body });
  }

  /** Tells that users and roles have changed. */
  changeBook(authStore: AuthStore | null): void {
    this.feed({ type: 'item', id: 2, body: { type: 'progress', revision: 1 } });
    this.tellBook(authStore);
  }

  /** Answers the request about users and roles that was asked last. */
  tellBook(authStore: AuthStore | null): void {
    const asked = this.effects.find((effect) => effect.type === 'ask');
    const keyValues = authStore === null ? [] : [{ value: encodeAuthStore(authStore), modRevision: 1 }];
    const body = { type: 'range', revision: 1, keyValues };
    this.feed({ type: 'reply', id: asked?.type === 'ask' ? asked.id : 0, body });
  }

  ask(request: Draft<MessageOf<typeof watchRequest>>): void {
    this.happen({ type: 'received', call: 1, bytes: watchRequest.encode(request) });
  }

  /** Starts a watch and returns the number of its subscription. */
  watch(key = 'a'): number {
    this.ask({ create: { key } });
    const subscribed = this.effects.find((effect) => effect.type === 'subscribe');
    return subscribed?.type === 'subscribe' ? subscribed.id : 0;
  }

  item(id: number, body: WatchItem): void {
    this.feed({ type: 'item', id, body });
  }

  /** Answers the request about progress that was asked last. */
  tellRevision(revision: number): void {
    const asked = this.effects.find((effect) => effect.type === 'ask');
    const id = asked?.type === 'ask' ? asked.id : 0;
    this.feed({ type: 'reply', id, body: { type: 'status', status: { revision } } });
  }
}

const watching: WatchItem = { type: 'watching', revision: 5 as Revision };

test('a watch is answered when the store has begun it, and gets credit as the client reads', () => {
  const talk = new Conversation();
  const id = talk.watch();
  expect(talk.answers).toEqual([]);
  talk.item(id, watching);
  expect(talk.answers).toMatchObject([{ watchId: 0, created: true, header: { revision: 5, raftTerm: 1 } }]);
  talk.happen({ type: 'written', call: 1 });
  expect(talk.effects).toEqual([
    { type: 'credit', id, messages: 1 },
    { type: 'io', port: 'grpcServer', command: { type: 'receive', call: 1 } },
  ]);
});

test('progress is reported only when no watch lags', () => {
  const talk = new Conversation();
  const id = talk.watch();
  talk.item(id, watching);
  // These use up the credit of the watch.
  for (let count = 1; count < 4; count += 1) talk.item(id, { type: 'progress', revision: 6 as Revision });
  talk.ask({ progress: {} });
  talk.tellRevision(7);
  expect(talk.answers).toHaveLength(4);
  talk.happen({ type: 'written', call: 1 });
  talk.tellRevision(8);
  expect(talk.answers.at(-1)).toMatchObject({ watchId: -1, header: { revision: 8 } });
});

test('progress is not reported if the credit of a lagging watch has returned only after the request', () => {
  const talk = new Conversation();
  const id = talk.watch();
  talk.item(id, watching);
  for (let count = 1; count < 4; count += 1) talk.item(id, { type: 'progress', revision: 6 as Revision });
  talk.ask({ progress: {} });
  const asked = talk.effects;
  talk.happen({ type: 'written', call: 1 });
  talk.effects = asked;
  talk.tellRevision(7);
  expect(talk.answers).toHaveLength(4);
  talk.tellRevision(8);
  expect(talk.answers.at(-1)).toMatchObject({ watchId: -1, header: { revision: 8 } });
});

test('a watch of compacted history is cancelled with the compaction revision', () => {
  const talk = new Conversation();
  const id = talk.watch();
  talk.item(id, { type: 'compacted', compactRevision: 4 as Revision });
  expect(talk.answers).toMatchObject([{ watchId: 0, canceled: true, compactRevision: 4 }]);
});

test.each([
  [{ key: 'b', rangeEnd: 'a' }, 'mvcc: watcher range is empty'],
  [{ key: 'b', startRevision: -1 }, 'etcdserver: mvcc: required revision has been compacted'],
  [{ key: 'b', watchId: 3 }, 'mvcc: duplicate watch ID provided on the WatchStream'],
])('a watch of %j is refused, and the stream continues', (create, cancelReason) => {
  const talk = new Conversation();
  talk.ask({ create: { key: 'a', watchId: 3 } });
  const [{ id }] = talk.effects;
  talk.ask({ create });
  talk.item(id, watching);
  expect(talk.answers).toMatchObject([{ watchId: 3 }, { watchId: -1, created: true, canceled: true, cancelReason }]);
  expect(talk.failures).toEqual([]);
});

test('a stream ends with its replica, so that the client continues elsewhere', () => {
  const talk = new Conversation();
  const id = talk.watch();
  talk.feed({ type: 'ended', id, reason: 'peerFailed' });
  expect(talk.failures).toEqual(['etcdserver: server stopped']);
});

test('a client that requires a leader is disconnected when there has been none for a while', () => {
  const [patient, other] = [new Conversation(), new Conversation(true)];
  for (const talk of [patient, other]) {
    talk.lead(0);
    expect(talk.effects).toContainEqual({ type: 'timer', key: 'leaderless', afterMs: 3_000 });
    talk.lead(0);
    expect(talk.effects).not.toContainEqual(expect.objectContaining({ key: 'leaderless' }));
    talk.feed({ type: 'timer', key: 'leaderless' });
  }
  expect([patient.failures, other.failures]).toEqual([[], ['etcdserver: no leader']]);
});

test('a client that comes during an election waits for the next leader, as its former master may have led', () => {
  const talk = new Conversation();
  const requiresLeader = true;
  const open = (call: number): void =>
    talk.happen({ type: 'opened', call, method: '/etcdserverpb.Watch/Watch', credentials: anybody, requiresLeader });
  talk.lead(0);
  open(2);
  expect(talk.failures).toEqual([]);
  talk.feed({ type: 'timer', key: 'leaderless' });
  expect(talk.failures).toEqual(['etcdserver: no leader']);
  open(3);
  expect(talk.failures).toHaveLength(2);
  talk.lead(2);
  open(4);
  expect(talk.failures).toHaveLength(2);
});

test('a write dropped in an election is retried, and an indeterminate one is not', () => {
  const talk = new Conversation();
  talk.happen({
    type: 'called',
    call: 2,
    method: '/etcdserverpb.KV/Put',
    credentials: anybody,
    bytes: putRequest.encode({ key: 'a' }),
  });
  const fail = (code: string, definite: boolean): void => {
    const asked = talk.effects.find((effect) => effect.type === 'ask');
    const body = { type: 'failed', error: { code, definite, message: '', revision: null } };
    talk.feed({ type: 'reply', id: asked?.type === 'ask' ? asked.id : 0, body });
  };
  fail('proposalDropped', true);
  expect(talk.effects).toMatchObject([{ type: 'ask', body: { request: { type: 'transaction' } } }]);
  fail('outcomeUnknown', false);
  expect(talk.failures).toEqual(['etcdserver: request timed out']);
});

test('a client that gives up waiting for a lock leaves the queue', () => {
  const talk = new Conversation();
  const lease = 0xab as LeaseId;
  const bytes = lockRequest.encode({ name: 'l', lease });
  talk.happen({ type: 'called', call: 2, method: '/v3lockpb.Lock/Lock', credentials: anybody, bytes });
  expect(talk.effects).toMatchObject([{ type: 'ask', body: { request: { transaction: enqueue('l', lease) } } }]);
  talk.happen({ type: 'closed', call: 2 });
  expect(talk.effects).toMatchObject([{ type: 'ask', body: { request: { transaction: release('l', lease) } } }]);
  talk.happen({ type: 'closed', call: 2 });
  expect(talk.effects).toEqual([]);
});

/** Calls MemberRemove. The replica of the server has answered, and the cluster has not. */
function removing(id: number): Conversation {
  const talk = new Conversation();
  const method = '/etcdserverpb.Cluster/MemberRemove';
  const bytes = memberRemoveRequest.encode({ id });
  talk.happen({ type: 'called', call: 2, method, credentials: anybody, bytes });
  const status = { revision: 9, membership: { voters: [1, 2, 3], learners: [] } };
  talk.feed({ type: 'reply', id: askedBy(talk), body: { type: 'status', status } });
  const body = { type: 'changeMember', request: { type: 'remove', replica: id } };
  expect(talk.effects).toMatchObject([{ type: 'ask', to: 'main/bridge', body }]);
  return talk;
}

function askedBy({ effects }: Conversation): number {
  const asked = effects.find((effect) => effect.type === 'ask');
  return asked?.type === 'ask' ? asked.id : 0;
}

function membersTold({ effects }: Conversation): readonly number[] | null {
  const commands = effects.map((effect) => (effect.type === 'io' ? (effect.command as GrpcCommand) : null));
  const ended = commands.find((command) => command?.type === 'end');
  return ended?.type === 'end' ? memberListResponse.decode(ended.bytes).members.map(({ id }) => id) : null;
}

test("removes a member, or refuses with etcd's messages", () => {
  const removed = removing(3);
  removed.feed({ type: 'reply', id: askedBy(removed), body: { replica: 3 } });
  expect(membersTold(removed)).toEqual([1, 2]);
  const kept = removing(3);
  kept.feed({ type: 'reply', id: askedBy(kept), body: { reason: 'noQuorum', message: '' } });
  expect(kept.failures).toEqual(['etcdserver: unhealthy cluster']);
});

test('a member that is asked to remove itself answers before it stops', () => {
  const [itself, other] = [removing(1), removing(3)];
  for (const talk of [itself, other]) talk.feed({ type: 'stop' });
  expect(membersTold(itself)).toEqual([2, 3]);
  expect(other.failures).toContain('etcdserver: server stopped');
});

test('if the port of an earlier start is taken, another one is used', () => {
  const state = etcdMachine.init({ ...args, port: 4000 }, {} as IncarnationContext);
  const stamp = { monotonicMs: 0 as MonotonicMs, wallMs: 0 as WallMs };
  const fail = (): readonly Effect[] =>
    etcdMachine.step(state, { type: 'io', port: 'grpcServer', event: { type: 'failed', message: 'taken' }, ...stamp });
  expect(fail()).toMatchObject([{ level: 'warn' }, { type: 'io', command: { type: 'listen', port: 0 } }]);
  expect(fail()).toMatchObject([{ level: 'error' }]);
});

test('a malformed message ends the stream', () => {
  const talk = new Conversation();
  talk.happen({ type: 'received', call: 1, bytes: Uint8Array.of(0x0a, 0xff) });
  expect(talk.failures).toEqual(['grpc: error unmarshalling request']);
});

test('a refusal waits for the latest users and roles', () => {
  const talk = new Conversation();
  const users = { client: { password: null, passwordRevision: 1, roles: ['reader'] } };
  const roles = { reader: [{ access: 'read', key: 'a', rangeEnd: 'b' } as const] };
  const authStore = { ...emptyAuthStore, isEnabled: true, users, roles };
  talk.changeBook(authStore);
  talk.item(talk.watch('a1'), watching);
  expect(talk.answers.splice(0)).toMatchObject([{ created: true, canceled: false }]);
  expect(talk.watch('b1')).toBe(0);
  expect(talk.answers).toEqual([]);
  talk.tellBook(authStore);
  expect(talk.answers).toMatchObject([
    { canceled: true, cancelReason: 'rpc error: code = PermissionDenied desc = etcdserver: permission denied' },
  ]);
});
