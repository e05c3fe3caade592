/** Describes pods for the message of an error: the state of each container, and the end of its log. */
import { type SecretData, SecretValues } from '../../kubernetes/api/secret-values.ts';
import { statusesOf } from '../../kubernetes/kinds/pod/references.ts';
import type { ContainerStatus, Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { Deadline } from '../../waiting/deadline.ts';
import type { ApiClient } from './api-client.ts';
import { remainderOf } from './api-options.ts';
import { type LogClock, readPodLog } from './pod-log.ts';

/** How long the search for the cause of a failure may delay its error. */
export const diagnosisMs = 2_000;

const containersMax = 3;
const linesRead = 200;
const linesMax = 20;
const lineLengthMax = 300;
/** Frames of Node.js, and those of our loader and event loop. */
const foreignFrame = /^\s+at (?:(?:.*[( ])?node:|.*[/\\]threemaster[/\\]dist[/\\]).*\d\)?$|^\s+at .*\(<anonymous>\)$/;
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the characters to remove.
const controls = /\u001b\[[\d;]*[A-Za-z]|[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/g; // oxlint-disable-line no-control-regex

interface Shown {
  readonly pod: Pod;
  readonly status: ContainerStatus;
}

/** Returns whether a pod is neither ready nor complete, or has restarted a container. */
export function isTroubled(pod: Pod): boolean {
  return pod.status?.phase === 'Pending' || statusesOf(pod).some(isFailing);
}

/**
 * Resolves with lines about the failing containers of these pods, or about any if none is failing. Of the replicas of a
 * container, it shows one. What cannot be read before the deadline is left out.
 */
export async function describePods(
  api: ApiClient,
  clock: LogClock,
  pods: readonly Pod[],
  deadline: Deadline,
): Promise<readonly string[]> {
  const all = pods.flatMap((pod) => statusesOf(pod).map((status): Shown => ({ pod, status })));
  const failing = all.filter(({ status }) => isFailing(status));
  const shown = (failing.length > 0 ? failing : all)
    .toSorted((one, other) => other.status.restartCount - one.status.restartCount)
    .filter((each, index, sorted) => sorted.findIndex((other) => keyOf(other) === keyOf(each)) === index)
    .slice(0, containersMax);
  if (shown.length === 0) return [];
  const secrets = await readSecretValues(api, deadline);
  const describe = async ({ pod: { metadata }, status }: Shown): Promise<readonly string[]> => {
    const { name = '', namespace = 'default' } = metadata;
    // A container that has just been restarted has not reached its error yet.
    const previous = status.state?.running !== undefined && status.lastState?.terminated !== undefined;
    const options = { namespace, container: status.name, previous, tailLines: linesRead, ...remainderOf(deadline) };
    const lines = logExcerpt(await readPodLog(api, clock, name, options).catch(() => ''), secrets);
    const head = `${podName(namespace, name)}, container ${status.name}: ${stateText(status)}.`;
    if (lines.length === 0) return [head];
    return [`${head} The end of its ${previous ? 'previous ' : ''}log:`, ...lines.map((line) => `    ${line}`)];
  };
  return (await Promise.all(shown.map(describe))).flat();
}

/** Adds the values of all Secrets to `values`, or none if the API does not respond. */
export async function readSecretValues(
  api: ApiClient,
  deadline: Deadline,
  values = new SecretValues(),
): Promise<SecretValues> {
  const secrets = await api.list<SecretData>('secrets', { namespace: '', ...remainderOf(deadline) }).catch(() => []);
  for (const secret of secrets) values.add(secret);
  return values;
}

/** Returns one end of a log, without secrets, control characters, and stack frames that are not the pod's. */
export function logExcerpt(log: string, secrets: SecretValues, end: 'first' | 'last' = 'last'): readonly string[] {
  const lines = secrets
    .redact(log.replace(controls, ''))
    .split('\n')
    .map((line) => (line.length > lineLengthMax ? `${line.slice(0, lineLengthMax)}…` : line.trimEnd()))
    .filter((line) => line !== '' && !foreignFrame.test(line));
  return end === 'last' ? lines.slice(-linesMax) : lines.slice(0, linesMax);
}

/** Returns a name as traces have it, such as `pod/web-0` or `pod/web-0 in shop`. */
export function podName(namespace: string, name: string): string {
  return namespace === 'default' ? `pod/${name}` : `pod/${name} in ${namespace}`;
}

function isFailing({ ready, restartCount, state }: ContainerStatus): boolean {
  if (state?.terminated !== undefined) return state.terminated.exitCode !== 0;
  return restartCount > 0 || (!ready && state?.waiting?.reason !== 'PodInitializing');
}

function keyOf({ pod: { metadata }, status }: Shown): string {
  return [metadata.namespace, metadata.ownerReferences?.[0]?.uid ?? metadata.name, status.name].join('/');
}

function stateText({ state, lastState, ready, restartCount }: ContainerStatus): string {
  const { waiting, terminated } = state ?? {};
  const lastCode = terminated === undefined ? lastState?.terminated?.exitCode : undefined;
  const running = ready ? 'running' : 'running, but not ready';
  const now = terminated === undefined ? running : `exited with code ${terminated.exitCode}`;
  return [
    waiting === undefined ? now : `waiting (${waiting.reason})`,
    ...(restartCount === 0 ? [] : [restartCount === 1 ? 'restarted once' : `restarted ${restartCount} times`]),
    ...(lastCode === undefined ? [] : [`last exit code ${lastCode}`]),
  ].join(', ');
}
