/**
 * Tracks the kubelet's operation in progress on a container, such as an image pull, a create or a start. A container
 * has at most one at a time. Callers `begin` one before they call the runtime, and `finish` it when the reply arrives.
 */
import { assert } from '../../../base/assert.ts';
import type { PodScope } from '../context/pod-context.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import type { ContainerRecord, Operation } from './container-record.ts';

export function begin(record: ContainerRecord, type: Operation['type']): Operation {
  assert(record.operation === null, 'a container has one operation at a time', {
    present: record.operation?.type,
    type,
  });
  const operation: Operation = { type, killAtMs: 0 };
  record.operation = operation;
  return operation;
}

/** Ends `operation`; returns false when another has taken its place, so that the reply is out of date. */
export function finish(record: ContainerRecord, operation: Operation): boolean {
  if (record.operation !== operation) return false;
  record.operation = null;
  return true;
}

/**
 * Schedules a retry after a runtime error, and requests a relist, because the kubelet's view of the containers may be
 * stale.
 */
export function retryLater(record: ContainerRecord, { facts }: PodScope, pass: SyncPass): void {
  record.retryAtMs = pass.nowMs + facts.limits.runtimeRetryMs;
  pass.wantsList = true;
  pass.wakeAt(record.retryAtMs);
}
