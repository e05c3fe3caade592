/**
 * Compares the store as programs call it, through the library, with what they would use instead: the package `etcd3`
 * and three members of etcd, of which it talks to the leader. Both sync their logs. One client makes one call at a
 * time, without pauses, and each round has a new store and a new process. Only the peer needs sockets and TLS.
 */
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { must } from '../src/base/assert.ts';
import { EtcdServers } from '../test/external/etcd/etcd-servers.ts';
import { members } from './etcd/stores.ts';
import { releases, spreadOf, turnsOf } from './rounds.ts';
import { type Figure, median } from './statistics.ts';

const rows = {
  coldPut: 'put, the first 2,000',
  warmPut: 'put, after 6,000',
  coldLock: 'free locks in succession, the first 500',
  warmLock: 'free locks in succession, after 1,500',
  singleLock: 'a free lock after a pause of 60 ms',
} as const;

type Row = keyof typeof rows;
/** The median latency of each row, in µs. */
type Latencies = Readonly<Record<Row, number>>;

const peer = 'etcd3';

export async function benchStoreLibrary(): Promise<Figure[]> {
  const subjects = [
    ...releases().map(({ name, root }) => ({ name, measure: () => measureRelease(root) })),
    { name: peer, measure: measureEtcd },
  ];
  const samples: { readonly name: string; readonly latencies: Latencies }[] = [];
  for (const { name, measure } of turnsOf(subjects)) samples.push({ name, latencies: await measure() });
  return Object.entries(rows).map(([row, title]) => {
    const valuesOf = (name: string): number[] =>
      samples.filter((sample) => sample.name === name).map(({ latencies }) => latencies[row as Row]);
    const notes = subjects.map(({ name }) => {
      const us = median(valuesOf(name));
      const speed = name === peer ? '' : `, ${(median(valuesOf(peer)) / us).toFixed(2)} times as fast`;
      return `${name}: ${Math.round(us)}${speed}, spread ${spreadOf(valuesOf(name))}`;
    });
    return { name: title, value: median(valuesOf('this')), unit: 'µs', note: notes.join('; ') };
  });
}

async function measureRelease(root: string): Promise<Latencies> {
  const folder = await mkdtemp(join(tmpdir(), 'threemaster-bench-'));
  try {
    return await runClient({ root, dataDirectory: join(folder, 'data') });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function measureEtcd(): Promise<Latencies> {
  await using servers = await EtcdServers.start(members, { hasTls: true });
  const leader = must(servers.endpoints[await servers.leader()], 'the leader is a member');
  // The gRPC client takes the host as the server name of TLS, which must not be an address.
  return await runClient({ endpoint: leader.replace('127.0.0.1', 'localhost'), tls: servers.tls });
}

async function runClient(settings: object): Promise<Latencies> {
  const args = ['benchmarks/etcd/library-process.mjs', JSON.stringify(settings)];
  return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
}
