/**
 * Runs a command in a container, as `kubectl exec` does, through a session with an API server. A command is never sent
 * twice, because it may have started although its session broke.
 */
import { catchError, EMPTY, lastValueFrom, Observable, takeUntil, takeWhile, tap } from 'rxjs';
import { concatBytes, utf8Text } from '../../base/bytes.ts';
import { stoppedText, timedOutText } from '../../base/wait-messages.ts';
import { StatusError } from '../../kubernetes/api/status.ts';
import { badRequest, serviceUnavailable } from '../../kubernetes/api/status-errors.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { ApiSessionItem, ResourceRequest } from '../../kubernetes/protocol/apiserver.ts';
import { silentKubeletText } from '../../kubernetes/protocol/kubelet.ts';
import { simulatedRuntimeName } from '../../kubernetes/protocol/runtime-handlers.ts';
import { StreamEndedError } from '../../runtime/actor/failure.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { ClusterOptionsError } from '../options/options-error.ts';
import { remainderOf } from './api-options.ts';
import { buildRequest, objectIn } from './build-request.ts';
import { podsOf } from './diagnose.ts';
import { ExecError, type ExecOptions } from './exec-error.ts';
import { mainContainerOf } from './pod-log.ts';
import { readSecretValues } from './pod-reports.ts';
import type { ProgramClient } from './program-client.ts';

interface ExecCluster {
  readonly client: ProgramClient;
  /** The names of the containers that the option `notSimulated` leaves out. */
  readonly notRun: readonly string[];
  readonly queue: { readonly isClosed: boolean };
}

interface Output {
  readonly stdout: string;
  readonly stderr: string;
}

const execTimeoutMs = 60_000;
const redactionTimeoutMs = 2_000;
const outputMiBMax = 64;
const shownCharactersMax = 2_000;
const pods = { group: '', version: 'v1', resource: 'pods', isNamespaced: true };

export async function execInPod(
  cluster: ExecCluster,
  reference: string,
  command: readonly string[],
  { namespace = 'default', timeoutMs = execTimeoutMs, ...options }: ExecOptions,
): Promise<Output> {
  const { client, notRun } = cluster;
  const { fabric } = client.parts;
  const deadline = new Deadline(fabric, timeoutMs);
  const pod = await findPod(client, reference.includes('/') ? reference : `pod/${reference}`, namespace, deadline);
  const { name = '' } = pod.metadata;
  const container = options.container ?? mainContainerOf(pod);
  requireProgram(pod, container, notRun);
  const parameters = { container, command: command[0] ?? '', stdout: 'true', stderr: 'true' };
  const request = {
    ...buildRequest('create', pods, { namespace }, { name, subresource: 'exec', parameters }),
    repeated: { command },
  };
  // The arguments can have a password.
  const subject = `the command ${command[0]} in pod/${name}`;
  const { exitCode, stdout, stderr } = await fabric.drive(runSession(cluster, request, deadline, subject));
  if (exitCode === 0) return { stdout, stderr };
  const secrets = await readSecretValues(client.api, new Deadline(fabric, redactionTimeoutMs));
  const ends = [stdout, stderr].map((text) => secrets.redact(text).trimEnd().slice(-shownCharactersMax));
  const lines = [`${subject} has ended with the exit code ${exitCode}`, ...ends.filter((text) => text !== '')];
  throw new ExecError(lines.join('\n'), exitCode, stdout, stderr);
}

/** Resolves with the pod itself, or with a running pod of a workload or a Service, if possible a ready one. */
async function findPod({ api }: ProgramClient, reference: string, namespace: string, deadline: Deadline): Promise<Pod> {
  const object = await api.get(reference, { namespace, ...remainderOf(deadline) });
  const found = await podsOf(api, object, deadline);
  const running = found.filter(({ metadata, status }) => status?.phase === 'Running' && !metadata.deletionTimestamp);
  const pod = object.kind === 'Pod' ? found[0] : (running.find(isReady) ?? running[0]);
  if (pod === undefined) throw badRequest(`${reference} has no running pod: wait until it has one, or name a pod`);
  return pod;
}

function isReady({ status }: Pod): boolean {
  return status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True') ?? false;
}

/** Throws unless the container is running, and runs code. A command must not seem to succeed where nothing runs. */
function requireProgram({ metadata, spec, status }: Pod, container: string, notRun: readonly string[]): void {
  const subject = `the container ${container} of pod/${metadata.name}`;
  const names = [spec.containers, spec.initContainers ?? [], spec.ephemeralContainers ?? []]
    .flat()
    .map(({ name }) => name);
  if (!names.includes(container)) throw badRequest(`${subject} does not exist: choose one of ${names.join(', ')}`);
  if (notRun.includes(container))
    throw new ClusterOptionsError(`exec cannot run a command in ${subject}: remove it from notSimulated.containers`);
  const statuses = [status?.containerStatuses, status?.initContainerStatuses, status?.ephemeralContainerStatuses];
  const { state, containerID = '' } = statuses.flat().find((each) => each?.name === container) ?? {};
  if (state?.running === undefined) throw badRequest(`${subject} is not running: wait until the pod is Ready`);
  if (!containerID.startsWith(`${simulatedRuntimeName}://`)) return;
  const remedy = "set the option runtime to 'worker', 'process' or 'containers'";
  throw new ClusterOptionsError(`exec cannot run a command in ${subject}, which is fake and runs no code: ${remedy}`);
}

async function runSession(
  { client: { api, parts }, queue }: ExecCluster,
  request: ResourceRequest,
  deadline: Deadline,
  subject: string,
): Promise<Output & { readonly exitCode: number }> {
  const chunks = { stdout: [] as Uint8Array[], stderr: [] as Uint8Array[] };
  let size = 0;
  let isLate = false;
  const keep = (item: ApiSessionItem): void => {
    if (item.type !== 'stdout' && item.type !== 'stderr') return;
    chunks[item.type].push(item.bytes);
    size += item.bytes.length;
    if (size > outputMiBMax * 2 ** 20)
      throw new RangeError(`${subject} has written more than ${outputMiBMax} MiB: redirect its output`);
  };
  const expiry$ = new Observable((subscriber) =>
    parts.fabric.after(deadline.remainingMs, () => {
      isLate = true;
      subscriber.next(null);
    }),
  );
  const items$ = api.openSession(request).pipe(
    catchError((error) => (error instanceof StreamEndedError ? EMPTY : Promise.reject(error))),
    tap(keep),
    takeWhile(({ type }) => type !== 'exited', true),
    takeUntil(expiry$),
  );
  const last = await lastValueFrom(items$, { defaultValue: null });
  // A cluster that stops kills its containers, which says nothing about the command.
  if (queue.isClosed) throw serviceUnavailable(stoppedText(subject));
  if (last?.type === 'exited') {
    const [stdout = '', stderr = ''] = [chunks.stdout, chunks.stderr].map((each) => utf8Text(concatBytes(each)));
    return { exitCode: last.exitCode, stdout, stderr };
  }
  if (last?.type === 'refused' && !utf8Text(last.response.bytes).includes(silentKubeletText)) objectIn(last.response);
  if (last?.type === 'failed') throw new StatusError(500, 'InternalError', `${subject} did not start: ${last.message}`);
  // The lab counts the code 504 as an indeterminate outcome.
  const effect = 'It may have run, in whole or in part';
  const broken = `the connection to ${subject} broke before its end. ${effect}`;
  throw new StatusError(
    504,
    'Timeout',
    isLate ? timedOutText(deadline.timeoutMs, `${subject} to end`, effect) : broken,
  );
}
