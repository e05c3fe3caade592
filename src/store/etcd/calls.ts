/**
 * The dispatch table for the unary RPCs of the etcd-compatible API that the masters serve. `readCall` decodes a gRPC
 * request and translates it into requests to Threemaster's own store.
 */
import { type Contest, contests } from './concurrency.ts';
import { concurrencyCalls } from './concurrency-calls.ts';
import { type EtcdFailure, failure } from './failure.ts';
import { keyCalls } from './key-calls.ts';
import { leaseCalls } from './lease-calls.ts';
import { maintenanceCalls } from './maintenance-calls.ts';
import { memberCalls } from './member-calls.ts';
import type { StoreCall } from './store-call.ts';

/** A decoded RPC: a store request, a `Lock` or `Campaign` that waits in a queue (`Contest`), or a gRPC error. */
export type ReadCall = StoreCall | Contest | EtcdFailure;

const calls: Readonly<Record<string, (bytes: Uint8Array) => ReadCall>> = {
  ...keyCalls,
  ...leaseCalls,
  ...maintenanceCalls,
  ...memberCalls,
  ...concurrencyCalls,
  ...contests,
};

/** The paths of the methods in gRPC. */
export const callMethods: readonly string[] = Object.keys(calls);

/** Translates a call. */
export function readCall(method: string, bytes: Uint8Array): ReadCall {
  const read = calls[method];
  if (read === undefined) return failure('unimplemented', `unknown method ${method}`);
  try {
    return read(bytes);
  } catch (error) {
    return failure('internal', `grpc: error unmarshalling request: ${(error as Error).message}`);
  }
}

/** Returns whether a Raft learner serves this call. As in etcd, it serves only `Status` and serializable reads. */
export function isForLearners(method: string, bytes: Uint8Array): boolean {
  if (method !== '/etcdserverpb.KV/Range') return method === '/etcdserverpb.Maintenance/Status';
  const read = readCall(method, bytes);
  return !('request' in read) || (read.request.type === 'range' && read.request.serializable);
}
