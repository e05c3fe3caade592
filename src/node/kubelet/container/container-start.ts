/**
 * Starts a container: back-off, image, create, start, postStart hook. `advanceStart` is called again and again until
 * the container runs, and each time takes the next step. While it waits for the runtime the record has an `operation`;
 * while it waits for a time the record has a `retryAtMs`.
 * Models kubernetes pkg/kubelet/kuberuntime (startContainer, doBackOff).
 */

import { assert } from '../../../base/assert.ts';
import { goDuration } from '../../../base/go-duration.ts';
import { isNonRootProblem } from '../../../kubernetes/ports/image-facts.ts';
import { type MountedImage, pullTimeoutMs } from '../../../kubernetes/protocol/runtime.ts';
import { notSimulatedPartOf, type PodScope } from '../context/pod-context.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import { containerConfigOf, type FoundParts, formatPod, imageVolumesOf, settingsOf } from './container-config.ts';
import { runHook } from './container-hook.ts';
import { awaitsPullSecrets, findImage, showPullBackoff } from './container-image.ts';
import { begin, finish, retryLater } from './container-operation.ts';
import { type ContainerRecord, clearAfterStart, fieldPathOf } from './container-record.ts';
import { stopContainer } from './container-stop.ts';
import { fileKeysOf, readEnvFiles } from './env-files.ts';
import { gracePeriodMsOf } from './grace-period.ts';

const configErrorReason = 'CreateContainerConfigError';

/** Takes the next step, unless an operation is under way or has to wait. */
export function advanceStart(record: ContainerRecord, scope: PodScope, pass: SyncPass): void {
  assert(record.instance?.state !== 'running', 'a running container is not started', { name: record.spec.name });
  if (record.operation !== null) return;
  removeOutdated(record, pass);
  if (isBackingOff(record, scope, pass)) return;
  const settings = settingsOf(record.spec, scope);
  // The pod is synced again when the objects that the container names are known, and when its volumes are set up.
  if (settings.type === 'waiting' || !scope.hasVolumes || awaitsPullSecrets(record, scope)) return;
  const isWanting = record.waiting?.reason === configErrorReason && !isNonRootProblem(record.waiting.message ?? '');
  if (isWanting && settings.type === 'made' && fileKeysOf(record.spec).length === 0) {
    // The object or the value that was missing is there now.
    record.retryAtMs = 0;
    record.waiting = null;
  }
  if (record.retryAtMs > pass.nowMs) {
    showPullBackoff(record, pass);
    pass.wakeAt(record.retryAtMs);
    return;
  }
  if (record.instance?.state === 'created') start(record, record.instance.id, scope, pass);
  else if (notSimulatedPartOf(record.spec.name, scope) !== 'container') findImages(record, scope, pass);
  else readFiles(record, { imageId: '', mounted: new Map() }, scope, pass);
}

function isBackingOff(record: ContainerRecord, { pod }: PodScope, pass: SyncPass): boolean {
  const { instance } = record;
  if (instance?.state !== 'exited') return false;
  const waitMs = record.crashBackoff.waitMs(instance.sinceMs);
  const untilMs = instance.sinceMs + waitMs;
  if (pass.nowMs >= untilMs) return false;
  const name = formatPod(pod);
  const what = `restarting failed container=${record.spec.name} pod=${name}`;
  record.waiting = { reason: 'CrashLoopBackOff', message: `back-off ${goDuration(Math.round(waitMs))} ${what}` };
  if (record.reportedBackoffOf !== instance.id) {
    record.reportedBackoffOf = instance.id;
    const message = `Back-off restarting failed container ${record.spec.name} in pod ${name}`;
    pass.event('Warning', 'BackOff', message, fieldPathOf(record));
  }
  pass.wakeAt(untilMs);
  return true;
}

/** Finds the images that the container mounts as volumes, then its own, and creates it. */
function findImages(record: ContainerRecord, scope: PodScope, pass: SyncPass): void {
  const volumes = imageVolumesOf(record.spec, scope.pod);
  const mounted = new Map<string, MountedImage>();
  const findNext = (now: SyncPass): void => {
    const volume = volumes[mounted.size];
    if (volume === undefined) {
      const { image = '', imagePullPolicy: pullPolicy } = record.spec;
      const onFound = (imageId: string, later: SyncPass): void => readFiles(record, { imageId, mounted }, scope, later);
      findImage(record, { image, pullPolicy, onFound }, scope, now);
      return;
    }
    const { reference: image = '', pullPolicy } = volume.image ?? {};
    const onFound = (imageId: string, later: SyncPass): void => {
      mounted.set(volume.name, { id: imageId, name: image });
      findNext(later);
    };
    findImage(record, { image, pullPolicy, onFound }, scope, now);
  };
  findNext(pass);
}

function readFiles(record: ContainerRecord, images: Omit<FoundParts, 'files'>, scope: PodScope, pass: SyncPass): void {
  const { spec } = record;
  if (fileKeysOf(spec).length === 0) return create(record, { ...images, files: new Map() }, scope, pass);
  const operation = begin(record, 'readFiles');
  return readEnvFiles({ spec, sandboxId: scope.sandboxId }, pass, (files, later) => {
    if (!finish(record, operation)) return;
    if (files === null) retryLater(record, scope, later);
    else create(record, { ...images, files }, scope, later);
  });
}

function create(record: ContainerRecord, parts: FoundParts, scope: PodScope, pass: SyncPass): void {
  const { instance } = record;
  const attempt = instance === null && record.lastExit === null ? record.restartCount : record.restartCount + 1;
  const verdict = containerConfigOf(record, scope, attempt, parts);
  if (verdict.type === 'waiting') return;
  if (verdict.type === 'missing') {
    configFailed(record, scope, verdict.message, pass);
    return;
  }
  const { config } = verdict;
  const { resources = {} } = record.spec;
  const { nowMs } = pass;
  const operation = begin(record, 'create');
  pass.call('createContainer', { sandboxId: scope.sandboxId, config }, (reply, later) => {
    if (!finish(record, operation)) return;
    if (reply.type === 'failed' && reply.code === 'held') {
      // An injected fault is holding the pod down. This attempt does not count towards the crash back-off, because the
      // pod would otherwise stay down after the fault has ended.
      record.waiting = { reason: 'CreateContainerError', message: reply.message };
      retryLater(record, scope, later);
      return;
    }
    if (reply.type === 'failed' && isNonRootProblem(reply.message)) {
      const label = `pod: "${formatPod(scope.pod)}", container: ${record.spec.name}`;
      configFailed(record, scope, `${reply.message} (${label})`, later);
      return;
    }
    if (instance?.state === 'exited') record.crashBackoff.count(instance.sinceMs, nowMs);
    if (reply.type !== 'done') {
      failed(record, scope, 'CreateContainerError', reply.type === 'failed' ? reply.message : '', later);
      return;
    }
    if (record.instance?.state === 'exited') {
      if (record.lastExit !== null) record.outdated.push(record.lastExit.containerId);
      record.lastExit = record.instance.exit;
    }
    record.restartCount = attempt;
    record.image = config.image;
    record.imageId = parts.imageId;
    record.actuated = resources;
    record.isRestarting = false;
    record.startsOver = false;
    record.instance = { state: 'created', id: reply.containerId };
    later.event('Normal', 'Created', `Created container: ${record.spec.name}`, fieldPathOf(record));
    if (reply.remark !== undefined) later.event('Normal', 'NotSimulated', reply.remark, fieldPathOf(record));
    start(record, reply.containerId, scope, later);
  });
}

function start(record: ContainerRecord, containerId: string, scope: PodScope, pass: SyncPass): void {
  const operation = begin(record, 'start');
  pass.call('startContainer', { containerId }, (reply, later) => {
    if (!finish(record, operation)) return;
    if (reply.type === 'unreachable') {
      retryLater(record, scope, later);
      return;
    }
    if (reply.type === 'failed') {
      startFailed(record, containerId, reply.message, later);
      return;
    }
    clearAfterStart(record);
    record.instance = { state: 'running', id: containerId, startedAtMs: later.wallMs, sinceMs: later.nowMs };
    later.event('Normal', 'Started', `Started container ${record.spec.name}`, fieldPathOf(record));
    runPostStart(record, containerId, scope, later);
  });
}

/** A container that cannot be started counts as one that ended with exit code 128, as in other runtimes. */
function startFailed(record: ContainerRecord, containerId: string, message: string, pass: SyncPass): void {
  pass.event('Warning', 'Failed', `Error: ${message}`, fieldPathOf(record));
  record.waiting = null;
  record.instance = {
    state: 'exited',
    id: containerId,
    exit: {
      containerId,
      exitCode: 128,
      reason: 'StartError',
      message,
      startedAtMs: null,
      finishedAtMs: pass.wallMs,
    },
    sinceMs: pass.nowMs,
  };
}

/** A container whose postStart hook fails is stopped; its restart policy decides what follows. */
function runPostStart(record: ContainerRecord, containerId: string, scope: PodScope, pass: SyncPass): void {
  const hook = record.spec.lifecycle?.postStart;
  if (hook === undefined) return;
  const operation = begin(record, 'postStart');
  const timeoutMs = pullTimeoutMs;
  runHook(hook, record.spec, containerId, scope, pass, timeoutMs, (error, later) => {
    if (!finish(record, operation) || error === null) return;
    later.event('Warning', 'FailedPostStartHook', error, fieldPathOf(record));
    stopContainer(record, scope, later, later.nowMs + gracePeriodMsOf(scope.pod), 'FailedPostStartHook');
  });
}

function configFailed(record: ContainerRecord, { facts }: PodScope, message: string, pass: SyncPass): void {
  record.waiting = { reason: configErrorReason, message };
  record.retryAtMs = pass.nowMs + facts.limits.configRetryMs;
  pass.event('Warning', 'Failed', `Error: ${message}`, fieldPathOf(record));
  pass.wakeAt(record.retryAtMs);
}

function failed(record: ContainerRecord, scope: PodScope, reason: string, message: string, pass: SyncPass): void {
  record.waiting = { reason, message };
  pass.event('Warning', 'Failed', `Error: ${message === '' ? reason : message}`, fieldPathOf(record));
  retryLater(record, scope, pass);
}

/** Removes all instances but the last two, whose logs can still be read. */
function removeOutdated(record: ContainerRecord, pass: SyncPass): void {
  for (const containerId of record.outdated.splice(0)) pass.call('removeContainer', { containerId }, () => {});
}
