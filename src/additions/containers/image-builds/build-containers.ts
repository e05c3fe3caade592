/**
 * Runs the RUN instructions of a Dockerfile for `threemaster image build`, in Linux containers like those of pods, and
 * turns the changed files into a layer.
 */
import { existsSync } from 'node:fs';
import { chmod, chown, mkdir } from 'node:fs/promises';
import { hostname } from 'node:os';
import type { ContainerFile, Mount } from '../../../kubernetes/ports/programs-port.ts';
import type { ImageStore } from '../image-store/image-store.ts';
import type { RunStep } from '../images/build-plan.ts';
import type { RunNetwork } from '../images/build-run.ts';
import { whiteoutOf } from '../images/layer-changes.ts';
import { LinuxContainers } from '../linux/linux-containers.ts';
import { blockerOfContainers } from '../linux/node-namespaces.ts';
import type { ProgramFolders } from '../programs/folders.ts';
import type { RunningProgram } from '../programs/running-program.ts';
import type { BuildCache } from './build-cache.ts';
import { type NewEntry, type StoredLayer, writeLayer } from './layer-writer.ts';

export type OutputListener = (stream: 'stdout' | 'stderr', bytes: Uint8Array) => void;

/** A command of a Dockerfile has failed. */
export class BuildCommandError extends Error {
  readonly exitCode: number;

  constructor(message: string, exitCode: number) {
    super(message);
    this.name = 'BuildCommandError';
    this.exitCode = exitCode;
  }
}

const podUid = 'build';
/** Commands get as much processor time as a program of the machine. */
const cpuMillis = 1_000;
const machineFiles: readonly ContainerFile[] = ['/etc/hosts', '/etc/resolv.conf'].map((path) => ({
  path,
  text: '',
  machineFile: path,
}));

export class BuildContainers {
  readonly #folders: ProgramFolders;
  readonly #cache: BuildCache;
  readonly #images: ImageStore;
  readonly #containers: LinuxContainers;
  readonly #output: OutputListener;
  #last = 0;

  constructor(folders: ProgramFolders, cache: BuildCache, images: ImageStore, output: OutputListener) {
    this.#folders = folders;
    this.#cache = cache;
    this.#images = images;
    const place = { name: 'build', address: '127.0.0.1', apiService: null, nameServer: null };
    this.#containers = new LinuxContainers(folders, place, images);
    this.#output = output;
  }

  /** Runs a command on an image with these layers, and returns the layer with its changes. */
  async run(step: RunStep, network: RunNetwork, layers: readonly string[]): Promise<StoredLayer> {
    const blocker = blockerOfContainers();
    if (blocker !== null) throw new Error(`line ${step.line}: RUN cannot start a container: ${blocker}`);
    const { user, workingDirectory } = step;
    const imageId = layers.join();
    const config = { entrypoint: [], command: [], env: [], workingDirectory, user, diffIds: [] };
    await this.#images.add({ imageId, config, layers });
    this.#last += 1;
    const container = `run-${this.#last}`;
    const mounts = await Promise.all(
      step.mounts.map((mount, index) => this.#makeVolume(mount, `${container}-${index}`)),
    );
    const { script } = step;
    const files = [...machineFiles, ...(script === null ? [] : [script])];
    await this.#containers.makeSandbox(container, {
      type: 'containers',
      podUid,
      hostname: '',
      address: null,
      namespaces: { isOffline: network === 'none' },
      portMappings: [],
    });
    await this.#containers.makeFolder({ container, podUid, imageId, mounts, files });
    const exitCode = await this.#start(container, imageId, step);
    if (exitCode !== 0) {
      const command = JSON.stringify(step.argv.at(-1));
      throw new BuildCommandError(`line ${step.line}: ${command} has ended with exit code ${exitCode}`, exitCode);
    }
    const { removed, archive } = await this.#containers.changes(container);
    const layer = await writeLayer(this.#cache.layers, removed.map(whiteout), archive);
    await this.#containers.removeFolder(container);
    await this.#containers.removeSandbox(container);
    return layer;
  }

  close(): void {
    this.#containers.close();
  }

  async #makeVolume({ type, id, path, uid, gid, mode }: RunStep['mounts'][number], volume: string): Promise<Mount> {
    const folder = this.#cache.mount(id);
    if (type === 'cache' && !existsSync(folder)) {
      await mkdir(folder);
      await chown(folder, uid, gid);
      await chmod(folder, mode);
    }
    const content =
      type === 'tmpfs'
        ? ({ type: 'empty', isMemory: true, sizeLimitBytes: 0 } as const)
        : ({ type: 'host', path: folder, hostPathType: 'Directory' } as const);
    await this.#folders.setVolume(podUid, volume, content);
    return { volume, containerPath: path, subPath: '', isReadOnly: false };
  }

  #start(container: string, image: string, { argv, env, workingDirectory, line }: RunStep): Promise<number> {
    return new Promise((resolve, reject) => {
      let program: RunningProgram | null = null;
      program = this.#containers.start(
        0,
        {
          type: 'containers',
          container,
          podUid,
          image,
          command: argv,
          args: [],
          env,
          workingDirectory,
          hostname: hostname(),
          address: null,
          memoryLimitBytes: 0,
          stdin: false,
          tty: false,
          messagePath: '',
          user: { uid: 0, gid: 0, groups: [] },
          isRootReadOnly: false,
          linux: { sandbox: container, cpuLimitMillis: 0, cpuRequestMillis: cpuMillis, privileges: {} },
        },
        {
          started: () => {},
          startFailed: (message) => reject(new Error(`line ${line}: RUN cannot start: ${message}`)),
          output: (stream, bytes) => {
            this.#output(stream, bytes);
            program?.taken(bytes.length);
          },
          exited: (exitCode) => resolve(exitCode),
        },
      );
    });
  }
}

function whiteout(path: string): NewEntry {
  const content = new Uint8Array(0);
  return { path: whiteoutOf(path), type: 'file', mode: 0o644, uid: 0, gid: 0, modifiedAt: 0, target: '', content };
}
