/** The stores that the benchmark `etcd` compares. Each has three members with TLS, outside of the client's process. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '../../src/base/assert.ts';
import type { EtcdAccess } from '../../src/cluster/access.ts';
import { EtcdServers } from '../../test/external/etcd/etcd-servers.ts';
import { releases } from '../rounds.ts';
import { GrpcConnection } from './grpc-connection.ts';

export interface StoreSettings {
  readonly isSynced: boolean;
  readonly timing?: { readonly electionTimeoutMs: number; readonly heartbeatMs: number };
}

export interface Store extends AsyncDisposable {
  readonly pids: readonly number[];
  /** Opens a connection to a member. The number can be any integer. */
  connect(member: number): GrpcConnection;
  leader(): Promise<number>;
  pause(member: number): unknown;
  resume(member: number): unknown;
  /** Starts callers of `acquireLock`, and resolves with a function that counts their acquisitions. Null for etcd. */
  readonly contend: ((count: number) => Promise<() => Promise<number>>) | null;
}

export interface Subject {
  readonly name: 'this' | 'base' | 'etcd';
  readonly start: (settings: StoreSettings) => Promise<Store>;
}

/** Debian's etcd always syncs, which costs nothing here. */
const memoryFolder = '/dev/shm';
export const members = 3;

export function subjects(): Subject[] {
  const own = releases().map(({ name, root }): Subject => ({ name, start: (settings) => startOwn(root, settings) }));
  return [...own, { name: 'etcd', start: startEtcd }];
}

async function startOwn(root: string, { isSynced, timing }: StoreSettings): Promise<Store> {
  const folder = await mkdtemp(join(tmpdir(), 'threemaster-bench-'));
  const options = { timing, ...(isSynced && { dataDirectory: join(folder, 'data') }) };
  // The process is killed, so it cannot remove its temporary files.
  const env = { ...process.env, TMPDIR: folder };
  const child = fork('benchmarks/etcd/store-process.mjs', [root, JSON.stringify(options)], { env });
  const exited = once(child, 'exit');
  const reply = async <Result>(): Promise<Result> => {
    const message = await Promise.race([once(child, 'message'), exited.then(() => null)]);
    if (message === null) throw new Error(`the cluster of ${root} has ended`);
    return message[0].result;
  };
  const ask = <Result>(command: string, argument?: number): Promise<Result> => {
    child.send([command, argument]);
    return reply();
  };
  await reply();
  const { endpoints, caFile, certFile, keyFile } = await ask<EtcdAccess>('access');
  const [ca = '', cert = '', key = ''] = await Promise.all(
    [caFile, certFile, keyFile].map((file) => readFile(file, 'utf8')),
  );
  return {
    pids: [must(child.pid, 'a process that replies has an id')],
    connect: (member) => new GrpcConnection(endpoints[member % members] ?? '', { ca, cert, key }),
    leader: () => ask('leader'),
    pause: (member) => ask('pause', member),
    resume: () => ask('resume'),
    contend: (count) => ask('contend', count).then(() => () => ask('acquisitions')),
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await exited;
      await rm(folder, { recursive: true, force: true });
    },
  };
}

async function startEtcd({ isSynced, timing }: StoreSettings): Promise<Store> {
  const flags = timing
    ? [`--election-timeout=${timing.electionTimeoutMs}`, `--heartbeat-interval=${timing.heartbeatMs}`]
    : [];
  const servers = await EtcdServers.start(members, { hasTls: true, flags, parent: isSynced ? tmpdir() : memoryFolder });
  const tls = must(servers.tls, 'the etcd has TLS');
  return {
    pids: servers.pids,
    connect: (member) => new GrpcConnection(servers.endpoints[member % members] ?? '', tls),
    leader: () => servers.leader(),
    pause: (member) => servers.pause(member),
    resume: (member) => servers.resume(member),
    contend: null,
    [Symbol.asyncDispose]: () => servers[Symbol.asyncDispose](),
  };
}
