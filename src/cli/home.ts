/**
 * The files of clusters that the CLI has started. Each cluster has a folder in `$THREEMASTER_HOME`, or in
 * `~/.threemaster` by default:
 *
 *   NAME/record.json   the options of the cluster; if it runs, also its process, control address and token
 *   NAME/kubeconfig    for kubectl, while it runs or if it has a data directory
 *   NAME/log           the log of a detached cluster
 *   NAME/first/        the CA and tokens of a cluster that other machines can join, if it has no data directory
 *   NAME/joined/       the same for a machine that has joined
 *   NAME/lock          names the process that runs the cluster
 *
 * Only the owner can read them, because a record contains the token that controls the cluster.
 */

import { existsSync } from 'node:fs';
import { appendFile, chmod, mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { kernelLockName, lockFiles, type OwnEntry } from '../base/data-layout.ts';
import type { EtcdAccess } from '../cluster/access.ts';
import { readKept, writeKept } from '../platform/data-directory/kept-file.ts';
import { isProcessRunning, type ProcessIdentity } from '../platform/data-directory/process-identity.ts';
import { hasKernelLockFile } from '../platform/data-directory/process-lock.ts';
import { isNoSpace } from '../platform/io/disk/no-space.ts';
import { namesIn, removeOwnFolder } from '../platform/io/files/own-entries.ts';
import { removeTree } from '../platform/system/files.ts';
import { CommandError } from './command-error.ts';
import type { ClusterState, ClusterSummary } from './core/reports.ts';
import { homePath } from './home-path.ts';
import type { SavedOptions } from './saved-options.ts';

export interface ClusterRecord {
  readonly options: SavedOptions;
  /** The process that starts the cluster. Absent once the start has ended. */
  readonly starting?: ProcessIdentity;
  /** Null if the cluster was stopped. */
  readonly running: {
    readonly process: ProcessIdentity;
    /** The address for commands, and the token that it requires. */
    readonly controlUrl: string;
    readonly controlToken: string;
    /** The address of the Kubernetes API, or null without Kubernetes. */
    readonly url: string | null;
    /** The address of the registry. Absent or null if there is none. */
    readonly registry?: string | null;
    /** How clients of etcd reach it; absent or null: they do not. */
    readonly etcd?: EtcdAccess | null;
    /** The administrator's token, which the registry requires for a push. Absent in files of earlier versions. */
    readonly token?: string;
    /** The folder of a cluster without a data directory. If the process is killed, the folder remains. */
    readonly temporaryFolder: string | null;
  } | null;
}

export type Running = NonNullable<ClusterRecord['running']>;

const recordName = 'record.json';
const ownEntries: readonly OwnEntry[] = [
  { name: /^(first|joined)$/, inside: [{ name: /^identity\.json(\.draft)?$/ }] },
  { name: /^(kubeconfig|log|record\.json(\.draft)?)$/ },
  lockFiles,
];

export class Home {
  readonly path: string;

  constructor(environment: NodeJS.ProcessEnv = process.env) {
    this.path = homePath(environment);
  }

  folder(name: string): string {
    return join(this.path, name);
  }

  kubeconfigPath(name: string): string {
    return join(this.folder(name), 'kubeconfig');
  }

  identityFolder(name: string, hasJoined: boolean): string {
    return join(this.folder(name), hasJoined ? 'joined' : 'first');
  }

  logPath(name: string): string {
    return join(this.folder(name), 'log');
  }

  /** Returns whether a process runs this cluster, or was killed while it did. */
  hasLock(name: string): boolean {
    return existsSync(join(this.folder(name), 'lock'));
  }

  /**
   * Creates the folder of a cluster, which only its owner can read. Throws CommandError if it is a folder of the user,
   * as can happen if THREEMASTER_HOME names a project.
   */
  async makeFolder(name: string): Promise<string> {
    const folder = this.folder(name);
    const names = await namesIn(folder);
    const isOurs = hasKernelLockFile(folder) || names.includes(recordName);
    if (!isOurs && names.length > 0) {
      throw new CommandError(
        `cluster ${name} needs the folder ${folder}, but that has other files. Use another --name or THREEMASTER_HOME`,
      );
    }
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await chmod(folder, 0o700);
    // The file of the lock marks the folder, also before the cluster has a record.
    if (names.length === 0) await appendFile(join(folder, kernelLockName), '', { mode: 0o600 });
    return folder;
  }

  /** The folder for the layers of image builds. No cluster can have its name. */
  get buildsFolder(): string {
    return join(this.path, '.builds');
  }

  /** Returns the names of all clusters in ascending order. */
  async names(): Promise<string[]> {
    const entries = await readdir(this.path, { withFileTypes: true }).catch(() => []);
    return entries
      .filter((entry) => entry.isDirectory() && !entry.name.startsWith('.'))
      .map(({ name }) => name)
      .sort();
  }

  /** Returns null if there is no cluster of that name. */
  async read(name: string): Promise<ClusterRecord | null> {
    const path = this.#recordPath(name);
    const remedy =
      'Remove it, and start the cluster again with all its options. This does not change its data directory';
    return readKept({ path, fields: ['options'], remedy });
  }

  async write(name: string, record: ClusterRecord): Promise<void> {
    await this.makeFolder(name);
    await writeKept(this.#recordPath(name), record);
  }

  /**
   * Like `write`, but keeps the old record if the disk is full. The start of a cluster frees some space later, so the
   * record must not stop it.
   */
  async writeIfSpace(name: string, record: ClusterRecord): Promise<void> {
    await this.write(name, record).catch((error: unknown) => {
      if (!isNoSpace(error)) throw error;
    });
  }

  /** Removes the files that remain after a process was killed. */
  async clearAfterCrash({ running }: ClusterRecord): Promise<void> {
    const folder = running?.temporaryFolder ?? null;
    if (folder !== null) await removeTree(folder);
  }

  async remove(name: string): Promise<void> {
    await removeOwnFolder(this.folder(name), ownEntries);
  }

  summaryOf(name: string, { options, running, starting }: ClusterRecord): ClusterSummary {
    const state = stateOf(running, starting);
    const { masters, nodes, dataDirectory } = options;
    const isRunning = state === 'running' && running !== null;
    return {
      name,
      state,
      masters,
      nodes,
      pid: isRunning ? running.process.pid : null,
      url: isRunning ? running.url : null,
      kubeconfig: options.kubernetes === false ? null : this.kubeconfigPath(name),
      etcd: isRunning ? (running.etcd ?? null) : null,
      dataDirectory,
    };
  }

  #recordPath(name: string): string {
    return join(this.folder(name), recordName);
  }
}

function stateOf(running: ClusterRecord['running'], starting: ClusterRecord['starting']): ClusterState {
  if (starting !== undefined) return isProcessRunning(starting) ? 'starting' : 'crashed';
  if (running === null) return 'stopped';
  return isProcessRunning(running.process) ? 'running' : 'crashed';
}
