/**
 * The probes of a running container: startup first, then readiness and liveness. A container that fails its startup or
 * liveness probe is stopped, and its restart policy decides what follows. Models kubernetes pkg/kubelet/prober.
 */

import { utf8Text } from '../../../base/bytes.ts';
import { isBeingDeleted, nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import { probeActionOf, probeText } from '../../../kubernetes/client/probe-action.ts';
import type { Probe } from '../../../kubernetes/kinds/pod/types.ts';
import { probeCommandOf } from '../../../kubernetes/kinds/pod/variable-references.ts';
import type { ProbeType } from '../../../kubernetes/protocol/probe-change.ts';
import type { RuntimeFailure } from '../../../kubernetes/protocol/runtime.ts';
import { addressOf, type PodScope } from '../context/pod-context.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import { ProbeWorker } from '../probes/probe-worker.ts';
import { type ContainerRecord, fieldPathOf, type Instance } from './container-record.ts';
import { stopContainer } from './container-stop.ts';
import { gracePeriodMsOf } from './grace-period.ts';

type Running = Extract<Instance, { state: 'running' }>;

/** How much of a probe's output its event shows. */
const outputCharactersMax = 1_000;

/**
 * Runs the probes that are due, and sets whether the container has started and is ready. `isEnding`: the pod is being
 * stopped, so only readiness is probed.
 */
export function advanceProbes(
  record: ContainerRecord,
  running: Running,
  scope: PodScope,
  pass: SyncPass,
  isEnding: boolean,
): void {
  const { startupProbe, readinessProbe, livenessProbe } = record.spec;
  if (record.operation?.type === 'postStart') return;
  if (!record.isStarted) {
    const startup = startupProbe === undefined ? null : workerOf(record, 'startup', startupProbe, running);
    record.isStarted = startup === null || startup.verdict === 'success';
    if (startup !== null && !record.isStarted && !isEnding) carryOut(record, startup, running, scope, pass);
    if (!record.isStarted) return;
  }
  if (readinessProbe === undefined) record.isReady = true;
  else {
    const readiness = workerOf(record, 'readiness', readinessProbe, running);
    record.isReady = readiness.verdict === 'success';
    carryOut(record, readiness, running, scope, pass);
  }
  if (livenessProbe !== undefined && !isEnding) {
    carryOut(record, workerOf(record, 'liveness', livenessProbe, running), running, scope, pass);
  }
}

function workerOf(record: ContainerRecord, type: ProbeType, probe: Probe, running: Running): ProbeWorker {
  const known = record.probes.find((worker) => worker.type === type);
  if (known !== undefined) return known;
  // A container that was ready before the kubelet restarted stays ready until a probe fails.
  const wasReady = type === 'readiness' && record.isReady;
  const worker = new ProbeWorker(type, probe, wasReady || type === 'liveness' ? 'success' : 'unknown', running.sinceMs);
  record.probes = [...record.probes, worker];
  return worker;
}

function carryOut(
  record: ContainerRecord,
  worker: ProbeWorker,
  running: Running,
  scope: PodScope,
  pass: SyncPass,
): void {
  if (worker.dueAtMs > pass.nowMs) {
    pass.wakeAt(worker.dueAtMs);
    return;
  }
  worker.begin(pass.nowMs);
  const { id: containerId } = running;
  const { timeoutMs, probe } = worker;
  const onResult = (isSuccessful: boolean | null, message: string, later: SyncPass): void => {
    if (record.instance?.id !== containerId || !record.probes.includes(worker)) return;
    probed(record, worker, isSuccessful, message, scope, later);
  };
  /** A probe that cannot be carried out, because its command does not exist, say, tells nothing about the container. */
  const onFailure = (reply: RuntimeFailure, later: SyncPass): void => {
    if (reply.code === 'timedOut') return onResult(false, reply.message, later);
    // The container may have ended a moment ago.
    if (reply.code !== 'notFound') {
      const message = `${titleOf(worker)} probe errored and resulted in unknown state: ${reply.message}`;
      later.event('Warning', 'Unhealthy', message, fieldPathOf(record));
    }
    return onResult(null, '', later);
  };
  if (probe.exec !== undefined) {
    pass.call(
      'execSync',
      { containerId, command: probeCommandOf(probe, record.spec), timeoutMs },
      (reply, later) => {
        if (reply.type === 'unreachable') onResult(null, '', later);
        else if (reply.type === 'failed') onFailure(reply, later);
        else onResult(reply.exitCode === 0, outputOf(reply.stdout, reply.stderr), later);
      },
      timeoutMs + 1_000,
    );
    return;
  }
  const action = probeActionOf(probe, record.spec, addressOf(scope));
  if (action === null) {
    onResult(true, '', pass);
    return;
  }
  pass.call(
    'probe',
    { containerId, action, timeoutMs },
    (reply, later) => {
      if (reply.type === 'unreachable') onResult(null, '', later);
      else if (reply.type === 'failed') onFailure(reply, later);
      else {
        if (reply.isSuccessful && reply.message !== '') {
          later.event(
            'Warning',
            'ProbeWarning',
            `${titleOf(worker)} probe warning: ${reply.message}`,
            fieldPathOf(record),
          );
        }
        onResult(reply.isSuccessful, reply.message, later);
      }
    },
    timeoutMs + 1_000,
  );
}

function probed(
  record: ContainerRecord,
  worker: ProbeWorker,
  isSuccessful: boolean | null,
  message: string,
  scope: PodScope,
  pass: SyncPass,
): void {
  const { type, probe, periodMs, lastReply } = worker;
  // A container that is being stopped may fail its probes.
  const isStopping = record.operation !== null || isBeingDeleted(scope.pod);
  if (isSuccessful !== null && isSuccessful !== lastReply && !isStopping) {
    const place = { namespace: namespaceOf(scope.pod), pod: nameOf(scope.pod), container: record.spec.name };
    const failure = isSuccessful ? null : `${probeText(probe)}: ${message}`;
    pass.probes.push({ type, failure, isFirst: lastReply === null, periodMs, ...place });
  }
  const hasChanged = worker.replied(isSuccessful);
  if (isSuccessful === false) {
    pass.event('Warning', 'Unhealthy', `${titleOf(worker)} probe failed: ${message}`, fieldPathOf(record));
  }
  if (!hasChanged || worker.verdict !== 'failure' || worker.type === 'readiness') return;
  if (record.instance?.state !== 'running') return;
  const graceMs = gracePeriodMsOf(scope.pod, worker.probe.terminationGracePeriodSeconds);
  const reason = `Container ${record.spec.name} failed ${worker.type} probe, will be restarted`;
  stopContainer(record, scope, pass, pass.nowMs + graceMs, reason);
}

function titleOf({ type }: ProbeWorker): string {
  return `${type.charAt(0).toUpperCase()}${type.slice(1)}`;
}

function outputOf(stdout: Uint8Array, stderr: Uint8Array): string {
  return `${utf8Text(stdout)}${utf8Text(stderr)}`.trim().slice(0, outputCharactersMax);
}
