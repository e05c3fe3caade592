/** What one client can do to a cluster with 10 MB in each API. A test and a benchmark run each of these loads. */
import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2';
import { leaseRequest } from '../../../../src/store/etcd/lease-messages.ts';
import { putRequest, rangeRequest, transactionRequest } from '../../../../src/store/etcd/messages.ts';
import { watchRequest } from '../../../../src/store/etcd/watch-messages.ts';
import { type Clients, configMaps, type Reply, replyOf } from './clients.ts';
import type { LoadedCluster } from './loaded-cluster.ts';

export interface Load {
  /** Sends the requests, and reads nothing. */
  readonly start: (clients: Clients, cluster: LoadedCluster) => readonly Reply[];
  /** The bytes that each reply has at least. Absent if the client may lose replies, or gets a refusal. */
  readonly bytes?: number;
}

type Send = (clients: Clients, session: ClientHttp2Session) => ClientHttp2Stream;

const megabyte = 1_000_000;
export const storedBytes = 10 * megabyte;
const stored = { key: 'big/', rangeEnd: 'big0' };
const smallPut = { key: 'flood', value: Buffer.from('a') };

const times = <Item>(count: number, make: () => Item): Item[] => Array.from({ length: count }, make);

function unary(method: string, message: Uint8Array): Send {
  return (clients, session) => clients.call(session, method, [message]).end();
}

function watches(count: number): Send {
  return (clients, session) => {
    const create = watchRequest.encode({ create: { startRevision: clients.target.firstRevision, ...stored } });
    return clients.call(
      session,
      'Watch/Watch',
      times(count, () => create),
    );
  };
}

function get(path: string): Send {
  return (clients, session) => clients.http2(session, path);
}

function onOne(api: 'etcd' | 'kubernetes', count: number, send: Send, bytes?: number): Load {
  const start = (clients: Clients): readonly Reply[] => {
    const session = clients.connect(api);
    return times(count, () => replyOf(send(clients, session)));
  };
  return bytes === undefined ? { start } : { start, bytes };
}

function onMany(api: 'etcd' | 'kubernetes', count: number, send: Send): Load {
  return { start: (clients) => times(count, () => replyOf(send(clients, clients.connect(api)))) };
}

function inLibrary(command: string): Load {
  return {
    start: (_clients, cluster) => {
      const done = cluster.ask(command).then(
        () => true,
        () => false,
      );
      return [() => done];
    },
  };
}

export const range = unary('KV/Range', rangeRequest.encode(stored));
export const list = get(configMaps);
const watch = get(`${configMaps}?watch=true`);
const ranges = (count: number) => times(count, () => ({ range: stored }));
const transaction = (success: readonly object[]): Send => unary('KV/Txn', transactionRequest.encode({ success }));
const progress = watchRequest.encode({ progress: {} });
const sendProgress: Send = (clients, session) =>
  clients.call(
    session,
    'Watch/Watch',
    times(1_000_000, () => progress),
  );
const sendKeepAlives: Send = (clients, session) => {
  const keepAlive = leaseRequest.encode({ id: clients.target.lease });
  return clients.call(
    session,
    'Lease/LeaseKeepAlive',
    times(1_000_000, () => keepAlive),
  );
};
const largePut = unary('KV/Put', putRequest.encode({ key: 'flood', lease: 1, value: Buffer.alloc(megabyte) }));
const emptyPatch: Send = (clients, session) => clients.http2(session, `${configMaps}/big-0`, '{}');

export const loads: Readonly<Record<string, Load>> = {
  'etcd: 1,000,000 progress requests': onOne('etcd', 1, sendProgress, 200_000),
  'etcd: 1,000,000 keep-alives': onOne('etcd', 1, sendKeepAlives, 200_000),
  'etcd: 100 ranges on one connection': onOne('etcd', 100, range, storedBytes),
  'etcd: 100 ranges on 100 connections': onMany('etcd', 100, range),
  'etcd: 1,000 reads of one key': onOne(
    'etcd',
    1_000,
    unary('KV/Range', rangeRequest.encode({ key: 'big/0' })),
    megabyte,
  ),
  'etcd: 100 writes that return a range': onOne(
    'etcd',
    100,
    transaction([{ put: smallPut }, ...ranges(1)]),
    storedBytes,
  ),
  'etcd: a transaction of 64 ranges': onOne('etcd', 1, transaction(ranges(64))),
  'etcd: the largest transaction, 6 ranges': onOne('etcd', 1, transaction(ranges(6)), 6 * storedBytes),
  'etcd: 200 watches on one stream': onOne('etcd', 1, watches(200), 200 * storedBytes),
  'etcd: 200 watches on one connection': onOne('etcd', 200, watches(1), storedBytes),
  'etcd: 200 watches on 200 connections': onMany('etcd', 200, watches(1)),
  'etcd: 100 snapshots': onOne('etcd', 100, unary('Maintenance/Snapshot', new Uint8Array(0))),
  'etcd: 5,000 puts at once': onOne('etcd', 5_000, unary('KV/Put', putRequest.encode(smallPut)), 1),
  'etcd: 500 refused puts of 1 MB at once': onOne('etcd', 500, largePut),
  'HTTP/2: 100 lists on one connection': onOne('kubernetes', 100, list, storedBytes),
  'HTTP/2: 100 lists on 100 connections': onMany('kubernetes', 100, list),
  'HTTP/2: 1,000 gets of one object': onOne('kubernetes', 1_000, get(`${configMaps}/big-0`), megabyte),
  'HTTP/2: 1,000 patches of one object': onOne('kubernetes', 1_000, emptyPatch, megabyte),
  'HTTP/2: 100 watches on one connection': onOne('kubernetes', 100, watch, storedBytes),
  'HTTP/1.1: 100 lists': { start: (clients) => times(100, () => clients.http1(configMaps)) },
  'HTTP/1.1: 100 watches': { start: (clients) => times(100, () => clients.http1(`${configMaps}?watch=true`)) },
  'HTTP/1.1: 100 pipelined lists': {
    start: (clients) => [replyOf(clients.pipeline(configMaps, 100))],
    bytes: 100 * storedBytes,
  },
  'library: a transaction of 64 ranges': inLibrary('transaction'),
  'library: 100 ranges at once': inLibrary('ranges'),
  'actor: 5,000,000 log entries': inLibrary('logs'),
  'actor: 200,000 puts without awaiting': inLibrary('puts'),
  'actor: 2,000 puts of 1 MB without awaiting': inLibrary('largePuts'),
};
