/**
 * Runs the programs of a node's containers of the type `worker`, in a real-time cluster. Each runs on a worker thread,
 * and is a JavaScript module, a built-in program, or an image from a registry.
 */

import { mkdirSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { ContainerStartup } from '../../../kubernetes/ports/container-thread.ts';
import type { MountedImage, ProgramSpec, SandboxSpec } from '../../../kubernetes/ports/programs-port.ts';
import { variablesOfImage } from '../../../kubernetes/ports/server-catalog.ts';
import { parseReference } from '../../../node/images/reference.ts';
import { ContainerPath, withPathAsText } from '../../../platform/system/container-path.ts';
import type { ImageStore, StoredImage } from '../../containers/image-store/image-store.ts';
import type { ImageConfig } from '../../containers/images/manifest.ts';
import { environmentOf, imagePath, machineVariables } from '../../containers/programs/environment.ts';
import { markVariable } from '../../containers/programs/guard.ts';
import { filesOf, layOutFiles } from '../../containers/programs/image-files.ts';
import { nodeImage, startOfImage, withImageVolumes } from '../../containers/programs/image-launch.ts';
import { findImage, serverOfImage } from '../../containers/programs/images.ts';
import type {
  FindImage,
  FoundImage,
  MakeFolder,
  NodeParts,
  ProgramRuntime,
} from '../../containers/programs/program-runtime.ts';
import type { ProgramListener, RunningProgram } from '../../containers/programs/running-program.ts';
import { SharedMemory } from '../../containers/programs/shared-memory.ts';
import { startWithTerminal } from '../../containers/programs/terminal-program.ts';
import { warnOfDockerfile } from '../projects/container-check.ts';
import type { OpenProject } from '../projects/dockerfile-project.ts';
import { openProject } from '../projects/image-project.ts';
import { verifyNonRoot } from '../projects/image-user.ts';
import { WorkerChildren } from './worker-children.ts';
import { type StartThread, WorkerProcesses } from './worker-processes.ts';
import { type ThreadListener, WorkerProgram } from './worker-program.ts';
import { addImageFiles, inProject, inPulledImage, moduleInProject, type WorkerStart } from './worker-start.ts';

/** What the threads of one program have in common. */
interface ThreadPlace {
  readonly spec: ProgramSpec;
  readonly config: ImageConfig | null;
  readonly workingDirectory: string;
  /** Differs between the threads of a container. */
  readonly id: string;
}

export class WorkerRuntime implements ProgramRuntime {
  readonly #node: NodeParts;
  readonly #images: ImageStore;
  /** The images of containers, if they were pulled. */
  readonly #imageOf = new Map<string, StoredImage>();
  /** The projects of containers whose image is mapped to a folder, for their execs. */
  readonly #projectOf = new Map<string, OpenProject>();
  /** The containers of real servers. An exec does not name their image. */
  readonly #servers = new Map<string, ContainerStartup['server']>();
  /** The uids of the pods that have their own network, by address. */
  readonly #podAt = new Map<string, string>();
  readonly #memory = new SharedMemory();

  constructor(node: NodeParts) {
    this.#node = node;
    this.#images = node.images(null);
  }

  async findImage({ image, credentials, onlyMapped }: FindImage): Promise<FoundImage> {
    const found = findImage(image, this.#node.settings.images);
    if (onlyMapped && found.type !== 'module') throw new Error(`the image "${image}" is not mapped`);
    if (found.type === 'builtIn' || found.type === 'node') return { imageId: '', sizeBytes: 0, note: found.note };
    if (found.type === 'module') return { imageId: '', sizeBytes: sizeOfModule(found.url), note: found.note };
    const reference = parseReference(image);
    if (reference === null) throw new Error(found.message);
    const outcome = await this.#images.pull(reference, credentials);
    if (outcome.type === 'failed') throw new Error(outcome.message);
    return { imageId: outcome.imageId, sizeBytes: outcome.sizeBytes, note: '' };
  }

  async makeSandbox(sandbox: string, spec: SandboxSpec): Promise<null> {
    await this.#node.ports.open(sandbox, spec);
    return null;
  }

  async removeSandbox(sandbox: string): Promise<void> {
    this.#node.ports.close(sandbox);
  }

  async makeFolder({
    container,
    podUid,
    imageId,
    mounts,
    files,
    workingDirectory = '',
    nonRootImage,
  }: MakeFolder): Promise<void> {
    const { folders, settings } = this.#node;
    verifyNonRoot(nonRootImage, settings.images);
    await folders.addImages(podUid, mounts, (mounted, folder) => this.#writeImage(mounted, folder));
    const image = this.#images.find(imageId);
    if (image !== undefined) {
      this.#imageOf.set(container, image);
      await this.#images.layOut(image, folders.root(container));
    }
    const own = image === undefined ? [] : [image.config.workingDirectory];
    await folders.makeRoot(container, podUid, mounts, { folders: own, files, workingDirectory });
  }

  /** Writes the files of an image that is a volume, and returns their folder. */
  async #writeImage({ id, name }: MountedImage, folder: string): Promise<string> {
    const image = this.#images.find(id);
    const found = findImage(name, this.#node.settings.images);
    mkdirSync(folder, { recursive: true });
    if (image !== undefined) await this.#images.layOut(image, folder);
    else if (found.type === 'builtIn') layOutFiles(folder, filesOf(found.name), []);
    else throw new Error(`image "${name}" has no files`);
    return folder;
  }

  removeFolder(container: string): Promise<void> {
    this.#imageOf.delete(container);
    this.#projectOf.delete(container);
    this.#servers.delete(container);
    return this.#node.folders.removeRoot(container);
  }

  start(program: number, spec: ProgramSpec, listener: ProgramListener): RunningProgram {
    const { container, podUid, address, tty } = spec;
    const { folders, boundAddress } = this.#node;
    const image = this.#imageOf.get(container);
    const server = this.#serverOf(spec);
    const asked = spec.workingDirectory || (image?.config.workingDirectory ?? server?.workingDirectory ?? '');
    const workingDirectory = asked === '' ? '/' : asked;
    const config = image?.config ?? this.#nodeImageOf(spec);
    const first = this.#programOf(spec, config, workingDirectory);
    const { start, argv, startError } = first;
    if (spec.image !== null && image === undefined) {
      // Tools in the same container find the command line of the program in this file.
      const line =
        start.type === 'builtIn' ? [start.name, ...argv] : start.type === 'module' ? ['node', ...argv] : argv;
      layOutFiles(folders.root(container), { 'proc/1/cmdline': line.join('\0') }, folders.mounts(container));
    }
    if (address !== null) this.#podAt.set(boundAddress(address), podUid);
    const startThread: StartThread = (own, child) => {
      const place = { spec, config, workingDirectory, id: `${program}/` };
      if (child?.program.type !== 'module' || start.type !== 'shell') return this.#startThread(place, first, own);
      const started = moduleInProject(start.project, child.program, child, folders.mounts(container), true);
      return this.#startThread(
        { ...place, spec: { ...spec, stdin: true }, id: `${program}/${child.pid}/` },
        { user: child.user ?? first.user, ...started },
        own,
      );
    };
    const told = startError === '' ? listener : { ...listener, startFailed: () => listener.startFailed(startError) };
    return startWithTerminal(tty, told, (own) =>
      start.type === 'shell' ? new WorkerProcesses(startThread, own) : startThread(own, null),
    );
  }

  #startThread(
    { spec, config, workingDirectory, id }: ThreadPlace,
    { start, argv, env, node, stopSignal = 'SIGTERM', user = spec.user }: WorkerStart,
    listener: ThreadListener,
  ): WorkerProgram {
    const { container, podUid, hostname, address, stdin, tty } = spec;
    const { folders, routes, connections, boundAddress, name } = this.#node;
    const { nameServer, apiService, servesEtcd = false, shares, networks = [] } = this.#node.settings;
    const root = folders.root(container);
    const server = this.#servers.get(container);
    const mark = { name: markVariable, value: `${folders.base()}/${container}/${id}` };
    return new WorkerProgram({
      startup: {
        container,
        root,
        mounts: withImageVolumes(root, config, folders.mounts(container)).map(withPathAsText),
        onlyWritableFile: spec.isRootReadOnly ? spec.messagePath : null,
        start,
        ...(node === undefined ? {} : { node }),
        ...(server && { server }),
        argv,
        workingDirectory,
        hostname,
        user,
        address: boundAddress(address),
        hasOwnNetwork: address !== null,
        sharedPorts: shares?.ports ?? [],
        networks,
        stdin,
        tty,
        mark,
        networkChannel: connections.channelName,
        location: { address: boundAddress(address), node: { name, address: boundAddress(null) } },
        ...(nameServer === undefined ? {} : { nameServer }),
        ...(apiService === undefined ? {} : { apiService }),
        servesEtcd,
      },
      env,
      memoryLimitBytes: spec.memoryLimitBytes,
      memory: this.#memory,
      routes,
      connections,
      children: start.type === 'module' ? new WorkerChildren(mark, this.#node.guard()) : null,
      podUid,
      stopSignal,
      listener,
    });
  }

  read(container: string, path: string, bytesMax: number): string {
    return this.#node.folders.read(container, path, bytesMax);
  }

  networkBlocker(): null {
    return null;
  }

  forgetPod(podUid: string): void {
    this.#memory.forget(podUid);
    for (const [address, uid] of this.#podAt) if (uid === podUid) this.#disconnect(address);
  }

  close(): void {
    for (const address of this.#podAt.keys()) this.#disconnect(address);
    this.#images.close();
  }

  #disconnect(address: string): void {
    this.#podAt.delete(address);
    this.#node.connections.removePod(address);
  }

  #serverOf({ container, image }: ProgramSpec): ContainerStartup['server'] {
    const found = serverOfImage(image, this.#node.settings.images);
    if (image === null || found === null) return this.#servers.get(container);
    const { name, workingDirectory } = found;
    mkdirSync(ContainerPath.of(workingDirectory).below(this.#node.folders.root(container)), { recursive: true });
    this.#servers.set(container, { name, image, workingDirectory, machine: machineVariables() });
    return this.#servers.get(container);
  }

  #nodeImageOf({ image }: ProgramSpec): ImageConfig | null {
    return image !== null && findImage(image, this.#node.settings.images).type === 'node' ? nodeImage : null;
  }

  #programOf(spec: ProgramSpec, config: ImageConfig | null, workingDirectory: string): WorkerStart {
    const { container, command, args } = spec;
    const root = this.#node.folders.root(container);
    const mounts = this.#node.folders.mounts(container);
    const image = this.#serverOf(spec)?.image ?? '';
    const ofImage = config?.env ?? variablesOfImage(serverOfImage(image, this.#node.settings.images), image);
    const env = environmentOf(spec, imagePath, '/root', ofImage);
    if (config !== null) {
      const asked = { isExec: spec.image === null, command, args, workingDirectory, path: env['PATH'] ?? '', mounts };
      return inPulledImage(startOfImage(root, config, asked), env, { root, mounts, workingDirectory });
    }
    const running = spec.image === null ? this.#projectOf.get(container) : undefined;
    if (running !== undefined) return inProject(running, spec, mounts, 'exec');
    const start = this.#startOf(spec, root);
    if (start.type !== 'module') return { start, argv: [...command, ...args], startError: '', env };
    const opened = openProject(
      start.url,
      spec,
      mounts.map(({ containerPath }) => containerPath.text),
    );
    if (opened.config !== null) this.#projectOf.set(container, opened);
    warnOfDockerfile(opened, spec, this.#node.settings.images);
    addImageFiles(opened.project, root);
    const { hasContainerSignals = false } = this.#node.settings;
    return inProject(opened, spec, mounts, !hasContainerSignals ? 'gentle' : spec.sharesProcesses ? 'shared' : 'init');
  }

  /** Returns what a worker starts: the program of the image, or a built-in tool that the command names. */
  #startOf({ image, command, container }: ProgramSpec, root: string): ContainerStartup['start'] {
    if (image === null) return { type: 'tool' };
    const found = findImage(image, this.#node.settings.images);
    if (found.type === 'unknown') throw new Error(found.message);
    if (found.type === 'module') return { type: 'module', url: found.url };
    if (found.type === 'node') return { type: 'tool' };
    layOutFiles(root, filesOf(found.name), this.#node.folders.mounts(container));
    // As in Kubernetes, a command replaces the program of the image.
    if (command.length > 0) return { type: 'tool' };
    return { type: 'builtIn', name: found.name };
  }
}

function sizeOfModule(url: string): number {
  const file = pathOfUrl(url);
  const stats = file === null ? undefined : statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) throw new Error(`no module at ${url}`);
  return stats.size;
}

function pathOfUrl(url: string): string | null {
  try {
    return url.startsWith('file:') ? fileURLToPath(url) : url;
  } catch {
    return null;
  }
}
