/**
 * Finds the images of a container: its own, and those that it mounts as volumes. An image that cannot be pulled is
 * tried again after a back-off.
 * Models kubernetes pkg/kubelet/images/image_manager.go.
 */
import type { MonotonicMs } from '../../../base/brand.ts';
import { goDuration } from '../../../base/go-duration.ts';
import { pullTimeoutMs } from '../../../kubernetes/protocol/runtime.ts';
import type { PodScope } from '../context/pod-context.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import { begin, finish, retryLater } from './container-operation.ts';
import { type ContainerRecord, fieldPathOf } from './container-record.ts';
import { imageNameError } from './image-reference.ts';
import { pullSecretsOf } from './pull-secrets.ts';

/** After a failed pull the status shows ErrImagePull for this share of the back-off, then ImagePullBackOff. */
const errorShownShare = 0.1;
const errorShownMaxMs = 1_000;

export interface WantedImage {
  readonly image: string;
  readonly pullPolicy: string | undefined;
  readonly onFound: (imageId: string, pass: SyncPass) => void;
}

/** Pulls an image if its policy requires this, and then calls `onFound`. After an error, the record has the reason. */
export function findImage(record: ContainerRecord, wanted: WantedImage, scope: PodScope, pass: SyncPass): void {
  const { image, pullPolicy, onFound } = wanted;
  const error = imageNameError(image);
  if (error !== null) {
    invalidImageName(record, image, error, pass, scope);
    return;
  }
  if (pullPolicy === 'Always') {
    pull(record, wanted, scope, pass);
    return;
  }
  const operation = begin(record, 'image');
  const { runtimeHandler } = scope.sandbox;
  pass.call(
    'imageStatus',
    { image, runtimeHandler, ...(pullPolicy === 'Never' && { neverPulls: true }) },
    (reply, later) => {
      if (!finish(record, operation)) return;
      if (reply.type !== 'done') retryLater(record, scope, later);
      else if (reply.imageId !== null) {
        const message = withNote(`Container image "${image}" already present on machine`, reply.note);
        later.event('Normal', 'Pulled', message, fieldPathOf(record));
        onFound(reply.imageId, later);
      } else if (pullPolicy === 'Never') imageNeverPulled(record, image, later, scope);
      else pull(record, wanted, scope, later);
    },
  );
}

/** The pod is synced again when the Secrets are known. Until then, the runtime need not be asked for the image. */
export function awaitsPullSecrets({ needsPullSecrets, spec }: ContainerRecord, { pod, facts }: PodScope): boolean {
  return needsPullSecrets && pullSecretsOf(pod, spec.image ?? '', facts.objects).type === 'waiting';
}

function invalidImageName(
  record: ContainerRecord,
  image: string,
  error: string,
  pass: SyncPass,
  { facts }: PodScope,
): void {
  const message = `Failed to apply default image tag ${JSON.stringify(image)}: ${error}`;
  record.waiting = { reason: 'InvalidImageName', message };
  pass.event('Warning', 'InspectFailed', message, fieldPathOf(record));
  pass.event('Warning', 'Failed', 'Error: InvalidImageName', fieldPathOf(record));
  record.retryAtMs = pass.nowMs + facts.limits.configRetryMs;
  pass.wakeAt(record.retryAtMs);
}

function imageNeverPulled(record: ContainerRecord, image: string, pass: SyncPass, { facts }: PodScope): void {
  const message = `Container image "${image}" is not present with pull policy of Never`;
  record.waiting = { reason: 'ErrImageNeverPull', message };
  pass.event('Warning', 'ErrImageNeverPull', message, fieldPathOf(record));
  pass.event('Warning', 'Failed', 'Error: ErrImageNeverPull', fieldPathOf(record));
  record.retryAtMs = pass.nowMs + facts.limits.pullBackoffMinMs;
}

function pull(record: ContainerRecord, { image, onFound }: WantedImage, scope: PodScope, pass: SyncPass): void {
  const secrets = pullSecretsOf(scope.pod, image, scope.facts.objects);
  record.needsPullSecrets = secrets.type === 'waiting';
  if (secrets.type === 'waiting') return;
  const { credentials, missing } = secrets;
  const operation = begin(record, 'pull');
  const beganAtMs = pass.nowMs;
  if (missing.length > 0) {
    const message = `Unable to retrieve some image pull secrets (${missing.join(', ')}); attempting to pull the image may not succeed.`;
    pass.event('Warning', 'FailedToRetrieveImagePullSecret', message);
  }
  pass.event('Normal', 'Pulling', `Pulling image "${image}"`, fieldPathOf(record));
  pass.call(
    'pullImage',
    { image, sandbox: scope.sandbox, ...(credentials.length === 0 ? {} : { credentials }) },
    (reply, later) => {
      if (!finish(record, operation)) return;
      if (reply.type === 'done') {
        later.hasPulled = true;
        const took = goDuration(Math.round(later.nowMs - beganAtMs));
        const size = `Image size: ${reply.sizeBytes} bytes.`;
        const message = `Successfully pulled image "${image}" in ${took} (${took} including waiting). ${size}`;
        later.event('Normal', 'Pulled', withNote(message, reply.note), fieldPathOf(record));
        onFound(reply.imageId, later);
      } else if (reply.type === 'unreachable') retryLater(record, scope, later);
      else pullFailed(record, image, reply.message, later);
    },
    pullTimeoutMs,
  );
}

/** Adds the runtime's remark that it uses another image than the one named. */
function withNote(message: string, note: string): string {
  return note === '' ? message : `${message}${message.endsWith('.') ? '' : '.'} ${note}`;
}

function pullFailed(record: ContainerRecord, image: string, message: string, pass: SyncPass): void {
  record.pullBackoff.count(pass.nowMs, pass.nowMs);
  record.retryAtMs = pass.nowMs + record.pullBackoff.waitMs(pass.nowMs);
  record.waiting = { reason: 'ErrImagePull', message };
  record.refusedImage = image;
  pass.event('Warning', 'Failed', `Failed to pull image "${image}": ${message}`, fieldPathOf(record));
  pass.event('Warning', 'Failed', 'Error: ErrImagePull', fieldPathOf(record));
  pass.wakeAt(errorShownUntil(record, pass.nowMs));
}

/** Changes the status of a failed pull from ErrImagePull to ImagePullBackOff after a while. */
export function showPullBackoff(record: ContainerRecord, pass: SyncPass): void {
  if (record.waiting?.reason !== 'ErrImagePull') return;
  const shownUntilMs = errorShownUntil(record, pass.nowMs);
  if (pass.nowMs < shownUntilMs) {
    pass.wakeAt(shownUntilMs);
    return;
  }
  const message = `Back-off pulling image "${record.refusedImage}"`;
  record.waiting = { reason: 'ImagePullBackOff', message: `${message}: ErrImagePull: ${record.waiting.message}` };
  pass.event('Normal', 'BackOff', message, fieldPathOf(record));
  pass.event('Warning', 'Failed', 'Error: ImagePullBackOff', fieldPathOf(record));
}

function errorShownUntil(record: ContainerRecord, nowMs: MonotonicMs): number {
  const waitMs = record.pullBackoff.waitMs(nowMs);
  return record.retryAtMs - waitMs + Math.min(errorShownMaxMs, waitMs * errorShownShare);
}
