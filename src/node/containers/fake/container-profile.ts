/**
 * The behaviour of a fake container as data. A profile is made from the defaults, the profile of the image, a dry
 * run of the container's command (fake-shell.ts), and the annotations of the pod. Later sources take precedence. The
 * annotation `threemaster.dev/NAME` is for all containers of the pod, `threemaster.dev/NAME.CONTAINER` for one of them:
 *
 *   pull-latency-ms    how long pulling the image takes
 *   image-bytes        the size of the image
 *   pull-error         the message with which pulling fails
 *   start-latency-ms   the time from the start until it is running
 *   start-error        the message with which starting fails
 *   ready-delay-ms     the time from running until network probes succeed
 *   unready-after-ms   the time from running until network probes fail again
 *   run-ms             the time from running until it ends; default: until it is stopped
 *   exit-code          the exit code at that end
 *   exit-message       the termination message at that end
 *   stop-latency-ms    the time from SIGTERM until it ends
 *   ignore-stop        `true`: only SIGKILL ends it
 *   log-lines-per-second
 *   log-text           the text of a line; `{n}` is replaced by its number
 *   cpu-millis, memory-bytes   the resource usage: a number, or a curve over time (usage-curve.ts)
 */

import type { WallMs } from '../../../base/brand.ts';
import type { ContainerConfig } from '../../../kubernetes/protocol/runtime.ts';
import { userOf } from '../user.ts';
import type { FakeShell } from './fake-shell.ts';
import { parseUsageCurve, steady, type UsageCurve } from './usage-curve.ts';

export interface ContainerProfile {
  readonly pullLatencyMs: number;
  readonly pullError: string;
  readonly imageBytes: number;
  readonly startLatencyMs: number;
  readonly startError: string;
  readonly readyDelayMs: number;
  /** Infinite if it stays ready. */
  readonly unreadyAfterMs: number;
  /** Infinite if it runs until it is stopped. */
  readonly runMs: number;
  readonly exitCode: number;
  readonly exitMessage: string;
  readonly stopLatencyMs: number;
  readonly ignoresStop: boolean;
  readonly logLinesPerSecond: number;
  readonly logText: string;
  /** The log lines at the start. */
  readonly firstLines: readonly string[];
  /** True if the last of these lines has no line end. */
  readonly isLastLineOpen: boolean;
  /** The part of the command that could not be simulated. It is shown in an event of the pod. */
  readonly remark: string;
  /** True if it has `stdin` and the dry run could not predict its command, which then runs when a client attaches. */
  readonly isInteractive: boolean;
  readonly cpuMillis: UsageCurve;
  readonly memoryBytes: UsageCurve;
}

const defaultContainerProfile: ContainerProfile = {
  pullLatencyMs: 0,
  pullError: '',
  imageBytes: 10_000_000,
  startLatencyMs: 0,
  startError: '',
  readyDelayMs: 0,
  unreadyAfterMs: Number.POSITIVE_INFINITY,
  runMs: Number.POSITIVE_INFINITY,
  exitCode: 0,
  exitMessage: '',
  stopLatencyMs: 0,
  ignoresStop: false,
  logLinesPerSecond: 0,
  logText: 'line {n}',
  firstLines: [],
  isLastLineOpen: false,
  remark: '',
  isInteractive: false,
  cpuMillis: steady(1),
  memoryBytes: steady(1_000_000),
};

/** Profiles by the name of the image, with or without its tag. */
export type ImageProfiles = Readonly<Record<string, Partial<ContainerProfile>>>;

const prefix = 'threemaster.dev/';
const numbers: Readonly<Record<string, keyof ContainerProfile>> = {
  'pull-latency-ms': 'pullLatencyMs',
  'image-bytes': 'imageBytes',
  'start-latency-ms': 'startLatencyMs',
  'ready-delay-ms': 'readyDelayMs',
  'unready-after-ms': 'unreadyAfterMs',
  'run-ms': 'runMs',
  'exit-code': 'exitCode',
  'stop-latency-ms': 'stopLatencyMs',
  'log-lines-per-second': 'logLinesPerSecond',
};
const curves: Readonly<Record<string, keyof ContainerProfile>> = {
  'cpu-millis': 'cpuMillis',
  'memory-bytes': 'memoryBytes',
};
const texts: Readonly<Record<string, keyof ContainerProfile>> = {
  'pull-error': 'pullError',
  'start-error': 'startError',
  'exit-message': 'exitMessage',
  'log-text': 'logText',
};

/** Returns the profile for pulling an image. */
export function imageProfileOf(
  image: string,
  profiles: ImageProfiles,
  annotations: Readonly<Record<string, string>>,
): ContainerProfile {
  return { ...defaultContainerProfile, ...namedProfile(image, profiles), ...annotated(annotations, '') };
}

/** Returns the profile of one container. */
export function containerProfileOf(
  shell: FakeShell,
  config: ContainerConfig,
  profiles: ImageProfiles,
  annotations: Readonly<Record<string, string>>,
  hostname = '',
  startMs?: WallMs,
): ContainerProfile {
  const folder = config.workingDirectory === '' ? '/' : config.workingDirectory;
  const place = { hostname, folder, user: userOf(config.privileges), ...(startMs === undefined ? {} : { startMs }) };
  const words = [...config.command, ...config.args];
  const { unknown, ...run } = shell.dryRun(words, config.env, place);
  const given = { ...annotated(annotations, ''), ...annotated(annotations, `.${config.name}`) };
  // If the outcome of a script is unknown, the user is warned, because its success would mislead. For other programs,
  // the defaults are expected.
  const isGuessed = config.isExpectedToEnd && shell.isScript(words) && given.exitCode === undefined;
  const problem = run.remark ?? (isGuessed ? unknown : undefined);
  return {
    ...defaultContainerProfile,
    ...(config.isExpectedToEnd ? { runMs: 0 } : {}),
    ...namedProfile(config.image, profiles),
    ...run,
    ...given,
    isInteractive: config.stdin && run.runMs === undefined,
    remark: problem === undefined ? '' : `${problem}; the container lives as its defaults say`,
  };
}

function namedProfile(image: string, profiles: ImageProfiles): Partial<ContainerProfile> {
  const last = image.slice(image.lastIndexOf('/') + 1);
  const bare = last.split(/[:@]/)[0] ?? last;
  const found = [image, last, bare].find((name) => Object.hasOwn(profiles, name));
  return found === undefined ? {} : (profiles[found] ?? {});
}

/** Reads the annotations whose names end with `suffix`. Invalid numbers are ignored. */
function annotated(annotations: Readonly<Record<string, string>>, suffix: string): Partial<ContainerProfile> {
  const profile: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(numbers)) {
    const value = annotations[`${prefix}${name}${suffix}`];
    if (value !== undefined && value !== '' && Number.isFinite(Number(value))) profile[field] = Number(value);
  }
  for (const [name, field] of Object.entries(texts)) {
    const value = annotations[`${prefix}${name}${suffix}`];
    if (value !== undefined) profile[field] = value;
  }
  for (const [name, field] of Object.entries(curves)) {
    const curve = parseUsageCurve(annotations[`${prefix}${name}${suffix}`] ?? '');
    if (curve !== undefined) profile[field] = curve;
  }
  const ignoresStop = annotations[`${prefix}ignore-stop${suffix}`];
  if (ignoresStop !== undefined) profile['ignoresStop'] = ignoresStop === 'true';
  return profile as Partial<ContainerProfile>;
}
