/** `threemaster start`: runs a named cluster in this process. */

import { setTimeout as sleep } from 'node:timers/promises';
import { exportLine } from '../base/shell-word.ts';
import type { EtcdAccess } from '../cluster/access.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { simulatesPods } from '../cluster/options/machines.ts';
import { assertKubernetes } from '../cluster/options/without-kubernetes.ts';
import { logLine, plainLine, warningSink } from '../cluster/reports/log-lines.ts';
import { mastersIn } from '../platform/data-directory/data-folder.ts';
import { checkFile } from '../platform/data-directory/kubeconfig-file.ts';
import { ownProcess } from '../platform/data-directory/process-identity.ts';
import { lockFolder } from '../platform/data-directory/process-lock.ts';
import { userShell } from '../platform/system/user-shell.ts';
import { CommandError } from './command-error.ts';
import type { CommandContext } from './control.ts';
import type { OutputFormat } from './core/output-format.ts';
import { fakePodsText } from './core/reports.ts';
import type { StartRequest } from './core/start-request.ts';
import { EndSignals, exitCodeOf } from './end-signals.ts';
import type { Home } from './home.ts';
import { libraryOptions } from './library-options.ts';
import { logLifecycle } from './lifecycle-log.ts';
import { addressesOf, type Registration, register, withCurrentMembers } from './registration.ts';
import { checkSavedDirectory } from './saved-directory.ts';
import { keepsObjects, type SavedOptions, savedOptions } from './saved-options.ts';
import { beginRespawn, respawnWhenQuiet } from './standby/respawn.ts';
import { startOrJoin } from './start-or-join.ts';
import { printResult } from './terminal.ts';

/** The result of a start. `--output json` prints it. */
export interface Started {
  readonly name: string;
  readonly ready: true;
  /** The time from the call until the cluster was ready. */
  readonly startMs: number;
  readonly pid: number;
  readonly masters: number;
  readonly nodes: number;
  /** The nodes run no programs, unless a pod has a RuntimeClass. */
  readonly simulatesPods: boolean;
  /** Null without Kubernetes, like `kubeconfig`. */
  readonly url: string | null;
  /** The address of the image registry, or null. */
  readonly registry: string | null;
  /** How clients of etcd reach the store; null: they do not. */
  readonly etcd: EtcdAccess | null;
  readonly kubeconfig: string | null;
  readonly dataDirectory: string | null;
  /** False if a stop loses the objects. */
  readonly keepsObjects: boolean;
}

/** The cluster to start. A detached process gets this as a message. */
export interface ServeOrder {
  readonly name: string;
  readonly request: StartRequest;
}

/** A way to carry out `threemaster start`. Returns the exit code. */
export type Start = (context: CommandContext, order: ServeOrder, output: OutputFormat) => Promise<number>;

/** Returns the title of a process. The arguments can contain the token, and everybody on the machine can read them. */
export function titleOf(name: string): string {
  return `threemaster start --name ${name}`;
}

/** Runs a cluster until it is stopped by a signal or a command. Returns the exit code. */
export async function startHere(context: CommandContext, order: ServeOrder, output: OutputFormat): Promise<number> {
  const { terminal } = context;
  const log = warningSink(terminal.warn, output === 'json' ? logLine : plainLine);
  return exitIfEnded(
    await serve(context, order, { log, progress: terminal.warn }, (started) => {
      printResult(terminal, output, `${startedText(started)}\nThe cluster runs until you press Ctrl-C.`, started);
    }),
  );
}

/** Exits if the start was cancelled. Threads of that cluster may still run and would keep the process alive. */
export function exitIfEnded(code: number): number {
  return code === 0 ? 0 : process.exit(code);
}

export interface ServeOutput {
  readonly log: NonNullable<Parameters<typeof Cluster.start>[0]>['log'] & {};
  readonly progress: (text: string) => void;
}

/** How long a cancelled start may take to end. */
const endedStartMs = 5_000;

/** Returns null if a signal cancelled the start. Its effects have then been undone, unless that took too long. */
async function startUnlessEnded(start: () => Promise<Cluster>, signals: EndSignals): Promise<Cluster | null> {
  const starting = start();
  const cluster = await Promise.race([starting, signals.asked.then(() => null)]);
  if (cluster !== null) return cluster;
  const undone = starting.then(
    (late) => late.stop(),
    () => {},
  );
  await Promise.race([undone, sleep(endedStartMs)]);
  return null;
}

/** Runs a cluster until it is stopped. Returns the exit code. */
export async function serve(
  { home }: CommandContext,
  { name, request }: ServeOrder,
  { log, progress }: ServeOutput,
  onReady: (started: Started) => void,
): Promise<number> {
  const folder = await home.makeFolder(name);
  const locked = await lockFolder(folder);
  if (locked.type === 'taken') {
    throw new CommandError(
      `cluster ${name} is already running in ${locked.holder}; use another --name, or ${locked.remedy}`,
    );
  }
  const signals = new EndSignals();
  beginRespawn();
  const earlier = await home.read(name);
  let isRegistered = false;
  try {
    if (earlier !== null) await home.clearAfterCrash(earlier);
    const options = await withMastersHeld(savedOptions(request, earlier?.options), request);
    if (request.dataDirectory === undefined) await checkSavedDirectory(name, options.dataDirectory);
    await checkKubeconfigFile(options);
    const beganMs = performance.now();
    progress(`starting cluster ${name}: ${count(options.masters, 'master')}, ${count(options.nodes, 'node')}`);
    const all = { name, log, progress, ...(await libraryOptions(options, request)) };
    await home.writeIfSpace(name, { options, running: null, starting: ownProcess() });
    const cluster = await startUnlessEnded(() => startOrJoin({ home, name, request, kept: options }, all), signals);
    if (cluster === null) {
      progress(`the start of cluster ${name} was cancelled`);
      return exitCodeOf(await signals.asked);
    }
    const startMs = Math.round(performance.now() - beganMs);
    logLifecycle(cluster.inspection, log);
    await runUntilStopped({ home, name, options, cluster, signals }, (pid) => {
      isRegistered = true;
      const { url, registry, etcd } = addressesOf(cluster);
      const { masters, nodes, dataDirectory } = withCurrentMembers(options, cluster);
      onReady({
        name,
        ready: true,
        startMs,
        pid,
        masters,
        nodes,
        simulatesPods: cluster.nodes().length > 0 && simulatesPods(cluster.inspection.options),
        url,
        registry,
        etcd,
        kubeconfig: url === null ? null : home.kubeconfigPath(name),
        dataDirectory,
        keepsObjects: keepsObjects(options),
      });
    });
    return 0;
  } finally {
    signals.close();
    // A failed start leaves no files, so that its name is free.
    if (!isRegistered && earlier !== null) {
      await home.writeIfSpace(name, { options: earlier.options, running: null });
    }
    await locked.lock.release();
    if (!isRegistered && earlier === null) await home.remove(name);
  }
}

async function checkKubeconfigFile({ kubeconfigFile, kubernetes = true }: SavedOptions): Promise<void> {
  if (kubeconfigFile === null) return;
  assertKubernetes({ kubernetes }, '--kubeconfig');
  await checkFile(kubeconfigFile);
}

interface Run {
  readonly home: Home;
  readonly name: string;
  readonly options: SavedOptions;
  readonly cluster: Cluster;
  readonly signals: EndSignals;
}

async function runUntilStopped(
  { home, name, options, cluster, signals }: Run,
  onReady: (pid: number) => void,
): Promise<void> {
  // Null until the cluster is registered. If the start fails before that, `list` does not show the cluster.
  let registration: Registration | null = null;
  try {
    registration = await register(home, name, options, cluster);
    onReady(registration.pid);
    respawnWhenQuiet();
    await Promise.race([signals.asked, registration.askedToStop]);
  } finally {
    await cluster.stop();
    await registration?.close();
    if (registration !== null) await home.write(name, { options: withCurrentMembers(options, cluster), running: null });
  }
}

/**
 * Sets the number of masters from the command line, or else from the data directory. If both exist, the cluster
 * compares them.
 */
async function withMastersHeld(options: SavedOptions, { masters }: StartRequest): Promise<SavedOptions> {
  const held = options.dataDirectory === null ? null : await mastersIn(options.dataDirectory);
  return { ...options, masters: masters ?? held ?? options.masters };
}

export function startedText(started: Started): string {
  const { name, startMs, masters, nodes, kubeconfig, url, registry, etcd } = started;
  const served = url === null ? 'without Kubernetes' : `${count(nodes, 'node')}, ${url}`;
  return [
    `cluster ${name} is ready after ${startMs} ms: ${count(masters, 'master')}, ${served}`,
    ...(kubeconfig === null ? [] : [`  ${exportLine({ KUBECONFIG: kubeconfig }, userShell())}`, '  kubectl get nodes']),
    ...(url === null && etcd === null ? ['To use the store with etcdctl, start with --serve-etcd'] : []),
    ...(started.simulatesPods ? [`Pods are ${fakePodsText}`] : []),
    ...(started.keepsObjects
      ? []
      : ['Objects will not be kept after a stop; start with --data-dir FOLDER to keep them']),
    ...(registry === null ? [] : [`The image registry is at ${registry}`]),
    ...(etcd === null ? [] : etcdText(etcd)),
  ].join('\n');
}

function etcdText({ endpoints, caFile, certFile, keyFile }: EtcdAccess): readonly string[] {
  return [
    `  ${exportLine({ ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: endpoints.join(',') }, userShell())}`,
    `  ${exportLine({ ETCDCTL_CACERT: caFile, ETCDCTL_CERT: certFile, ETCDCTL_KEY: keyFile }, userShell())}`,
    '  etcdctl endpoint status',
  ];
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}
