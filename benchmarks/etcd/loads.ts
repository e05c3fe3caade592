/** The loads of the benchmark `etcd`. */
import { lockRequest, lockResponse, unlockRequest } from '../../src/store/etcd/concurrency-messages.ts';
import { leaseGrantRequest } from '../../src/store/etcd/lease-messages.ts';
import { putRequest, rangeRequest, transactionRequest } from '../../src/store/etcd/messages.ts';
import { watchRequest, watchResponse } from '../../src/store/etcd/watch-messages.ts';
import type { GrpcConnection } from './grpc-connection.ts';

export interface Run {
  /** Returns the connection of a client. */
  readonly connectionOf: (client: number) => GrpcConnection;
  /** What the load has achieved so far. */
  count: number;
}

/** Prepares a client, and resolves with the operation that it repeats. */
export type Load = (run: Run, client: number) => Promise<() => Promise<void>>;

const keys = 10_000;
const readKeys = 200;
const watchers = 100;
const leaseSeconds = 600;
const value = new Uint8Array(256).fill(120);

let requests = 0;
let lastLease = 0;

function nextKey(count: number): string {
  requests += 1;
  return `bench/${requests % count}`;
}

function calls(method: string, message: () => Uint8Array): Load {
  return async (run, client) => async () => {
    await run.connectionOf(client).call(`/etcdserverpb.KV/${method}`, message());
    run.count += 1;
  };
}

export const put = calls('Put', () => putRequest.encode({ key: nextKey(keys), value }));
export const linearizableRead = calls('Range', () => rangeRequest.encode({ key: nextKey(readKeys) }));
export const serializableRead = calls('Range', () =>
  rangeRequest.encode({ key: nextKey(readKeys), serializable: true }),
);

export const transaction = calls('Txn', () => {
  const key = nextKey(keys);
  const compares = [{ key, target: 2, result: 3, modRevision: 1 }];
  return transactionRequest.encode({ compares, success: [{ put: { key, value } }] });
});

/** All clients compete for one lock, each with a lease of its own. */
export const handover: Load = async (run, client) => {
  const connection = run.connectionOf(client);
  // The ids that etcd chooses do not fit into a number.
  lastLease += 1;
  const lease = lastLease;
  await connection.call(
    '/etcdserverpb.Lease/LeaseGrant',
    leaseGrantRequest.encode({ id: lease, ttlSeconds: leaseSeconds }),
  );
  const request = lockRequest.encode({ name: 'lock/bench', lease });
  return async () => {
    const { key } = lockResponse.decode(await connection.call('/v3lockpb.Lock/Lock', request));
    await connection.call('/v3lockpb.Lock/Unlock', unlockRequest.encode({ key }));
    run.count += 1;
  };
};

/** Counts the events that watchers get of the puts of the clients. */
export const events: Load = async (run, client) => {
  const watch = (_: unknown, watcher: number): Promise<void> =>
    new Promise((resolve) => {
      const request = watchRequest.encode({ create: { key: 'bench/', rangeEnd: 'bench0' } });
      run.connectionOf(watcher).stream('/etcdserverpb.Watch/Watch', request, (bytes) => {
        const response = watchResponse.decode(bytes);
        run.count += response.events.length;
        if (response.created) resolve();
      });
    });
  if (client === 0) await Promise.all(Array.from({ length: watchers }, watch));
  return put({ ...run }, client);
};
