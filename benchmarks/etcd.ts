/**
 * Compares the store, through the API of etcd, with a real etcd of three members. Both use TLS and get the same load in
 * turns, once with logs on the disk and once in memory. `npm run bench -- etcd`; it needs the programs etcd and
 * etcdctl.
 */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client, credentials } from '@grpc/grpc-js';
import { Cluster } from '../src/index.ts';
import { putRequest, rangeRequest, transactionRequest } from '../src/store/etcd/messages.ts';
import { type WatchResponse, watchRequest, watchResponse } from '../src/store/etcd/watch-messages.ts';
import { EtcdServers, hasEtcd } from '../test/external/etcd/etcd-servers.ts';
import type { Figure } from './statistics.ts';

interface Place {
  readonly endpoints: readonly string[];
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

interface Load {
  readonly method: string;
  readonly message: (index: number) => Uint8Array;
}

/** Debian's etcd always syncs, which costs nothing here. */
const memoryFolder = '/dev/shm';
const keys = 10_000;
const connections = 4;
const clientCounts = [1, 16, 64, 256];
const watchers = 100;
/** The store compiles its code while it runs, so each load runs for a while before anything is measured. */
const firstMs = 2_000;
const firstClients = 16;
const warmMs = 700;
const measuredMs = 2_000;
const value = new Uint8Array(256).fill(120);

const keyOf = (index: number): string => `bench/${index % keys}`;
const putLoad: Load = { method: 'Put', message: (index) => putRequest.encode({ key: keyOf(index), value }) };
const loads: Readonly<Record<string, Load>> = {
  put: putLoad,
  'linearizable read': { method: 'Range', message: (index) => rangeRequest.encode({ key: keyOf(index % 200) }) },
  'serializable read': {
    method: 'Range',
    message: (index) => rangeRequest.encode({ key: keyOf(index % 200), serializable: true }),
  },
  transaction: {
    method: 'Txn',
    message: (index) => {
      const key = keyOf(index);
      const compares = [{ key, target: 2, result: 3, modRevision: 1 }];
      return transactionRequest.encode({ compares, success: [{ put: { key, value } }] });
    },
  },
};

export async function benchEtcd(): Promise<Figure[]> {
  if (!hasEtcd) throw new Error('etcd and etcdctl must be installed');
  const figures: Figure[] = [];
  for (const isSynced of [true, false]) {
    const real = await measureEtcd(isSynced);
    const own = await measureStore(isSynced);
    for (const [name, rate] of own) {
      const other = real.get(name) ?? 0;
      const note = `etcd ${Math.round(other).toLocaleString('en')}/s, ratio ${(rate / other).toFixed(2)}`;
      figures.push({ name: `${isSynced ? 'synced' : 'in memory'}, ${name}`, value: rate, unit: '/s', note });
    }
  }
  return figures;
}

async function measureStore(isSynced: boolean): Promise<ReadonlyMap<string, number>> {
  const folder = await mkdtemp(join(tmpdir(), 'threemaster-bench-'));
  try {
    const dataDirectory = isSynced ? { dataDirectory: folder } : {};
    await using cluster = await Cluster.start({ masters: 3, nodes: 0, serveEtcd: true, ...dataDirectory });
    const { etcd } = cluster.access;
    if (etcd === null) throw new Error("etcd's API is not served");
    const [ca, cert, key] = await Promise.all(
      [etcd.caFile, etcd.certFile, etcd.keyFile].map((file) => readFile(file, 'utf8')),
    );
    return await measure({ endpoints: etcd.endpoints, ca: ca ?? '', cert: cert ?? '', key: key ?? '' });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function measureEtcd(isSynced: boolean): Promise<ReadonlyMap<string, number>> {
  await using servers = await EtcdServers.start(3, { hasTls: true, parent: isSynced ? tmpdir() : memoryFolder });
  if (servers.tls === null) throw new Error('the etcd has no TLS');
  return await measure({ endpoints: servers.endpoints, ...servers.tls });
}

/** Resolves with the requests or events a second of each load, by its name and the number of clients. */
async function measure({ endpoints, ca, cert, key }: Place): Promise<ReadonlyMap<string, number>> {
  const secure = credentials.createSsl(Buffer.from(ca), Buffer.from(key), Buffer.from(cert));
  const clients = Array.from({ length: connections }, (_, index) => {
    const { host } = new URL(endpoints[index % endpoints.length] ?? '');
    const options = { 'grpc.ssl_target_name_override': 'localhost', 'grpc.use_local_subchannel_pool': 1 };
    return new Client(host, secure, options);
  });
  for (const load of Object.values(loads)) await run(clients, load, firstClients, firstMs);
  const rates = new Map<string, number>();
  for (const [name, load] of Object.entries(loads)) {
    for (const count of clientCounts) {
      await run(clients, load, count, warmMs);
      rates.set(`${name}, clients: ${count}`, (await run(clients, load, count, measuredMs)) / (measuredMs / 1_000));
    }
  }
  const received = await watch(clients);
  for (const count of clientCounts) {
    await run(clients, putLoad, count, warmMs);
    const before = received();
    await run(clients, putLoad, count, measuredMs);
    const rate = (received() - before) / (measuredMs / 1_000);
    rates.set(`events of ${watchers} watchers, clients that put: ${count}`, rate);
  }
  for (const client of clients) client.close();
  return rates;
}

/** Starts watches of all keys. Returns a function that returns how many events have arrived. */
async function watch(clients: readonly Client[]): Promise<() => number> {
  let events = 0;
  const begun = Array.from({ length: watchers }, (_, index) => {
    const client = clients[index % clients.length] as Client;
    const path = '/etcdserverpb.Watch/Watch';
    const stream = client.makeBidiStreamRequest<Buffer, WatchResponse>(path, asItIs, watchResponse.decode);
    // The client closes the connections at the end.
    stream.on('error', () => {});
    stream.write(Buffer.from(watchRequest.encode({ create: { key: 'bench/', rangeEnd: 'bench0' } })));
    return new Promise<void>((resolve) => {
      stream.on('data', (response: WatchResponse) => {
        events += response.events.length;
        if (response.created) resolve();
      });
    });
  });
  await Promise.all(begun);
  return () => events;
}

function asItIs(bytes: Buffer): Buffer {
  return bytes;
}

/** Resolves with the number of replies. */
async function run(clients: readonly Client[], load: Load, count: number, forMs: number): Promise<number> {
  const endMs = performance.now() + forMs;
  let replies = 0;
  const work = async (_: unknown, worker: number): Promise<void> => {
    const client = clients[worker % clients.length] as Client;
    while (performance.now() < endMs) {
      await call(client, load, replies + worker);
      replies += 1;
    }
  };
  await Promise.all(Array.from({ length: count }, work));
  return replies;
}

function call(client: Client, { method, message }: Load, index: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const path = `/etcdserverpb.KV/${method}`;
    client.makeUnaryRequest(path, asItIs, asItIs, Buffer.from(message(index)), (error) =>
      error === null ? resolve() : reject(error),
    );
  });
}
