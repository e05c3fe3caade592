/**
 * Implements the CLI commands that act on a cluster in another process, such as `list`, `status`, `kill`, `stop` and
 * `delete`. They find the cluster by its record in the home folder (home.ts), and send requests to its control server
 * if it runs.
 */

import { existsSync } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { entryNames } from '../cluster/access.ts';
import { ClusterOptionsError } from '../cluster/options/options.ts';
import type { ActorInfo } from '../cluster/reports/core/actor-tree.ts';
import type { ClusterStatus } from '../cluster/reports/core/cluster-status.ts';
import { logLine } from '../cluster/reports/log-lines.ts';
import type { Why } from '../control-plane/why/why.ts';
import { flagsOfToken } from '../platform/cluster/machines/join-token.ts';
import { removeDataFolder } from '../platform/data-directory/data-folder.ts';
import { removeFromFile } from '../platform/data-directory/kubeconfig-file.ts';
import { isProcessRunning, type ProcessIdentity } from '../platform/data-directory/process-identity.ts';
import { typedWord } from '../platform/system/user-shell.ts';
import { CommandError } from './command-error.ts';
import { ControlClient, FrozenError } from './control-client.ts';
import { actorsReport } from './core/actors-report.ts';
import type { ControlCommand, PlainCommand } from './core/control.ts';
import type { OutputFormat } from './core/output-format.ts';
import { absenceReport, type ClusterSummary, isHealthy, listReport, statusReport } from './core/reports.ts';
import { type ProcessEnd, ProcessEnder } from './end-process.ts';
import type { ClusterRecord, Home } from './home.ts';
import { entryAbout } from './lifecycle-log.ts';
import { keepsObjects } from './saved-options.ts';
import { printResult, type Terminal } from './terminal.ts';
import { asTyped } from './typed-command.ts';

/** The arguments that all commands need. */
export interface CommandContext {
  readonly home: Home;
  readonly terminal: Terminal;
  /** How the user invokes this CLI, such as `npx threemaster`, for the commands that messages suggest. */
  readonly command: string;
}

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
  const asked = new ControlClient(name, record.running, terminal.warn).send({ type: 'status' });
  const status = (await asked.catch((error: unknown) => {
    if (error instanceof FrozenError && output === 'json') {
      printResult(terminal, output, '', { ...summary, ready: false, missing: error.reason, leader: null });
    }
    throw error;
  })) as ClusterStatus;
  printResult(terminal, output, asTyped(statusReport({ ...summary, status })), {
    ...summary,
    ...status,
    masters: status.masters,
  });
  return isHealthy(status) ? 0 : 1;
}

/** Prints why an object is in its current state. Returns the exit code. */
export async function showWhy(
  context: CommandContext,
  name: string,
  command: Extract<PlainCommand, { type: 'why' }>,
  output: OutputFormat,
): Promise<number> {
  const why = (await ask(context, name, command)) as Why;
  printResult(context.terminal, output, why.text.trimEnd(), why);
  return 0;
}

/** Prints the tree of actors. Returns the exit code. */
export async function showActors(
  context: CommandContext,
  name: string,
  command: Extract<PlainCommand, { type: 'actors' }>,
  output: OutputFormat,
): Promise<number> {
  const { actors } = (await ask(context, name, command)) as { readonly actors: readonly ActorInfo[] };
  if (actors.length === 0)
    throw new CommandError(`no actor at or below ${command.path}; list all with: threemaster actors --name ${name}`);
  printResult(context.terminal, output, actorsReport(actors), { name, actors });
  return 0;
}

/** Commands that print one line. */
type Order = Exclude<PlainCommand, { type: 'status' | 'actors' | 'why' | 'recover' }>;

/**
 * Sends a command to the cluster and resolves with its response. Throws CommandError if the cluster does not run or
 * refuses.
 */
export async function ask(context: CommandContext, name: string, command: ControlCommand): Promise<unknown> {
  return (await connect(context, name)).send(command);
}

/** Resolves with a client for a running cluster. Throws CommandError if it does not run. */
export async function connect({ home, terminal, command }: CommandContext, name: string): Promise<ControlClient> {
  const record = await mustRead(home, name);
  const summary = home.summaryOf(name, record);
  if (summary.state !== 'running' || record.running === null) throw new CommandError(absenceReport(summary, command));
  return new ControlClient(name, record.running, terminal.warn);
}

/**
 * Sends a command to the cluster and prints the result. Returns the exit code. Throws CommandError if the cluster does
 * not run or refuses.
 */
export async function control(
  context: CommandContext,
  name: string,
  order: Order,
  output: OutputFormat,
): Promise<number> {
  if (order.type === 'stop') return stopCluster(context, name, output);
  const { terminal } = context;
  // The cluster can run in another folder.
  const command = order.type === 'saveSnapshot' ? { ...order, path: resolve(order.path) } : order;
  const reply = (await ask(context, name, command)) as Reply;
  if (command.type === 'saveSnapshot' && reply.survivor !== undefined) {
    terminal.warn(
      `no majority of the masters is responding, so the snapshot was taken from ${reply.survivor} and may lack the latest writes`,
    );
  }
  for (const warning of reply.warnings ?? []) terminal.warn(warning);
  printResult(terminal, output, doneText(command, reply, context.command), { name, ok: true, command, ...reply });
  return 0;
}

/** Stops a cluster, or cancels its start. Returns the exit code. */
async function stopCluster(
  { home, terminal, command }: CommandContext,
  name: string,
  output: OutputFormat,
): Promise<number> {
  const record = await mustRead(home, name);
  const { running, starting, options } = record;
  const summary = home.summaryOf(name, record);
  const owner = starting ?? running?.process;
  if (owner === undefined || summary.state === 'crashed') throw new CommandError(absenceReport(summary, command));
  const ender = new ProcessEnder(name, terminal.warn);
  const end = await (running === null ? ender.cancel(owner) : ender.stop(running));
  if (end === 'unproven') return 1;
  await noteEnd(home, name, owner, end);
  const text = running === null ? `the start of cluster ${name} was cancelled` : `cluster ${name} is stopped`;
  printResult(terminal, output, text, { name, ok: true, command: { type: 'stop' } });
  if (running !== null && !keepsObjects(options)) terminal.warn(lostNote);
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
  const ender = new ProcessEnder(name, terminal.warn);
  if (starting !== undefined && isProcessRunning(starting)) await ender.cancel(starting);
  if (running !== null && isProcessRunning(running.process)) await ender.stop(running);
  await home.clearAfterCrash(record);
  if (options.kubeconfigFile !== null) await removeFromFile(options.kubeconfigFile, entryNames(name));
  if (options.dataDirectory !== null) await removeDataFolder(options.dataDirectory);
  await home.remove(name);
  printResult(terminal, output, `cluster ${name} is deleted`, { name, ok: true, command: { type: 'delete' } });
  if (options.etcd !== undefined) terminal.warn(`the objects of cluster ${name} remain in etcd`);
  return 0;
}

const lostNote = 'the cluster had no data directory, so its objects are lost; use --data-dir next time to keep them';

/** Updates the record and the log for a process that has ended without doing so itself. */
async function noteEnd(home: Home, name: string, { pid }: ProcessIdentity, end: ProcessEnd): Promise<void> {
  if (end === 'killed' && existsSync(home.logPath(name))) {
    const entry = entryAbout('cluster', 'warn', 'killed by threemaster stop, because it did not respond', { pid });
    await appendFile(home.logPath(name), `${logLine({ wallMs: Date.now(), ...entry })}\n`);
  }
  const record = await home.read(name);
  if (record === null || (record.starting ?? record.running?.process)?.pid !== pid) return;
  await home.clearAfterCrash(record);
  await home.write(name, { options: record.options, running: null });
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

interface Reply {
  /** What a fault has missed. */
  readonly warnings?: readonly string[];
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

function doneText(
  command: Exclude<Order, { type: 'stop' }>,
  { member: added = '', url, fingerprint, token, keys }: Reply,
  program: string,
): string {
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
      return `saved ${keys} keys to ${command.path}; restore them with: ${program} snapshot restore ${typedWord(command.path)} --data-dir FOLDER`;
  }
}

function partitionText(groups: readonly (readonly string[])[]): string {
  const named = groups.map((group) => group.join(','));
  return groups.length === 1 ? `cut off from all others: ${named[0]}` : `cut off from each other: ${named.join(' | ')}`;
}
