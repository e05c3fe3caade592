/** Checks the options of `Cluster.start`, and fills in their defaults. */

import { anything, exactFields, object, pathOrUrl, shown, wholeNumber } from '../../base/argument-checks.ts';
import { chooseControllers, defaultControllers } from '../../control-plane/controllers/choose-controllers.ts';
import type { RuntimeHandler } from '../../kubernetes/protocol/runtime-handlers.ts';
import { mirrorProblem } from '../../node/images/mirrors.ts';
import { withUsualChecks } from '../../node/network/round-robin.ts';
import { type ApiServerOptions, checkApiServerOptions } from './api-server-options.ts';
import { checkCniOptions } from './cni-options.ts';
import { hasPart, mastersOf } from './core/control-plane.ts';
import { collect, type Row } from './core/row.ts';
import { clusterOptions } from './core/table.ts';
import type { OperatingSystem } from './environment.ts';
import { needed } from './environment.ts';
import { checkEtcdOptions } from './etcd-options.ts';
import { forNodeCount } from './large-clusters.ts';
import { checkMachines } from './machines.ts';
import { controlPlaneProblem } from './master-options.ts';
import { checkNodeGroups } from './node-group-options.ts';
import {
  type CheckedOptions,
  type ClusterOptions,
  hasWorkers,
  type RegistryOptions,
  type StartOptions,
  type WithDefaults,
} from './options.ts';
import { ClusterOptionsError, requireOption } from './options-error.ts';
import { checkSchedulerOptions } from './scheduler-options.ts';
import { checkShares } from './share-options.ts';
import { checkStages } from './stage-options.ts';
import { startsAtOnceFor, threadCountsOf } from './thread-defaults.ts';
import {
  type ProfileName,
  type TimingOptions,
  type TimingProfile,
  timingOf,
  withoutHiddenFailures,
  withRaftSettings,
} from './timing.ts';
import { storeOnly } from './without-kubernetes.ts';

/** The compiler checks that the table has a row for each option. */
const rows: Readonly<Record<keyof ClusterOptions, Row>> = clusterOptions;

const checkRows = exactFields(
  {},
  collect(rows, ({ check }) => check),
);

const defaults = collect(rows, (row) => row.default ?? null);

/** Fills in defaults. Throws ClusterOptionsError for anything that is not allowed. */
export function checkOptions(options: ClusterOptions, os: OperatingSystem | null): CheckedOptions {
  const asked = checkAgainstTable(options);
  const given = asked.kubernetes === false ? storeOnly(asked) : asked;
  const { simulated, ...all } = { ...defaults, ...given } as WithDefaults;
  const { nodes, scheduler, registry, cni, etcd } = all;
  const controlPlane = mastersOf(given);
  const masters = controlPlane.length;
  if ((given.masters ?? masters) !== masters)
    refuse(`masters is ${given.masters}, but controlPlane has ${masters}: leave out masters`);
  if (all.dataDirectory !== null) refuse(dataDirectoryProblem(all.dataDirectory, needed(os, 'dataDirectory')));
  refuse(checkMachines(all.machines));
  refuse(mirrorProblem(all.registryMirrors)?.replace(/^/, 'registryMirrors: ') ?? null);
  for (const { runtime = 'simulated' } of [all, ...all.machines])
    refuse(runtimeProblem(runtime, simulated !== null, os));
  const processors = os?.processors() ?? 1;
  const checked: CheckedOptions = {
    ...all,
    masters,
    controlPlane,
    loadBalancer: all.loadBalancer && withUsualChecks(all.loadBalancer),
    ...threadCountsOf({ ...given, masters }, nodes, processors),
    startsAtOnce: startsAtOnceFor(nodes, processors),
    timing: refuse(withRaftSettings(sizedTiming(all.profile, all.timing, all.nodes, given), given)),
    machine: 0,
    controllers: refuse(chooseControllers(all.controllers ?? defaultControllers)),
    scheduler: scheduler === false ? null : refuse(checkSchedulerOptions(scheduler)),
    apiServer: refuse(checkApiServerOptions({ ...featureSettings(given), ...all.apiServer }, os)),
    nodeGroups: refuse(checkNodeGroups(all.nodeGroups)),
    images: Object.fromEntries(
      Object.entries(all.images).map(([name, location]) => [name, fileUrl(String(location), os)]),
    ),
    shareWithPods: refuse(checkShares(all.shareWithPods, os)),
    stages: refuse(checkStages(all.stages)),
    apply: [all.apply].flat(),
    registry: registry === false ? null : withRegistryDefaults(registry === true ? {} : registry),
    cni: cni && refuse(checkCniOptions(cni, needed(os, 'cni'))),
    etcd: etcd && refuse(checkEtcdOptions(etcd, needed(os, 'etcd').pem)),
    simulatedSeed: simulated?.seed ?? null,
  };
  refuse(controlPlaneProblem(checked));
  const stores = controlPlane.filter((master) => hasPart(master, 'store'));
  requireOption('learners', wholeNumber(0, stores.length - 1), all.learners);
  return checked;
}

/** Returns the options that are settings of the API servers. */
function featureSettings({ emulatedVersion, featureGates, runtimeConfig }: ClusterOptions): ApiServerOptions {
  const settings = Object.entries({ emulatedVersion, featureGates, runtimeConfig });
  return Object.fromEntries(settings.filter(([, value]) => value !== undefined));
}

/** Checks each option alone, and those that exclude each other. Drops options that are undefined or null. */
export function checkAgainstTable(options: ClusterOptions): ClusterOptions {
  const given = withValues(options);
  requireOption('', checkRows, given);
  const isUsed = (name: string): boolean =>
    Array.isArray(given[name]) ? given[name].length > 0 : Boolean(given[name]);
  for (const [name, { excludes = {} }] of Object.entries(rows)) {
    const other = isUsed(name) ? Object.keys(excludes).find(isUsed) : undefined;
    if (other !== undefined) refuse(`${name} and ${other} are mutually exclusive: ${excludes[other]}`);
  }
  return given;
}

/** Checks the options as `checkAgainstTable` does, and separates the config file from them. */
export function checkStartOptions(options: StartOptions): {
  readonly config: StartOptions['config'];
  readonly others: ClusterOptions;
} {
  if (typeof options === 'string')
    refuse(`the options must be an object; to read them from a file, pass { config: ${shown(options)} }`);
  requireOption('', exactFields({}, { config: pathOrUrl, ...collect(rows, () => anything) }), withValues(options));
  const { config, ...others } = options;
  return { config: config ?? undefined, others: checkAgainstTable(others) };
}

/** Returns the options that are neither undefined nor null. */
function withValues(options: object): Readonly<Record<string, unknown>> {
  requireOption('', object(), options);
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined && value !== null));
}

/** Throws the result of a check if it is a message, and returns it otherwise. */
function refuse<Result>(result: Result | string): Result {
  if (typeof result === 'string') throw new ClusterOptionsError(result);
  return result;
}

function runtimeProblem(runtime: RuntimeHandler, isSimulated: boolean, os: OperatingSystem | null): string | null {
  if (isSimulated && runtime !== 'simulated' && runtime !== 'worker')
    return `a simulated cluster has the runtimes "simulated" and "worker", but not "${runtime}"`;
  if (runtime !== 'containers' || os?.hasNamespaces) return null;
  return 'the runtime "containers" needs Linux: use "worker", which runs JavaScript images and stand-ins for common images';
}

function dataDirectoryProblem(path: string, os: OperatingSystem): string | null {
  const isFile = os.fileType(path) === 'file';
  return isFile ? `dataDirectory must be a folder, but ${os.absolutePath(path)} is a file` : null;
}

function fileUrl(path: string, os: OperatingSystem | null): string {
  return path.startsWith('file:') ? path : needed(os, 'images').fileUrl(path);
}

function withRegistryDefaults({ port = 0, users = {} }: RegistryOptions): Required<RegistryOptions> {
  return { port, users };
}

function sizedTiming(profile: ProfileName, timing: TimingOptions, nodes: number, given: ClusterOptions): TimingProfile {
  const chosen = refuse(timingOf(profile, timing));
  const usual = hasWorkers(given) ? withoutHiddenFailures(chosen) : chosen;
  // The controllers of another process would not know a grace period that follows from the nodes of this one.
  const isShared = given.etcd !== undefined && timing.nodeGraceMs === undefined;
  return isShared ? usual : forNodeCount(usual, profile, timing, nodes);
}
