/**
 * The runtime `process`, which runs the command of a container as a process of this machine, with the privileges of the
 * user; the image is only a name. The Programs port of a node (`../port/programs.ts`) calls it.
 */

import { existsSync, mkdirSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { threadId } from 'node:worker_threads';
import { defaultServiceNetwork } from '../../../base/service-network.ts';
import type { MountedImage, ProgramSpec, SandboxSpec } from '../../../kubernetes/ports/programs-port.ts';
import { isMapped, portTable } from '../../../platform/nodejs/sockets/port-mapping.ts';
import { ContainerPath } from '../../../platform/system/container-path.ts';
import { searchPath, systemVariables } from '../../../platform/system/processes.ts';
import { system } from '../../../platform/system/system.ts';
import { environmentOf } from './environment.ts';
import { filesOf, layOutFiles } from './image-files.ts';
import { findImage } from './images.ts';
import { OutputPipes } from './output-pipes.ts';
import { ProcessProgram, sharedPortsAdvice } from './process-program.ts';
import { ProcessTable } from './process-table.ts';
import type { FoundImage, MakeFolder, NodeParts, ProgramRuntime } from './program-runtime.ts';
import type { ProgramListener, RunningProgram } from './running-program.ts';
import { startWithTerminal } from './terminal-program.ts';

const note = 'The runtime "process" runs programs of the machine: the image is a name only.';

/** The options that make a shell interactive although its streams are pipes, without job control and line editing. */
const interactiveOptions = new Map([
  ['sh', ['-i', '+m']],
  ['ash', ['-i', '+m']],
  ['dash', ['-i', '+m']],
  ['bash', ['--noediting', '-i', '+m']],
]);

export class ProcessRuntime implements ProgramRuntime {
  readonly #node: NodeParts;
  readonly #table = new ProcessTable();
  #pipes: OutputPipes | undefined;
  /** The addresses of pods that lead to the ports of the machine, by container, with the function that ends this. */
  readonly #shared = new Map<string, () => void>();

  constructor(node: NodeParts) {
    this.#node = node;
  }

  async findImage(): Promise<FoundImage> {
    return { imageId: '', sizeBytes: 0, note: system.hasLoopbackNetwork ? note : `${note} ${sharedPortsAdvice}` };
  }

  async makeSandbox(sandbox: string, spec: SandboxSpec): Promise<null> {
    await this.#node.ports.open(sandbox, spec);
    return null;
  }

  async removeSandbox(sandbox: string): Promise<void> {
    this.#node.ports.close(sandbox);
  }

  async makeFolder({ container, podUid, mounts, files, workingDirectory = '' }: MakeFolder): Promise<void> {
    const { folders } = this.#node;
    await folders.addImages(podUid, mounts, async (image, folder) => this.#writeImage(image, folder));
    await folders.makeRoot(container, podUid, mounts, { files, workingDirectory, isForProcess: true });
  }

  /** Writes the files of a built-in image that is a volume, and returns their folder. */
  #writeImage({ name }: MountedImage, folder: string): string {
    const found = findImage(name, this.#node.settings.images);
    if (found.type !== 'builtIn') throw new Error(`image "${name}" has no files`);
    mkdirSync(folder, { recursive: true });
    layOutFiles(folder, filesOf(found.name), []);
    return folder;
  }

  removeFolder(container: string): Promise<void> {
    this.#shared.get(container)?.();
    this.#shared.delete(container);
    return this.#node.folders.removeRoot(container);
  }

  start(program: number, spec: ProgramSpec, listener: ProgramListener): RunningProgram {
    const { container, stdin, tty, memoryLimitBytes } = spec;
    const { folders, guard } = this.#node;
    const [name = '', ...rest] = commandLineOf(spec);
    const root = folders.root(container);
    const own = withoutOuterServices(environmentOf(spec, searchPath(), root));
    const env = { ...systemVariables(), ...this.#addresses(), ...own };
    const workingDirectory = ContainerPath.of(spec.workingDirectory).below(root);
    if (!existsSync(workingDirectory))
      throw new Error(`chdir to cwd ("${spec.workingDirectory}") set in config failed`);
    this.#sharePorts(spec);
    const options = {
      argv: [inRoot(name, root, env['PATH'] ?? ''), ...rest],
      env,
      workingDirectory,
      stdin,
      memoryLimitBytes,
      mark: `${folders.base()}/${container}/${spec.image === null ? `${program}/` : ''}`,
      isExec: spec.image === null,
      pipes: system.hasProc ? (this.#pipes ??= new OutputPipes(folders.base())) : null,
      guard: guard(),
      table: this.#table,
    };
    return startWithTerminal(tty, listener, (wrapped) => new ProcessProgram({ ...options, listener: wrapped }));
  }

  read(container: string, path: string, bytesMax: number): string {
    return this.#node.folders.read(container, path, bytesMax);
  }

  networkBlocker(): string {
    return 'a process uses the sockets of the machine: use the runtime worker or containers';
  }

  close(): void {
    this.#table.close();
    for (const unshare of this.#shared.values()) unshare();
    this.#shared.clear();
  }

  /** The sockets of a process cannot be mapped, so the address of its pod has to stand for 127.0.0.1. */
  #sharePorts({ container, address }: ProgramSpec): void {
    const ports = portTable();
    if (ports === null || address === null || !isMapped(address) || this.#shared.has(container)) return;
    this.#shared.set(container, ports.share(address, { thread: threadId, parent: threadId }));
  }

  /**
   * Returns a variable with the address of the name server. The lookups of a process cannot be redirected, so it has to
   * use this address itself.
   */
  #addresses(): Readonly<Record<string, string>> {
    const { nameServer } = this.#node.settings;
    return nameServer === undefined ? {} : { THREEMASTER_DNS: `${nameServer.address}:${nameServer.port}` };
  }
}

/** Returns the command line of a program. An interactive container without a command gets a shell. */
function commandLineOf({ command, args, stdin, tty }: ProgramSpec): readonly string[] {
  const [name = stdin ? 'sh' : undefined, ...rest] = [...command, ...args];
  if (name === undefined) throw new Error('the runtime "process" starts programs of the machine: name one as command');
  const options = stdin && tty && rest.length === 0 ? interactiveOptions.get(basename(name)) : undefined;
  return [name, ...(options ?? rest)];
}

/**
 * Removes variables with Service addresses that this machine does not have. Clusters of version 0.1.0 used such
 * addresses. Connections of processes are not redirected, so they would leave the machine.
 */
function withoutOuterServices(env: Readonly<Record<string, string>>): Record<string, string> {
  const isOuter = ([name, value]: readonly [string, string]): boolean =>
    /_(SERVICE_HOST|PORT|ADDR|TCP|UDP)$/.test(name) &&
    value.replace(/^\w+:\/\//, '').startsWith(`${defaultServiceNetwork}.`);
  return Object.fromEntries(Object.entries(env).filter((variable) => !isOuter(variable)));
}

/** Finds the program of a process. A file in the container's root takes precedence over one on the machine. */
function inRoot(name: string, root: string, path: string): string {
  if (name.startsWith('/')) {
    const own = ContainerPath.of(name).below(root);
    return existsSync(own) ? own : name;
  }
  // On Windows, the file has an extension that the name lacks. It is found when it is started.
  if (name.includes('/') || !system.hasPosixShell) return name;
  const folder = path.split(delimiter).find((each) => existsSync(join(each, name)));
  return folder === undefined ? name : join(folder, name);
}
