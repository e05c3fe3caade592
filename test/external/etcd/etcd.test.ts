/** The API of etcd, as its own command and a plain gRPC client see it, also while the leader is killed. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { Cluster, type EtcdAccess } from '../../../src/index.ts';
import {
  campaignRequest,
  campaignResponse,
  type LeaderKey,
  leaderRequest,
  leaderResponse,
  lockRequest,
  lockResponse,
  resignRequest,
  unlockRequest,
} from '../../../src/store/etcd/concurrency-messages.ts';
import {
  leaseGrantRequest,
  leaseGrantResponse,
  leaseKeepAliveResponse,
  leaseRequest,
} from '../../../src/store/etcd/lease-messages.ts';
import {
  plainResponse,
  putRequest,
  putResponse,
  rangeRequest,
  rangeResponse,
} from '../../../src/store/etcd/messages.ts';
import { type WatchResponse, watchRequest, watchResponse } from '../../../src/store/etcd/watch-messages.ts';
import { findPackaged } from '../../support/installed.ts';
import { EtcdClient } from './etcd-client.ts';

const hasEtcdctl = findPackaged('etcdctl', 'etcd-client') !== null;

let cluster: Cluster;
let access: EtcdAccess;

beforeAll(async () => {
  cluster = await Cluster.start({ masters: 3, nodes: 0, serveEtcd: true });
  access = cluster.access.etcd as EtcdAccess;
});

afterAll(() => cluster?.stop());

function environment(): NodeJS.ProcessEnv {
  return {
    ...process.env,
    ETCDCTL_API: '3',
    ETCDCTL_ENDPOINTS: access.endpoints.join(','),
    ETCDCTL_CACERT: access.caFile,
    ETCDCTL_CERT: access.certFile,
    ETCDCTL_KEY: access.keyFile,
  };
}

/** Resolves with what the command prints; rejects if it fails. */
async function etcdctl(...words: string[]): Promise<string> {
  const { stdout } = await promisify(execFile)('etcdctl', words, { env: environment(), timeout: 30_000 });
  return stdout.trim();
}

/** Collects the lines of a command that goes on. */
function follow(...words: string[]): { readonly lines: string[]; readonly stop: () => void } {
  const child = spawn('etcdctl', words, { env: environment() });
  const lines: string[] = [];
  child.stdout.on('data', (text: Buffer) => lines.push(...text.toString().trim().split('\n')));
  return { lines, stop: () => void child.kill() };
}

describe.skipIf(!hasEtcdctl)('etcdctl', () => {
  test('puts, gets and deletes keys', async () => {
    expect(await etcdctl('put', 'a/1', 'one')).toBe('OK');
    await etcdctl('put', 'a/2', 'two');
    expect(await etcdctl('get', '--prefix', 'a/', '--order=DESCEND', '--sort-by=KEY')).toBe('a/2\ntwo\na/1\none');
    expect(await etcdctl('del', '--prefix', 'a/')).toBe('2');
  });

  test('manages users and roles, and works as one of them', async () => {
    await etcdctl('user', 'add', 'root:secret');
    await etcdctl('user', 'grant-role', 'root', 'root');
    await etcdctl('role', 'add', 'shop');
    await etcdctl('role', 'grant-permission', '--prefix', 'shop', 'readwrite', 'shop/');
    await etcdctl('user', 'add', 'seller:pass');
    await etcdctl('user', 'grant-role', 'seller', 'shop');
    await etcdctl('auth', 'enable');
    const [root, seller] = ['--user=root:secret', '--user=seller:pass'];
    try {
      expect(await etcdctl(seller, 'put', 'shop/a', '1')).toBe('OK');
      expect(await etcdctl(seller, 'get', 'shop/a')).toBe('shop/a\n1');
      await expect(etcdctl(seller, 'get', '--prefix', 's')).rejects.toThrow('permission denied');
      await expect(etcdctl(seller, 'user', 'list')).rejects.toThrow('permission denied');
      await expect(etcdctl('--user=seller:wrong', 'get', 'shop/a')).rejects.toThrow('authentication failed');
      await expect(etcdctl('get', 'shop/a')).rejects.toThrow('permission denied');
      expect(await etcdctl(root, 'user', 'get', 'seller')).toMatch(/Roles: shop/);
      expect(await etcdctl(root, 'get', '--from-key', '', '--keys-only', '--limit=1')).toMatch(/^\/registry|^[a-z]/);
    } finally {
      await etcdctl(root, 'auth', 'disable');
    }
    expect(await etcdctl('get', 'shop/a')).toBe('shop/a\n1');
  }, 60_000);

  test("reports errors with etcd's messages", async () => {
    await expect(etcdctl('get', 'a', '--rev=1000000')).rejects.toThrow('required revision is a future revision');
    await expect(etcdctl('lease', 'revoke', '123')).rejects.toThrow('requested lease not found');
  });

  test('describes the members, and moves the leadership', async () => {
    const members = (await etcdctl('member', 'list')).split('\n');
    const described = access.endpoints.map((url, index) => `${index + 1}, started, master-${index}, , ${url}, false`);
    expect(members).toEqual(described);
    const leader = (await cluster.leader()).name;
    const next = (Number(leader.slice('master-'.length)) + 1) % 3;
    expect(await etcdctl('move-leader', String(next + 1))).toContain('Leadership transferred');
    expect((await cluster.leader()).name).toBe(`master-${next}`);
    const status = await etcdctl('endpoint', 'status');
    expect(status.split('\n').map((line) => line.split(', ')[4])).toEqual([0, 1, 2].map((id) => String(id === next)));
    expect(await etcdctl('alarm', 'list')).toBe('');
    const hashes = (await etcdctl('endpoint', 'hashkv', '--rev=2')).split('\n').map((line) => line.split(', ')[1]);
    expect(new Set(hashes).size).toBe(1);
  });

  test('adds, promotes and removes a learner', async () => {
    // etcdctl chooses any of its endpoints, and a learner refuses these calls.
    const atVoters = environment();
    const change = async (...words: string[]): Promise<string> => {
      const command = ['--command-timeout=60s', 'member', ...words];
      return (await promisify(execFile)('etcdctl', command, { env: atVoters, timeout: 90_000 })).stdout.trim();
    };
    const peer = '--peer-urls=https://localhost:2380';
    // The second call arrives while the first one is under way.
    const additions = await Promise.all([1, 2].map(() => change('add', 'extra', '--learner', peer).catch(String)));
    expect(additions.toSorted()).toEqual([
      expect.stringContaining('Peer URLs already exists'),
      expect.stringMatching(/^Member +4 added /),
    ]);
    expect((await change('list')).split('\n')[3]).toMatch(
      /^4, started, master-3, https:\/\/localhost:2380, https:.*, true$/,
    );
    const env = { ...environment(), ETCDCTL_ENDPOINTS: access.endpoints.at(-1) };
    const atLearner = (...words: string[]): Promise<unknown> => promisify(execFile)('etcdctl', words, { env });
    await atLearner('get', 'colour', '--consistency=s');
    await expect(atLearner('get', 'colour')).rejects.toThrow('rpc not supported for learner');
    await expect(atLearner('put', 'colour', 'green')).rejects.toThrow('rpc not supported for learner');
    expect(await change('promote', '4')).toMatch(/^Member +4 promoted in cluster/);
    await expect(change('promote', '4')).rejects.toThrow('can only promote a learner member');
    expect(cluster.masters()).toContain('master-3');
    await expect.poll(() => atLearner('get', 'colour'), { timeout: 10_000 }).toBeDefined();
    // A member that removes itself answers before it stops.
    expect(await atLearner('--command-timeout=60s', 'member', 'remove', '4')).toMatchObject({
      stdout: expect.stringMatching(/^Member +4 removed from cluster/),
    });
    await expect(change('remove', '4')).rejects.toThrow('member not found');
    expect(cluster.masters()).toHaveLength(3);
  }, 120_000);

  test('runs a command under a lock, and is elected', async () => {
    expect(await etcdctl('lock', 'build', '--', 'echo', 'built')).toBe('built');
    const candidate = follow('elect', 'boss', 'me');
    await expect.poll(() => candidate.lines.slice(-1), { timeout: 10_000 }).toEqual(['me']);
    candidate.stop();
  });

  test('saves a snapshot, and restores it for a real etcd', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'threemaster-etcd-'));
    const file = join(folder, 'snapshot.db');
    const [first = ''] = access.endpoints;
    const saving = promisify(execFile)('etcdctl', ['snapshot', 'save', file], {
      env: { ...environment(), ETCDCTL_ENDPOINTS: first },
    });
    expect((await saving).stdout).toContain('Snapshot saved');
    const keys = (await etcdctl('get', '', '--prefix', '--keys-only')).split('\n').filter((line) => line !== '');
    await etcdctl('snapshot', 'restore', file, '--data-dir', join(folder, 'restored'));
    const [, , total] = (await etcdctl('snapshot', 'status', file)).split(', ');
    expect(keys.length).toBeGreaterThan(50);
    expect(Number(total)).toBeGreaterThan(keys.length);
    await rm(folder, { recursive: true });
  });

  test('keeps watching without missing events after the leader is killed', async () => {
    const watch = follow('watch', '--prefix', 'w/');
    await expect
      .poll(async () => etcdctl('put', 'w/0', '0').then(() => watch.lines.length), { timeout: 10_000 })
      .not.toBe(0);
    const leader = await cluster.leader();
    await leader.kill();
    for (const number of ['1', '2', '3']) await etcdctl('put', `w/${number}`, number);
    await expect
      .poll(() => watch.lines.join(' '), { timeout: 20_000 })
      .toMatch(/w\/0 0 PUT w\/1 1 PUT w\/2 2 PUT w\/3 3$/);
    watch.stop();
    await leader.restart();
    // A member opens its ports after it has started.
    await expect.poll(() => etcdctl('endpoint', 'health').then(() => true), { timeout: 30_000 }).toBe(true);
  });
});

describe('a gRPC client', () => {
  let client: EtcdClient;

  beforeAll(() => {
    client = new EtcdClient(access.endpoints[1] as string, access);
  });

  afterAll(() => client?.close());

  const put = (key: string, value: string, lease = 0): Promise<unknown> =>
    client.call('KV/Put', [putRequest, { key, value: utf8(value), lease }], putResponse);

  test('gets an error for unsupported calls', async () => {
    const call = client.call('Maintenance/Downgrade', [rangeRequest, {}], rangeResponse);
    await expect(call).rejects.toMatchObject({
      code: 12,
      details: expect.stringContaining('unknown method Downgrade'),
    });
  });

  test('has several watches on one stream', async () => {
    const stream = client.stream('Watch/Watch', watchRequest, watchResponse);
    const heard: WatchResponse[] = [];
    stream.on('data', (response: WatchResponse) => heard.push(response));
    stream.on('error', () => {});
    stream.write({ create: { key: 'b/1' } });
    stream.write({ create: { key: 'b/', rangeEnd: 'b0', filters: [1] } });
    await expect.poll(() => heard.filter(({ created }) => created).map(({ watchId }) => watchId)).toEqual([0, 1]);
    await put('b/1', 'x');
    await put('b/2', 'y');
    const keysOf = (id: number): string[] =>
      heard
        .filter(({ watchId }) => watchId === id)
        .flatMap(({ events }) => events.map((event) => event.keyValue?.key ?? ''));
    await expect.poll(() => keysOf(1)).toEqual(['b/1', 'b/2']);
    expect(keysOf(0)).toEqual(['b/1']);
    stream.write({ cancel: { watchId: 1 } });
    await expect.poll(() => heard.at(-1)).toMatchObject({ watchId: 1, canceled: true });
    stream.write({ progress: {} });
    await expect.poll(() => heard.at(-1)?.watchId).toBe(-1);
    stream.cancel();
  });

  test('waits for a lock and for leadership until the holder releases it', async () => {
    const other = new EtcdClient(access.endpoints[2] as string, access);
    const leaseOf = async (): Promise<number> =>
      (await client.call('Lease/LeaseGrant', [leaseGrantRequest, { ttlSeconds: 60 }], leaseGrantResponse)).id;
    const [first, second] = [await leaseOf(), await leaseOf()];
    const lock = (by: EtcdClient, lease: number): Promise<{ key: string }> =>
      by.call('v3lockpb.Lock/Lock', [lockRequest, { name: 'd', lease }], lockResponse);
    const { key } = await lock(client, first);
    expect(key).toBe(`d/${first.toString(16)}`);
    let isHeld = false;
    const next = lock(other, second).then(() => {
      isHeld = true;
    });
    const countOf = async (): Promise<number> =>
      (await client.call('KV/Range', [rangeRequest, { key: 'd/', rangeEnd: 'd0' }], rangeResponse)).count;
    await expect.poll(countOf).toBe(2);
    expect(isHeld).toBe(false);
    await client.call('v3lockpb.Lock/Unlock', [unlockRequest, { key }], plainResponse);
    await next;

    const campaign = async (by: EtcdClient, lease: number, name: string): Promise<LeaderKey | null> => {
      const request = { name: 'e', lease, value: utf8(name) };
      return (await by.call('v3electionpb.Election/Campaign', [campaignRequest, request], campaignResponse)).leader;
    };
    const observed: string[] = [];
    const stream = other.stream('v3electionpb.Election/Observe', leaderRequest, leaderResponse);
    stream.on('data', ({ keyValue }) => observed.push(utf8Text(keyValue.value)));
    stream.on('error', () => {});
    stream.write({ name: 'e' });
    const leader = await campaign(client, first, 'one');
    const follower = campaign(other, second, 'two');
    await expect.poll(() => observed).toEqual(['one']);
    await client.call('v3electionpb.Election/Resign', [resignRequest, { leader }], plainResponse);
    await follower;
    await expect.poll(() => observed).toEqual(['one', 'two']);
    stream.cancel();
    other.close();
  });

  test('keeps a lease alive, and its key expires when the keep-alives stop', async () => {
    const { id } = await client.call('Lease/LeaseGrant', [leaseGrantRequest, { ttlSeconds: 1 }], leaseGrantResponse);
    await put('c', 'leased', id);
    const isThere = async (key = 'c'): Promise<string | undefined> => {
      const { keyValues } = await client.call('KV/Range', [rangeRequest, { key }], rangeResponse);
      return keyValues[0] && utf8Text(keyValues[0].value);
    };
    const stream = client.stream('Lease/LeaseKeepAlive', leaseRequest, leaseKeepAliveResponse);
    stream.on('data', () => {});
    const beats = setInterval(() => stream.write({ id }), 200);
    // A younger and longer lease that nobody keeps alive shows when the first one would have ended.
    const other = await client.call('Lease/LeaseGrant', [leaseGrantRequest, { ttlSeconds: 2 }], leaseGrantResponse);
    await put('c-other', 'leased', other.id);
    await expect.poll(() => isThere('c-other'), { timeout: 20_000 }).toBe(undefined);
    expect(await isThere()).toBe('leased');
    clearInterval(beats);
    stream.end();
    await expect.poll(() => isThere(), { timeout: 10_000 }).toBe(undefined);
  });
});

test('a Kubernetes user who is not an administrator is refused', async () => {
  const { users } = parse(await cluster.kubeconfigFor('jane', ['dev']));
  const { 'client-key-data': key, 'client-certificate-data': certificate } = users[0].user;
  const own = { key: Buffer.from(key, 'base64'), certificate: Buffer.from(certificate, 'base64') };
  const client = new EtcdClient(access.endpoints[0] as string, access, own);
  const read = client.call('KV/Range', [rangeRequest, { key: 'a' }], rangeResponse);
  await expect(read).rejects.toMatchObject({ code: 7, details: 'etcdserver: permission denied' });
  client.close();
});

test('a client of HTTP/1.1 can read /health, but only with a certificate', async () => {
  const [ca, cert, key] = [access.caFile, access.certFile, access.keyFile].map((file) => readFileSync(file));
  const health = async (own: object): Promise<unknown> => {
    const [response] = await once(get(`${access.endpoints[0]}/health`, { ca, agent: false, ...own }), 'response');
    return json(response);
  };
  await expect.poll(() => health({ cert, key })).toEqual({ health: 'true', reason: '' });
  await expect(health({})).rejects.toThrow(/certificate required|ECONNRESET|socket hang up/);
});
