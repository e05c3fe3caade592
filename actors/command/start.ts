/** `threemaster start`: runs a named cluster in this process. */
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CniRequest } from '../../src/tools/cli/cni-flags.ts';
import type { EtcdRequest } from '../../src/tools/cli/etcd-flags.ts';
import type { OutputFormat, StartRequest } from '../../src/tools/cli/invocation.ts';
import { Cluster } from '../cluster/cluster.ts';
import type { EtcdAccess } from '../cluster/folder/access.ts';
import { mastersIn } from '../cluster/folder/data-folder.ts';
import { checkFile } from '../cluster/folder/kubeconfig-file.ts';
import { ownProcess } from '../cluster/folder/process-identity.ts';
import { lockFolder } from '../cluster/folder/process-lock.ts';
import { tokenOfFlags } from '../cluster/machines/join-token.ts';
import type { ClusterOptions } from '../cluster/options/options.ts';
import { logLine, plainLine, warningSink } from '../cluster/reports/log-lines.ts';
import { obstacleToContainers } from '../io/linux/node-namespaces.ts';
import { readTextFile } from '../io/text-file.ts';
import { CommandError } from './command-error.ts';
import type { Surroundings } from './control.ts';
import { EndSignals, exitCodeOf } from './end-signals.ts';
import { readEtcdOptions } from './etcd-files.ts';
import type { ClusterRecord, Home, KeptOptions } from './home.ts';
import { asItIs, type Registration, register } from './registration.ts';
import { beginSuccession, succeedWhenQuiet } from './standby/succession.ts';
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
  readonly url: string;
  /** The address of the image registry, or null. */
  readonly registry: string | null;
  /** How clients of etcd reach the store; null: they do not. */
  readonly etcd: EtcdAccess | null;
  readonly kubeconfig: string;
  readonly dataDirectory: string | null;
}

/** The cluster to start. A detached process gets this as a message. */
export interface ServeOrder {
  readonly name: string;
  readonly request: StartRequest;
}

/** A way to carry out `threemaster start`. Returns the exit code. */
export type Start = (surroundings: Surroundings, order: ServeOrder, output: OutputFormat) => Promise<number>;

export const defaults = { masters: 3, nodes: 3, profile: 'fast' } as const;

/** Returns the title of a process. The arguments can contain the token, and everybody on the machine can read them. */
export function titleOf(name: string): string {
  return `threemaster start --name ${name}`;
}

/** Runs a cluster until it is stopped by a signal or a command. Returns the exit code. */
export async function startHere(surroundings: Surroundings, order: ServeOrder, output: OutputFormat): Promise<number> {
  const { terminal } = surroundings;
  const log = warningSink(terminal.warn, output === 'json' ? logLine : plainLine);
  return exitIfEnded(
    await serve(surroundings, order, { log, progress: terminal.warn }, (started) => {
      printResult(terminal, output, `${startedText(started)}\nThe cluster runs until you press Ctrl-C.`, started);
    }),
  );
}

/** Exits if the start was cancelled. Threads of that cluster may still run and would keep the process alive. */
export function exitIfEnded(code: number): number {
  return code === 0 ? 0 : process.exit(code);
}

export interface Outlets {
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
  { home }: Surroundings,
  { name, request }: ServeOrder,
  { log, progress }: Outlets,
  onReady: (started: Started) => void,
): Promise<number> {
  const folder = await home.makeFolder(name);
  const locked = await lockFolder(folder);
  if (locked.type === 'taken') {
    throw new CommandError(
      `cluster ${name} runs already, in ${locked.holder}; use another --name, or ${locked.remedy}`,
    );
  }
  const signals = new EndSignals();
  beginSuccession();
  const earlier = await home.read(name);
  let isRegistered = false;
  try {
    if (earlier !== null) await home.clearAfterCrash(earlier);
    const options = await withMastersHeld(chosenOptions(request, earlier?.options), request);
    if (options.kubeconfigFile !== null) await checkFile(options.kubeconfigFile);
    const beganMs = performance.now();
    progress(`starting cluster ${name}: ${count(options.masters, 'master')}, ${count(options.nodes, 'node')}`);
    const obstacle = options.runtime === 'containers' ? obstacleToContainers() : null;
    if (obstacle !== null) progress(`warning: the pods will not start: ${obstacle}`);
    const etcd = options.etcd === undefined ? {} : { etcd: await readEtcdOptions(options.etcd) };
    const read = { ...(await stagesOf(options)), ...etcd };
    await home.writeIfSpace(name, { options, running: null, starting: ownProcess() });
    const cluster = await startUnlessEnded(
      () => startOrJoin(request, { ...clusterOptions(name, options, request), ...read, log, progress }),
      signals,
    );
    if (cluster === null) {
      progress(`the start of cluster ${name} was cancelled`);
      return exitCodeOf(await signals.asked);
    }
    const startMs = Math.round(performance.now() - beganMs);
    await publishAll(cluster, options);
    await runUntilStopped({ home, name, options, cluster, signals }, (pid) => {
      isRegistered = true;
      const { url, registry, etcd } = cluster.access;
      const { masters, nodes, dataDirectory } = asItIs(options, cluster);
      onReady({
        name,
        ready: true,
        startMs,
        pid,
        masters,
        nodes,
        url,
        registry,
        etcd,
        kubeconfig: home.kubeconfigPath(name),
        dataDirectory,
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

function startOrJoin({ join, adminToken }: StartRequest, options: ClusterOptions): Promise<Cluster> {
  if (join === undefined) return Cluster.start(options);
  const { masters = 1, nodes = 1, runtime, dataDirectory, bind, log, progress } = options;
  return Cluster.join({
    server: join.server,
    token: tokenOfFlags({ ...join, token: join.token === '' ? (adminToken ?? '') : join.token }),
    masters,
    nodes,
    ...(bind === undefined ? {} : { bind }),
    ...(runtime === undefined ? {} : { runtime }),
    ...(dataDirectory === undefined ? {} : { dataDirectory }),
    ...(log === undefined ? {} : { log }),
    ...(progress === undefined ? {} : { progress }),
  });
}

/** Publishes the Services. Stops the cluster if a port is taken, because the user asked for these ports. */
async function publishAll(cluster: Cluster, { publish = [] }: KeptOptions): Promise<void> {
  try {
    for (const { service, ...place } of publish) await cluster.publish(service, place);
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

interface Run {
  readonly home: Home;
  readonly name: string;
  readonly options: KeptOptions;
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
    succeedWhenQuiet();
    await Promise.race([signals.asked, registration.askedToStop]);
  } finally {
    await cluster.stop();
    await registration?.close();
    if (registration !== null) await home.write(name, { options: asItIs(options, cluster), running: null });
  }
}

/** Returns the options of the command line. Missing ones come from the last start, or else from the defaults. */
function chosenOptions(request: StartRequest, earlier: ClusterRecord['options'] | undefined): KeptOptions {
  const { dataDirectory, kubeconfigFile, stagesFile = earlier?.stagesFile ?? '' } = request;
  const registry = request.registry ?? earlier?.registry;
  const controllers = request.controllers ?? earlier?.controllers;
  const publish = request.publish ?? earlier?.publish;
  const registryMirrors = request.registryMirrors ?? earlier?.registryMirrors;
  const cni = request.cni === undefined ? earlier?.cni : withFolders(request.cni);
  const serveEtcd = request.serveEtcd ?? earlier?.serveEtcd ?? false;
  const serveFaultPlans = request.serveFaultPlans ?? earlier?.serveFaultPlans ?? false;
  const bind = request.bind ?? earlier?.bind;
  if (earlier?.joined !== undefined && request.join === undefined) {
    throw new CommandError(
      `this machine has joined the cluster at ${earlier.joined}: use \`threemaster join\` again, with a token of that cluster`,
    );
  }
  const etcd = request.etcd === undefined ? (earlier?.etcd ?? null) : withPaths(request.etcd);
  return {
    ...(controllers === undefined ? {} : { controllers }),
    ...(publish === undefined ? {} : { publish }),
    ...(registryMirrors === undefined ? {} : { registryMirrors }),
    ...(cni === undefined ? {} : { cni }),
    ...(registry === undefined || registry === false ? {} : { registry }),
    ...(serveEtcd ? { serveEtcd } : {}),
    ...(serveFaultPlans ? { serveFaultPlans } : {}),
    ...(etcd === null ? {} : { etcd }),
    ...(bind === undefined ? {} : { bind }),
    ...(request.join === undefined ? {} : { joined: request.join.server }),
    masters: request.masters ?? earlier?.masters ?? defaults.masters,
    nodes: request.nodes ?? earlier?.nodes ?? defaults.nodes,
    nodeGroups: request.nodeGroups ?? earlier?.nodeGroups ?? [],
    profile: request.profile ?? earlier?.profile ?? defaults.profile,
    runtime: request.runtime ?? earlier?.runtime ?? 'simulated',
    ...(stagesFile === '' ? {} : { stagesFile: resolve(stagesFile) }),
    dataDirectory: dataDirectory === undefined ? (earlier?.dataDirectory ?? null) : resolve(dataDirectory),
    kubeconfigFile: kubeconfigFile === undefined ? (earlier?.kubeconfigFile ?? null) : resolve(kubeconfigFile),
  };
}

/** Returns absolute paths, because the next start can be in another folder. */
function withFolders(cni: CniRequest | null): CniRequest | undefined {
  if (cni === null) return undefined;
  const { confDir, binDir } = cni;
  return { confDir: resolve(confDir), ...(binDir === undefined ? {} : { binDir: resolve(binDir) }) };
}

/**
 * Sets the number of masters from the command line, or else from the data directory. If both exist, the cluster
 * compares them.
 */
async function withMastersHeld(options: KeptOptions, { masters }: StartRequest): Promise<KeptOptions> {
  const held = options.dataDirectory === null ? null : await mastersIn(options.dataDirectory);
  return { ...options, masters: masters ?? held ?? options.masters };
}

function clusterOptions(
  name: string,
  {
    masters,
    nodes,
    profile,
    controllers,
    runtime,
    registry,
    registryMirrors,
    cni,
    serveEtcd,
    serveFaultPlans,
    dataDirectory,
    bind,
    nodeGroups = [],
  }: KeptOptions,
  { port, adminToken, bugs, cutDamagedLog }: StartRequest,
): NonNullable<Parameters<typeof Cluster.start>[0]> {
  return {
    name,
    masters,
    nodes,
    profile,
    nodeGroups,
    ...(serveEtcd === undefined ? {} : { serveEtcd }),
    ...(serveFaultPlans === undefined ? {} : { serveFaultPlans }),
    ...(bind === undefined ? {} : { bind }),
    ...(controllers === undefined ? {} : { controllers }),
    ...(runtime === undefined ? {} : { runtime }),
    ...(registry === undefined ? {} : { registry: registry === true ? true : { port: registry } }),
    ...(registryMirrors === undefined ? {} : { registryMirrors }),
    ...(cni === undefined ? {} : { cni }),
    ...(dataDirectory === null ? {} : { dataDirectory }),
    ...(cutDamagedLog === undefined ? {} : { cutDamagedLog }),
    ...(bugs === undefined ? {} : { bugs }),
    ...(port === undefined ? {} : { port }),
    ...(adminToken === undefined ? {} : { adminToken }),
  };
}

async function stagesOf({ stagesFile }: KeptOptions): Promise<{ readonly stages?: string }> {
  if (stagesFile === undefined) return {};
  const stages = await readTextFile(stagesFile).catch((error: Error) => {
    throw new CommandError(`the file with stages cannot be read: ${error.message}`);
  });
  return { stages };
}

/** Resolves the paths of the files, because a later start can be in another folder. */
function withPaths(etcd: EtcdRequest | null): EtcdRequest | null {
  if (etcd === null) return null;
  const { caFile, certFile, keyFile } = etcd;
  return {
    ...etcd,
    ...(caFile === undefined ? {} : { caFile: resolve(caFile) }),
    ...(certFile === undefined ? {} : { certFile: resolve(certFile) }),
    ...(keyFile === undefined ? {} : { keyFile: resolve(keyFile) }),
  };
}

export function startedText({ name, startMs, masters, nodes, kubeconfig, url, registry, etcd }: Started): string {
  return [
    `cluster ${name} is ready after ${startMs} ms: ${count(masters, 'master')}, ${count(nodes, 'node')}, ${url}`,
    `  export KUBECONFIG=${kubeconfig}`,
    '  kubectl get nodes',
    ...(registry === null ? [] : [`The image registry is at ${registry}`]),
    ...(etcd === null ? [] : etcdText(etcd)),
  ].join('\n');
}

function etcdText({ endpoints, caFile, certFile, keyFile }: EtcdAccess): readonly string[] {
  return [
    `  export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=${endpoints.join(',')}`,
    `  export ETCDCTL_CACERT=${caFile} ETCDCTL_CERT=${certFile} ETCDCTL_KEY=${keyFile}`,
    '  etcdctl endpoint status',
  ];
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}
