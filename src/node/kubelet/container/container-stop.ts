/**
 * Stops a container: preStop hook, signal to end, and a kill at the end of the grace period. Called again with an
 * earlier deadline it shortens the grace period of a stop that is under way. Models kubernetes
 * pkg/kubelet/kuberuntime/kuberuntime_container.go killContainer.
 */
import { assert } from '../../../base/assert.ts';
import type { PodScope } from '../context/pod-context.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import { runHook } from './container-hook.ts';
import { type ContainerRecord, fieldPathOf, type Operation } from './container-record.ts';

/** How long after the grace period the runtime has to have replied. */
const stopSlackMs = 5_000;

/**
 * Stops a running container by `killAtMs`. `message` goes into the Killing event. `isItsTurn` is false while other
 * containers must stop first, as for a sidecar: then only the preStop hook runs, and the stop signal is delayed, at
 * most until `killAtMs`. Call this again when `isItsTurn` may have changed.
 */
export function stopContainer(
  record: ContainerRecord,
  scope: PodScope,
  pass: SyncPass,
  killAtMs: number,
  message: string,
  isItsTurn = true,
): void {
  const { instance, operation } = record;
  assert(instance?.state === 'running', 'only a running container is stopped', { name: record.spec.name });
  const { id: containerId } = instance;
  const endInTurn = (later: SyncPass): void => {
    if (isItsTurn || later.nowMs >= killAtMs) requestEnd(record, containerId, scope, later, killAtMs);
    else {
      record.operation = { type: 'awaitTurn', killAtMs };
      later.wakeAt(killAtMs);
    }
  };
  if (operation?.type === 'stop' || operation?.type === 'preStop') {
    if (killAtMs < operation.killAtMs && isItsTurn) requestEnd(record, containerId, scope, pass, killAtMs);
    return;
  }
  if (operation?.type === 'awaitTurn') {
    endInTurn(pass);
    return;
  }
  if (record.retryAtMs > pass.nowMs) {
    pass.wakeAt(record.retryAtMs);
    return;
  }
  pass.event('Normal', 'Killing', message, fieldPathOf(record));
  const hook = record.spec.lifecycle?.preStop;
  if (hook === undefined || killAtMs <= pass.nowMs) {
    endInTurn(pass);
    return;
  }
  const preStop: Operation = { type: 'preStop', killAtMs };
  record.operation = preStop;
  runHook(hook, record.spec, containerId, scope, pass, killAtMs - pass.nowMs, (error, later) => {
    if (record.operation !== preStop) return;
    if (error !== null) later.event('Warning', 'FailedPreStopHook', error, fieldPathOf(record));
    endInTurn(later);
  });
}

/** Asks the runtime to stop the container by `killAtMs`, with a grace period of at least `stopGraceMinMs`. */
function requestEnd(
  record: ContainerRecord,
  containerId: string,
  scope: PodScope,
  pass: SyncPass,
  killAtMs: number,
): void {
  const { limits } = scope.facts;
  const operation: Operation = { type: 'stop', killAtMs };
  record.operation = operation;
  const graceMs = Math.max(limits.stopGraceMinMs, killAtMs - pass.nowMs);
  const isUnhealthy = record.probes.some(({ type, verdict }) => type !== 'readiness' && verdict === 'failure');
  pass.call(
    'stopContainer',
    isUnhealthy ? { containerId, graceMs, isUnhealthy } : { containerId, graceMs },
    (_reply, later) => {
      // When the container has ended, the runtime's event has come before this reply and has cleared the operation.
      // Otherwise the stop failed.
      if (record.operation !== operation) return;
      record.operation = null;
      record.retryAtMs = later.nowMs + limits.runtimeRetryMs;
      later.wantsList = true;
      later.wakeAt(record.retryAtMs);
    },
    graceMs + stopSlackMs,
  );
}
