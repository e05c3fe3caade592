/** The commands for clusters in other processes, running or not. */

import { resolve } from 'node:path';
import { entryNames } from '../cluster/access.ts';
import { ClusterOptionsError } from '../cluster/options/options.ts';
import type { ActorInfo } from '../cluster/reports/core/actor-tree.ts';
import type { ClusterStatus } from '../cluster/reports/core/cluster-status.ts';
import type { Why } from '../control-plane/why/why.ts';
import { flagsOfToken } from '../platform/cluster/machines/join-token.ts';
import { removeDataFolder } from '../platform/data-directory/data-folder.ts';
import { removeFromFile } from '../platform/data-directory/kubeconfig-file.ts';
import {
  isProcessRunning,
  type ProcessIdentity,
  signalProcess,
  waitForEnd,
} from '../platform/data-directory/process-identity.ts';
import { type JsonResponse, requestJson } from '../platform/system/json-request.ts';
import { typedWord } from '../platform/system/user-shell.ts';
import { CommandError } from './command-error.ts';
import { actorsReport } from './core/actors-report.ts';
import type { ControlCommand, PlainCommand } from './core/control.ts';
import type { OutputFormat } from './core/invocation.ts';
import { absenceReport, type ClusterSummary, isHealthy, listReport, statusReport } from './core/reports.ts';
import type { ClusterRecord, Home } from './home.ts';
import { printResult, type Terminal } from './terminal.ts';
import { asTyped } from './typed-command.ts';

/** The arguments that all commands need. */
export interface CommandContext {
  readonly home: Home;
  readonly terminal: Terminal;
  /** How people type this command here. */
  readonly command: string;
}

export type Running = NonNullable<ClusterRecord['running']>;

/** The timeout for a response of the cluster. */
const responseTimeoutMs = 30_000;
/** The timeout for adding and removing masters. A join can take 30 s, and waits for earlier ones. */
const changeTimeoutMs = 90_000;
const stopTimeoutMs = 15_000;

/** Lists all clusters of this user. Returns the exit code. */
export async function listClusters({ home, terminal, command }: CommandContext, output: OutputFormat): Promise<number> {
  const summaries: ClusterSummary[] = [];
  for (const name of await home.names()) {
    // If one record is damaged, list the others.
    const record = await home.read(name).catch((error: unknown) => {
      if (!(error instanceof ClusterOptionsError)) throw error;
      terminal.warn(error.message);
      return null;
    });
    if (record !== null) summaries.push(home.summaryOf(name, record));
  }
  printResult(terminal, output, listReport(summaries, command), { clusters: summaries });
  return 0;
}

/** Prints the status of a cluster. Returns 0 only if the cluster is ready, and no member is down or keeps crashing. */
export async function showStatus(
  { home, terminal, command }: CommandContext,
  name: string,
  output: OutputFormat,
): Promise<number> {
  const record = await mustRead(home, name);
  const summary = home.summaryOf(name, record);
  if (summary.state !== 'running' || record.running === null) {
    printResult(terminal, output, absenceReport(summary, command), { ...summary, ready: false, leader: null });
    return 1;
  }
  const status = (await send(name, record.running, { type: 'status' })) as ClusterStatus;
  printResult(terminal, output, asTyped(statusReport({ ...summary, status })), {
    ...summary,
    ...status,
    masters: status.masters,
  });
  return isHealthy(status) ? 0 : 1;
}

/** Prints why an object is in its current state. Returns the exit code. */
export async function showWhy(
  surroundings: CommandContext,
  name: string,
  command: Extract<PlainCommand, { type: 'why' }>,
  output: OutputFormat,
): Promise<number> {
  const why = (await ask(surroundings, name, command)) as Why;
  printResult(surroundings.terminal, output, why.text.trimEnd(), why);
  return 0;
}

/** Prints the tree of actors. Returns the exit code. */
export async function showActors(
  surroundings: CommandContext,
  name: string,
  command: Extract<PlainCommand, { type: 'actors' }>,
  output: OutputFormat,
): Promise<number> {
  const { actors } = (await ask(surroundings, name, command)) as { readonly actors: readonly ActorInfo[] };
  if (actors.length === 0)
    throw new CommandError(`no actor at or below ${command.path}; list all with: threemaster actors --name ${name}`);
  printResult(surroundings.terminal, output, actorsReport(actors), { name, actors });
  return 0;
}

/** Commands that print one line. */
type Order = Exclude<PlainCommand, { type: 'status' | 'actors' | 'why' | 'recover' }>;

/**
 * Sends a command to the cluster and resolves with its response. Throws CommandError if the cluster does not run or
 * refuses.
 */
export async function ask(surroundings: CommandContext, name: string, command: ControlCommand): Promise<unknown> {
  return send(name, await running(surroundings, name), command);
}

/** Resolves with the addresses of a running cluster. Throws CommandError if it does not run. */
export async function running({ home, command }: CommandContext, name: string): Promise<Running> {
  const record = await mustRead(home, name);
  const summary = home.summaryOf(name, record);
  if (summary.state !== 'running' || record.running === null) throw new CommandError(absenceReport(summary, command));
  return record.running;
}

/**
 * Sends a command to the cluster and prints the result. Returns the exit code. Throws CommandError if the cluster does
 * not run or refuses.
 */
export async function control(
  { home, terminal, command: typed }: CommandContext,
  name: string,
  order: Order,
  output: OutputFormat,
): Promise<number> {
  // The cluster can run in another folder.
  const command = order.type === 'saveSnapshot' ? { ...order, path: resolve(order.path) } : order;
  const record = await mustRead(home, name);
  const summary = home.summaryOf(name, record);
  if (command.type === 'stop' && record.starting !== undefined && summary.state === 'starting') {
    if (!(await endStart(name, record.starting, terminal))) return 1;
    // A process that was ended at once could not update its record.
    if ((await home.read(name))?.starting?.pid === record.starting.pid) {
      await home.write(name, { options: record.options, running: null });
    }
    printResult(terminal, output, `the start of cluster ${name} was cancelled`, { name, ok: true, command });
    return 0;
  }
  if (summary.state !== 'running' || record.running === null) throw new CommandError(absenceReport(summary, typed));
  const reply = (await send(name, record.running, command)) as Reply;
  if (command.type === 'stop') await awaitEnd(name, record.running.process);
  const isLost =
    summary.dataDirectory === null && record.options.etcd === undefined && record.options.joined === undefined;
  if (command.type === 'saveSnapshot' && reply.survivor !== undefined) {
    terminal.warn(
      `no majority of the masters is responding, so the snapshot was taken from ${reply.survivor} and may lack the latest writes`,
    );
  }
  printResult(terminal, output, doneText(name, command, reply), { name, ok: true, command, ...reply });
  if (command.type === 'stop' && isLost) terminal.warn(lostNote);
  return 0;
}

/** Stops a cluster if it runs, and removes its files. Returns the exit code. */
export async function deleteCluster(
  { home, terminal }: CommandContext,
  name: string,
  output: OutputFormat,
): Promise<number> {
  const record = await mustRead(home, name);
  const { running, starting, options } = record;
  if (starting !== undefined && isProcessRunning(starting)) await endStart(name, starting, terminal);
  if (running !== null && isProcessRunning(running.process)) await end(name, running, terminal);
  await home.clearAfterCrash(record);
  if (options.kubeconfigFile !== null) await removeFromFile(options.kubeconfigFile, entryNames(name));
  if (options.dataDirectory !== null) await removeDataFolder(options.dataDirectory);
  await home.remove(name);
  printResult(terminal, output, `cluster ${name} is deleted`, { name, ok: true, command: { type: 'delete' } });
  if (options.etcd !== undefined) terminal.warn(`the objects of cluster ${name} remain in etcd`);
  return 0;
}

const lostNote = 'the cluster had no data directory, so its objects are lost; use --data-dir next time to keep them';

/** Ends the process of a cluster that is still starting, by force if it does not react. Returns true if it ended. */
async function endStart(name: string, starting: ProcessIdentity, terminal: Terminal): Promise<boolean> {
  try {
    if (!signalProcess(starting, 'SIGTERM')) return hasEnded(name, starting, terminal);
    await awaitEnd(name, starting);
    return true;
  } catch (error) {
    return await kill(name, starting, (error as Error).message, terminal);
  }
}

/** Stops a cluster. Kills its process if it does not answer. */
async function end(name: string, running: Running, terminal: Terminal): Promise<void> {
  try {
    await send(name, running, { type: 'stop' });
    await awaitEnd(name, running.process);
  } catch (error) {
    await kill(name, running.process, (error as Error).message, terminal);
  }
}

/** Returns whether the process has ended. */
async function kill(name: string, identity: ProcessIdentity, reason: string, terminal: Terminal): Promise<boolean> {
  if (!signalProcess(identity, 'SIGKILL')) return hasEnded(name, identity, terminal);
  terminal.warn(`${reason}; killing process ${identity.pid}`);
  await awaitEnd(name, identity);
  return true;
}

/** For a process that got no signal. Warns if one with its id runs. */
function hasEnded(name: string, identity: ProcessIdentity, terminal: Terminal): boolean {
  if (!isProcessRunning(identity)) return true;
  terminal.warn(
    `process ${identity.pid} was not killed, because its PID may have been reused; if it is cluster ${name}, kill it yourself`,
  );
  return false;
}

export async function mustRead(home: Home, name: string): Promise<ClusterRecord> {
  const record = await home.read(name);
  if (record !== null) return record;
  const names: string[] = [];
  for (const each of await home.names()) if ((await home.read(each)) !== null) names.push(each);
  const known =
    names.length === 0 ? 'start one with: threemaster start --detach' : `your clusters: ${names.join(', ')}`;
  throw new CommandError(`cluster ${name} not found; ${known}`);
}

/** Resolves with the cluster's response to a command. Rejects with CommandError. */
export async function send(name: string, place: Running, command: ControlCommand): Promise<unknown> {
  const signal = command.type === 'runFaults' ? null : AbortSignal.timeout(timeoutMsOf(command));
  const response = await post(name, place, command, signal);
  const body = (await response.json()) as { readonly error?: string };
  if (response.status !== 200 || body.error !== undefined)
    throw new CommandError(body.error ?? `cluster ${name} responded with HTTP ${response.status}`);
  return body;
}

/** Sends a command and resolves when the response begins. */
export async function post(
  name: string,
  { controlUrl, controlToken }: Running,
  command: ControlCommand,
  signal: AbortSignal | null,
): Promise<JsonResponse> {
  const headers = { authorization: `Bearer ${controlToken}` };
  return requestJson(controlUrl, { headers, signal: signal ?? undefined }, command).catch((error: Error) => {
    throw new CommandError(`cluster ${name} is not responding: ${error.message}`);
  });
}

function timeoutMsOf({ type }: ControlCommand): number {
  return type.endsWith('Master') || type === 'recover' ? changeTimeoutMs : responseTimeoutMs;
}

async function awaitEnd(name: string, identity: ProcessIdentity): Promise<void> {
  if (await waitForEnd(identity, stopTimeoutMs)) return;
  throw new CommandError(`cluster ${name} did not stop within ${stopTimeoutMs / 1000} s`);
}

interface Reply {
  /** The name of the new master or node. */
  readonly member?: string;
  /** The URL and the certificate of the dashboard. */
  readonly url?: string;
  readonly fingerprint?: string;
  /** The token of `joinToken`. */
  readonly token?: string;
  /** The number of saved keys. */
  readonly keys?: number;
  /** The master whose data were saved without a majority. */
  readonly survivor?: string;
}

/** Returns the command with the flags of `kubeadm join`. */
function joinCommand(url = '', token = ''): string {
  const { token: bearer, caCertHash, certificateKey } = flagsOfToken(token);
  const trust = `--discovery-token-ca-cert-hash ${caCertHash} --certificate-key ${certificateKey}`;
  return `threemaster join --server ${url} --token ${bearer} ${trust}`;
}

function doneText(name: string, command: Order, { member: added = '', url, fingerprint, token, keys }: Reply): string {
  switch (command.type) {
    case 'kill':
      return `killed ${command.member}`;
    case 'pause':
      return command.forMs === null ? `paused ${command.member}` : `paused ${command.member} for ${command.forMs} ms`;
    case 'slow':
      return `slowed ${command.member} to ${command.runMs} ms of every ${command.ofMs} ms`;
    case 'resume':
      return `resumed ${command.member}`;
    case 'restart':
      return `restarted ${command.member}`;
    case 'partition':
      return partitionText(command.groups);
    case 'disturb':
      return `disturbed: ${command.rules.map(({ from, to }) => `${from} to ${to}`).join(', ')}`.replaceAll('*', 'all');
    case 'heal':
      return 'healed';
    case 'addMaster':
    case 'addNode':
      return `${added} has joined`;
    case 'promoteMaster':
      return `${command.member} is now a voting member`;
    case 'removeMaster':
    case 'removeNode':
      return `${command.member} has left`;
    case 'dashboard':
      return `${url}\nyour browser will warn about an unknown certificate; its SHA-256 fingerprint is\n${fingerprint}`;
    case 'joinToken':
      return joinCommand(url, token);
    case 'saveSnapshot':
      return `saved ${keys} keys to ${command.path}; restore them with: etcdctl snapshot restore ${typedWord(command.path)} --data-dir FOLDER`;
    case 'stop':
      return `cluster ${name} is stopped`;
  }
}

function partitionText(groups: readonly (readonly string[])[]): string {
  const named = groups.map((group) => group.join(','));
  return groups.length === 1 ? `cut off from all others: ${named[0]}` : `cut off from each other: ${named.join(' | ')}`;
}
