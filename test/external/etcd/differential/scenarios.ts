/** What the differential test does to both servers. Each scenario begins with empty stores. */
import { expect } from 'vitest';
import { utf8 } from '../../../../src/base/bytes.ts';
import { Random } from '../../../../src/base/random.ts';
import type { Client } from './client.ts';
import { authRequest, huge, storeRequest, usualKeys, watchOptions } from './generated.ts';
import { methods } from './methods.ts';

const seed = Number(process.env.PROPERTY_SEED ?? 1);
const requests = Number(process.env.ETCD_REQUESTS ?? 600);
const everything = { key: '\0', rangeEnd: '\0' };
const value = utf8('x');

/** The fields of a reply that the server chooses. */
const chosen = {
  LeaseGrant: ['id'],
  Lock: ['key'],
  Campaign: ['key', 'lease'],
  Leader: ['key', 'lease'],
  Observe: ['key', 'lease'],
  Status: ['version', 'leader'],
  MemberList: ['id', 'name'],
};

/** `expect.poll` has real timers, also in a simulation. */
async function until(read: () => Promise<object>, field: string, wanted: number): Promise<void> {
  const endMs = Date.now() + 30_000;
  while ((await read())[field] !== wanted && Date.now() < endMs) await new Promise((resolve) => setTimeout(resolve, 5));
  expect(await read()).toMatchObject({ [field]: wanted });
}

function untilQueued(client: Client, name: string, count: number): Promise<void> {
  return until(() => client.ask('Range', { key: `${name}/`, rangeEnd: `${name}0` }), 'count', count);
}

async function defaults(client: Client): Promise<void> {
  // An empty Watch request has no reply, and etcd 3.4 would crash at a grant without a permission.
  const given = { Watch: { create: {} }, RoleGrantPermission: { permission: {} } };
  for (const method of Object.keys(methods)) {
    const reply = await client.call(method, given[method], chosen[method]);
    if (method === 'Lock') await client.ask('Unlock', reply);
  }
}

async function malformed(client: Client): Promise<void> {
  const code = (reply: unknown) => (typeof reply === 'string' ? reply.split(' ')[0] : 'ok');
  for (const method of Object.keys(methods).filter((name) => name !== 'AuthStatus'))
    client.note(`${method}, truncated`, code(await client.ask(method, Uint8Array.of(0x7a, 9))));
  for (const bytes of [
    [8, 1, 97],
    [8, 0],
    [0, 0],
    [10, 1, 97, 26, 0],
    [10, 1, 97, 0x78, 1],
  ])
    client.note(`Range with the bytes ${bytes}`, code(await client.ask('Range', Uint8Array.from(bytes))));
}

async function boundaries(client: Client): Promise<void> {
  for (const id of [-1, 2 ** 53 - 2, 2 ** 53]) {
    for (const method of ['LeaseTimeToLive', 'LeaseKeepAlive', 'LeaseRevoke', 'MemberPromote', 'MemberRemove'])
      await client.call(method, { id });
    await client.call('MemberUpdate', { id, peerUrls: ['http://127.0.0.1:1'] });
    await client.call('MoveLeader', { targetId: id });
    for (const method of ['Lock', 'Campaign']) await client.call(method, { name: 'job', lease: id });
    await client.call('LeaseGrant', { id, ttlSeconds: 60 }, ['header', 'id']);
    await client.ask('LeaseRevoke', { id });
  }
  for (const ttlSeconds of [2, 9e9, 9e9 + 1, huge]) await client.call('LeaseGrant', { ttlSeconds }, ['id']);
  for (const url of ['', 'peer', 'ftp://127.0.0.1:1', 'http://127.0.0.1', 'http://127.0.0.1:1/path'])
    await client.call('MemberAdd', { peerUrls: [url] });
  for (const kibibytes of [1_535, 1_537, 2_049])
    await client.call('Put', { key: 'a', value: new Uint8Array(kibibytes * 1_024) });
  await client.call('DeleteRange', everything);
  for (const length of [128, 129]) {
    const success = Array.from({ length }, () => ({ range: { key: 'a' } }));
    client.note(`Txn of ${length}`, await client.ask('Txn', { success }));
    client.note(`nested Txn of ${length}`, await client.ask('Txn', { success: [{ transaction: { success } }] }));
  }
  await client.call('Txn', { success: [{}] });
  await client.call('Put', { key: 'a', value });
  for (const compare of [{ result: 9 }, { target: 9 }])
    await client.call('Txn', { compares: [{ key: 'a', ...compare }] }, ['header']);
  await client.call('Put', { key: 'b', value });
  await client.call('Put', { key: 'c' });
  const { keyValues } = await client.ask('Range', { ...everything, sortTarget: 4, limit: 1 });
  client.note('Range with a limit and a sort target, but no order', keyValues[0].key);
  const wrongTwice = [{ range: { key: 'a', revision: huge } }, { put: { key: 'a', lease: 99 } }];
  client.note('Txn with two errors', await client.ask('Txn', { success: wrongTwice }));
  const nested = { transaction: { success: [{ put: { key: 'a', lease: 99 } }] } };
  const outer = { put: { key: 'absent', ignoreValue: true } };
  await client.call('Txn', { success: [nested, outer] });
  await client.call('Txn', { success: [outer, nested] });
  await client.call('HashKV', {});
  const overlapping = [{ put: { key: 'b' } }, { deleteRange: { key: 'a', rangeEnd: '\0' } }];
  client.note(
    'Txn that puts a key and deletes an open range with it',
    await client.ask('Txn', { failure: overlapping }),
    ['header'],
  );
  client.note('Range with an empty end', await client.ask('Range', { key: 'A', rangeEnd: '' }));
  await client.call('Range', { key: 'z', sortOrder: 9 }, ['header']);
  for (const request of [{ action: 2, alarm: 1 }, { alarm: 2 }]) await client.call('Alarm', request, ['header']);
  for (const create of [{ startRevision: huge }, { startRevision: -1 }, { rangeEnd: 'a' }, { watchId: -1 }])
    await client.call('Watch', { create: { key: 'a', ...create } }, ['header']);
}

async function halfClose(client: Client): Promise<void> {
  const watch = client.open('Watch', {}, { create: { key: 'half' } });
  watch.halfClose();
  client.note('created', await watch.next());
  await client.call('LeaseGrant', { id: 10, ttlSeconds: 600 });
  await client.call('Put', { key: 'half', lease: 10 });
  client.note('event', await watch.next());
  await client.call('LeaseTimeToLive', { id: 10, withKeys: true }, ['ttlSeconds']);
  const keepAlive = client.open('LeaseKeepAlive', { id: 10 }, { id: -1 }, { id: 99 }, { id: 10 });
  keepAlive.halfClose();
  for (let count = 0; count < 5; count += 1) client.note('keep-alive', await keepAlive.next());
  for (const method of ['Range', 'LeaseKeepAlive', 'Observe', 'Snapshot']) {
    const silent = client.open(method);
    silent.halfClose();
    client.note(`${method} without a request`, await silent.next());
  }
}

async function cancel(client: Client): Promise<void> {
  const watch = client.open('Watch');
  const create = { key: 'a', watchId: 5 };
  for (const request of [
    { create },
    { create },
    { create: { key: 'b' } },
    { progress: {} },
    { cancel: create },
    { create },
  ]) {
    watch.send({ cancel: { watchId: 99 } });
    watch.send(request);
    client.note(JSON.stringify(request), await watch.next());
  }
  const hasty = client.open('Watch', { create }, { create }, { cancel: create }, { create });
  for (let count = 0; count < 4; count += 1) client.note('pipelined', await hasty.next());
  for (const id of [11, 12, 13]) await client.call('LeaseGrant', { id, ttlSeconds: 600 });
  for (const name of ['Lock', 'Campaign']) {
    const { key, leader } = await client.call(name, { name, lease: 11, value });
    await client.call(name, { name, lease: 11, value });
    const observer = client.open('Observe', { name });
    observer.halfClose();
    client.note('first leader', await observer.next());
    const waiters = [];
    for (const lease of [12, 13]) {
      waiters.push(client.open(name, { name, lease }));
      waiters.at(-1).halfClose();
      await untilQueued(client, name, waiters.length + 1);
    }
    waiters[0].cancel();
    await untilQueued(client, name, 2);
    await (leader ? client.call('Resign', { leader }) : client.call('Unlock', { key }));
    const { header, ...won } = await waiters[1].next();
    client.note(`${name} behind a cancelled one`, won);
    client.note(`revision of a ${name} that has waited`, header.revision);
    client.note('second leader', await observer.next());
  }
}

async function manyCancels(client: Client): Promise<void> {
  const [kept, ...others] = Array.from({ length: 1_500 }, () => client.open('Watch', { create: { key: 'kept' } }));
  for (const watch of [kept, ...others]) await watch.next();
  for (const watch of others) watch.cancel();
  await client.call('Range', { key: 'kept' });
  await client.call('Put', { key: 'kept' });
  client.note('event', await kept.next());
}

async function generated(client: Client): Promise<void> {
  const random = new Random(seed, 'store');
  let revision = 1;
  const send = async (compacts: boolean): Promise<void> => {
    for (let count = 0; count < requests / 2; count += 1) {
      const [method, request] = storeRequest(random, revision);
      if (compacts || method !== 'Compact')
        revision = (await client.call(method, request)).header?.revision ?? revision;
    }
  };
  const watches = [];
  while (watches.length < 8) {
    const watch = client.open('Watch', { create: watchOptions(random) });
    if (!client.note('created', await watch.next()).canceled) watches.push(watch);
  }
  // A compaction would race with the watches for the previous values.
  await send(false);
  // Each watch gets one of these writes, whatever its filter is.
  await client.call('Txn', { success: usualKeys.map((key) => ({ put: { key } })) });
  await client.call('DeleteRange', everything);
  for (const watch of watches) {
    const events = [];
    while (!(events.at(-1)?.keyValue.modRevision > revision)) events.push(...(await watch.next()).events);
    for (const event of events) if (event.keyValue.modRevision <= revision) client.note('event', event);
    watch.cancel();
  }
  await send(true);
  await client.call('Compact', { revision });
  await client.call('Range', { key: 'a', revision: -1 });
  client.note('HashKV at the compacted revision', await client.ask('HashKV', { revision }), [
    'header',
    'compactRevision',
  ]);
  await client.call('HashKV', { revision: revision - 1 });
  const negative = { success: [{ range: { key: 'z', revision: -1 } }] };
  client.note('Txn that reads a negative revision', await client.ask('Txn', negative), ['header']);
  const late = client.open('Watch', { create: { key: 'a', startRevision: 1 } });
  client.note('compacted watch', [await late.next(), await late.next()], ['header']);
}

async function permissions(client: Client): Promise<void> {
  const random = new Random(seed, 'auth');
  const before = await client.ask('Range', { key: 'a' });
  await client.ask('RoleAdd', { name: 'shop' });
  client.note(
    'revisions that RoleAdd takes',
    (await client.ask('Range', { key: 'a' })).header.revision - before.header.revision,
  );
  client.ignored = ['header', 'revision'];
  for (let count = 0; count < requests / 4; count += 1) await client.call(...authRequest(random));
  await client.call('RoleGrantPermission', {
    role: 'shop',
    permission: { access: 2, key: 'shop/', rangeEnd: 'shop0' },
  });
  for (const name of ['shop', 'root']) {
    await client.call('UserAdd', { name, password: name });
    await client.call('AuthEnable');
    await client.call('UserGrantRole', { user: name, role: name });
  }
  await client.call('AuthEnable');
  await client.call('Authenticate', { name: 'shop', password: 'wrong' });
  const logIn = async (name: string): Promise<void> => {
    client.metadata = { token: (await client.call('Authenticate', { name, password: name })).token };
  };
  await logIn('shop');
  for (const name of ['shop/a', 'other']) {
    for (const method of ['Range', 'Put', 'DeleteRange', 'Unlock']) await client.call(method, { key: name });
    for (const method of ['Leader', 'Lock', 'Campaign'])
      await client.call(method, { name: name + method }, chosen[method]);
    await client.call('Watch', { create: { key: name } });
  }
  for (const method of ['UserList', 'RoleList', 'AuthDisable', 'Defragment', 'Hash', 'Snapshot', 'MemberRemove'])
    client.note(`${method} without the role root`, await client.ask(method));
  await logIn('root');
  await client.call('AuthDisable');
}

export async function lostLeader(client: Client, killOther: () => Promise<void>): Promise<void> {
  await client.call('LeaseGrant', { id: 10, ttlSeconds: 600 });
  client.metadata = { hasleader: 'true' };
  const streams = [client.open('Watch', { create: { key: 'a' } }), client.open('LeaseKeepAlive', { id: 10 })];
  for (const stream of streams) await stream.next();
  await killOther();
  client.metadata = {};
  await until(() => client.ask('Status'), 'leader', 0);
  client.metadata = { hasleader: 'true' };
  await client.call('Put', { key: 'a' });
  for (const stream of streams) client.note('open stream', await stream.next());
  for (const method of Object.keys(methods).filter((name) => name !== 'AuthStatus'))
    client.note(`${method} with hasleader`, await client.ask(method, { create: {} }));
  client.metadata = {};
  await client.call('Range', { key: 'none', serializable: true });
  await client.call('Watch', { create: { key: 'a' } });
  for (const method of ['Status', 'MemberList', 'MoveLeader'])
    await client.call(method, {}, ['header', ...(chosen[method] ?? [])]);
}

export const scenarios = { defaults, malformed, boundaries, halfClose, cancel, manyCancels, generated, permissions };
