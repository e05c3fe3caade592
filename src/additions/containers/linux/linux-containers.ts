/**
 * The runtime `containers`, which runs real Linux images with runc, without a container engine. The Programs port of a
 * node (`../port/programs.ts`) calls it to make the sandboxes of pods and to start their containers. A "program" is the
 * main process of a container, or an additional command in it.
 */

import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join, normalize } from 'node:path';
import { threadId } from 'node:worker_threads';
import type { PodFaults } from '../../../kubernetes/ports/pod-faults.ts';
import type {
  CniSettings,
  ContainerPrivileges,
  ProgramSpec,
  SandboxSpec,
} from '../../../kubernetes/ports/programs-port.ts';
import type { RouteChanges } from '../../../kubernetes/ports/routes.ts';
import { parseReference, withRegistry } from '../../../node/images/reference.ts';
import { hostPortBindings } from '../../../node/network/host-ports.ts';
import { HostPorts } from '../../../platform/io/forwarding/host-ports.ts';
import { portTable } from '../../../platform/nodejs/sockets/port-mapping.ts';
import type { ImageStore, StoredImage } from '../image-store/image-store.ts';
import { commandLineOf } from '../images/launch.ts';
import type { ImageConfig } from '../images/manifest.ts';
import { signalNumber, signalProblem } from '../images/stop-signal.ts';
import type { NodeAddresses } from '../network/fault-rules.ts';
import { capabilitiesIn } from '../oci/capabilities.ts';
import {
  type Counted,
  cgroupFolders,
  hasBeenOutOfMemory,
  periodMicroseconds,
  quotaOf,
  readingOf,
  sharesOf,
} from '../oci/resources.ts';
import { type BindMount, type ProcessPlan, processOf, specificationOf } from '../oci/specification.ts';
import { findUser, type ProcessUser } from '../oci/users.ts';
import type { ProgramFolders } from '../programs/folders.ts';
import { accountsBytesMax } from '../programs/limits.ts';
import { readEndWithin } from '../programs/open-within.ts';
import type { FindImage, FoundImage, MakeFolder, ProgramRuntime } from '../programs/program-runtime.ts';
import { throughLinks } from '../programs/root-files.ts';
import type { ProgramListener, ProgramUsage, RunningProgram } from '../programs/running-program.ts';
import { CniNetworks } from './cni-networks.ts';
import { type ContainerChanges, changesOf } from './container-changes.ts';
import { ContainerProgram, type ContainerProgramOptions, filesOf } from './container-program.ts';
import { machineDevices, makeContainerRoot, openVolumes, withRoot } from './container-root.ts';
import { makeImageVolumes } from './image-volumes.ts';
import { blockerOfContainers, isInUserNamespace, NodeNamespaces, textOf } from './node-namespaces.ts';
import { PacketRules } from './packet-rules.ts';
import { linkOf, makePodNamespaces, type PodNamespaces, removePodNamespaces } from './pod-namespaces.ts';
import { securityOf } from './security-profiles.ts';
import { bindParts } from './volume-parts.ts';

interface Container {
  readonly folder: string;
  readonly image: StoredImage;
  readonly binds: readonly BindMount[];
  /** The id of its first process in the namespaces of the node, while it runs. */
  pid: number | null;
  /** The folders of its cgroup, once it has started. */
  cgroup: { readonly memory: string; readonly cpu: string } | null;
}

/** runc mounts these in every container. */
const systemFolders = ['dev', 'proc', 'sys'];
const defaultPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

export class LinuxContainers implements ProgramRuntime {
  readonly #folders: ProgramFolders;
  readonly #nodeAddress: string;
  readonly #images: ImageStore;
  readonly #rules: PacketRules;
  /** Null for the built-in network. */
  readonly #cni: CniNetworks | null;
  readonly #hostPorts = new HostPorts();
  readonly #sandboxes = new Map<string, PodNamespaces>();
  /** By sandbox, the function that withdraws its address from the port table. */
  readonly #withdrawals = new Map<string, (() => void) | undefined>();
  readonly #containers = new Map<string, Container>();
  #creating: Promise<NodeNamespaces> | undefined;
  #node: NodeNamespaces | undefined;
  #isClosed = false;

  constructor(folders: ProgramFolders, node: NodeAddresses, images: ImageStore, cni: CniSettings | null = null) {
    this.#folders = folders;
    this.#nodeAddress = node.address;
    this.#rules = new PacketRules(node);
    this.#images = images;
    this.#cni = cni === null ? null : new CniNetworks(cni);
  }

  async findImage({ image, credentials }: FindImage): Promise<FoundImage> {
    const reference = parseReference(withRegistry(image));
    if (reference === null) throw new Error(`${JSON.stringify(image)} is not a valid image name`);
    const outcome = await this.#images.pull(reference, credentials);
    if (outcome.type === 'failed') throw new Error(outcome.message);
    return { imageId: outcome.imageId, sizeBytes: outcome.sizeBytes, note: '' };
  }

  /** Returns why the node cannot run Linux containers, and what to do about it. Null if it can. */
  get blocker(): string | null {
    return blockerOfContainers() ?? this.#cni?.blocker ?? null;
  }

  /** Resolves with the address of the pod if a CNI plugin has chosen it, or else with null. */
  async makeSandbox(sandbox: string, spec: SandboxSpec): Promise<string | null> {
    const { address, namespaces } = spec;
    // Pod Security allows such a pod more, because its root is not that of the machine.
    if (namespaces.hasOwnUsers === true && !isInUserNamespace()) {
      throw new Error("can't set `spec.hostUsers: false`, runtime does not support user namespaces");
    }
    const cni = address === null ? null : this.#cni;
    try {
      if (cni === null) await this.#openPorts(sandbox, spec, address);
      const node = await this.#makeNamespaces(sandbox, spec, cni !== null);
      if (cni === null) return null;
      const attachment = await cni.add(node, sandbox, join(this.#sandboxFolder(sandbox), 'net'), spec);
      this.#rules.setOuterAddress(linkOf(node, this.#sandboxFolder(sandbox)), attachment.address);
      if (!attachment.hasPorts) await this.#openPorts(sandbox, spec, attachment.address);
      return attachment.address;
    } catch (error) {
      await this.removeSandbox(sandbox);
      throw error;
    }
  }

  #openPorts(sandbox: string, { portMappings }: SandboxSpec, address: string | null): Promise<void> {
    const bindings = address === null ? [] : hostPortBindings(portMappings, address, this.#nodeAddress);
    return this.#hostPorts.open(sandbox, bindings);
  }

  async #makeNamespaces(sandbox: string, spec: SandboxSpec, hasCni: boolean): Promise<NodeNamespaces> {
    const node = await this.#create();
    await openVolumes(node, this.#folders.volumes(spec.podUid), spec.namespaces.volumesGid);
    const folder = this.#sandboxFolder(sandbox);
    if (spec.address !== null) this.#rules.add(node, { link: linkOf(node, folder), address: spec.address });
    this.#sandboxes.set(sandbox, await makePodNamespaces(node, folder, spec, this.#nodeAddress, hasCni));
    if (spec.address === null) return node;
    this.#withdrawals.set(sandbox, portTable()?.addNamespace(spec.address, { thread: threadId, parent: threadId }));
    await this.#rules.whenLoaded(node);
    return node;
  }

  async removeSandbox(sandbox: string): Promise<void> {
    this.#hostPorts.close(sandbox);
    this.#withdrawals.get(sandbox)?.();
    this.#withdrawals.delete(sandbox);
    if (!this.#sandboxes.delete(sandbox) || this.#node === undefined) return;
    const folder = this.#sandboxFolder(sandbox);
    await this.#cni?.remove(this.#node, sandbox);
    this.#rules.remove(linkOf(this.#node, folder));
    await removePodNamespaces(this.#node, folder);
  }

  setRoutes(routes: RouteChanges | null): void {
    if (routes !== null) this.#rules.setRoutes(routes);
  }

  setFaults(faults: PodFaults): Promise<void> {
    return this.#rules.setFaults(faults);
  }

  networkBlocker({ address }: ProgramSpec): string | null {
    if (address === null) return 'it uses the network of the host: remove hostNetwork';
    if (this.#cni !== null) return 'its network belongs to CNI plugins: use the built-in network';
    return this.#rules.faultError;
  }

  async makeFolder({ container, podUid, imageId, mounts, files }: MakeFolder): Promise<void> {
    const node = await this.#create();
    const image = this.#images.find(imageId);
    if (image === undefined) throw new Error(`the image ${imageId} is not on this node`);
    const folder = this.#folders.root(container);
    await this.#folders.addImages(podUid, mounts, async ({ id, name }) => {
      const mounted = this.#images.find(id);
      if (mounted === undefined) throw new Error(`the image ${name} is not on this node`);
      return mounted.root;
    });
    const found = await Promise.all(mounts.map((mount) => this.#folders.findVolume(podUid, mount)));
    // Without /proc, runc could not protect itself from the container.
    if (found.some(({ containerPath }) => throughLinks(image.root, containerPath).isRoot)) {
      throw new Error('a volume cannot be mounted at /');
    }
    const volumeBinds = await bindParts(node, join(folder, 'parts'), found);
    const declared = await makeImageVolumes(node, join(folder, 'volumes'), image, volumeBinds);
    const binds = await makeContainerRoot(folder, image.root, files, volumeBinds);
    this.#containers.set(container, {
      folder,
      image,
      binds: [...binds, ...volumeBinds, ...declared],
      pid: null,
      cgroup: null,
    });
  }

  async removeFolder(container: string): Promise<void> {
    this.#containers.delete(container);
    await this.#folders.removeRoot(container);
  }

  /** Starts the program of a container, or another command in it. Throws an error with a message for users. */
  start(program: number, spec: ProgramSpec, listener: ProgramListener): RunningProgram {
    if (spec.type !== 'containers') throw new Error(`a program of the type ${spec.type} is not a Linux container`);
    const { linux } = spec;
    const container = this.#containers.get(spec.container);
    const location = this.#sandboxes.get(linux.sandbox);
    if (container === undefined || location === undefined || this.#node === undefined) {
      throw new Error(`the container ${spec.container} has ended`);
    }
    const { config } = container.image;
    const process = this.#processOf(spec, linux.privileges, container.image);
    const bundle = join(container.folder, 'bundle');
    const files = filesOf(bundle, program);
    const { stdin, tty } = spec;
    const shared = { node: this.#node, files, stdin, tty, listener, stopSignal: stopSignalOf(config) };
    if (spec.image === null) {
      writeFileSync(`${files}.json`, JSON.stringify(processOf(process)));
      const command = ['--root', this.#runcRoot(), 'exec', '--process', `${files}.json`];
      return new ContainerProgram({ ...shared, command, args: [spec.container] });
    }
    const specification = specificationOf({
      process,
      root: join(container.folder, 'root'),
      hostname: spec.hostname,
      binds: container.binds,
      sharedMemory: location.sharedMemory,
      namespaces: { ...location, pid: this.#pidNamespaceOf(location, linux.target) },
      cgroup: isInUserNamespace() ? null : `${this.#node.cgroup}/${spec.container}`,
      limits: { ...linux, memoryLimitBytes: spec.memoryLimitBytes },
      counted: countedBy(this.#node),
      devices: linux.privileges.isPrivileged === true ? machineDevices() : [],
      security: securityOf(linux.privileges),
    });
    writeFileSync(join(bundle, 'config.json'), JSON.stringify(specification));
    const command = ['--root', this.#runcRoot(), 'run', '--keep', '--bundle', bundle];
    return new ContainerProgram({
      ...shared,
      ...this.#cgroupOf(spec.container, container, this.#node),
      command,
      args: [spec.container],
      within: (line) => withRoot(container.folder, container.image.root, line),
    });
  }

  /** Finds what the program of a container has changed in its image. The program must have ended. */
  async changes(container: string): Promise<ContainerChanges> {
    const found = this.#containers.get(container);
    if (found === undefined || this.#node === undefined) throw new Error(`the container ${container} has ended`);
    const mounted = [...systemFolders, ...found.binds.map(({ containerPath }) => containerPath)];
    return changesOf(this.#node, found.folder, found.image.root, mounted);
  }

  /** Returns the last `bytesMax` bytes of a file that the cluster has added to a container. */
  read(container: string, path: string, bytesMax: number): string {
    const files = join(this.#folders.root(container), 'files');
    return readEndWithin(files, normalize(`/${path}`), bytesMax)?.text ?? '';
  }

  /** The folder in which this process sees the mounts of the containers. */
  get mounts(): string {
    return this.#node?.pathOf('') ?? '';
  }

  close(): void {
    this.#isClosed = true;
    for (const withdraw of this.#withdrawals.values()) withdraw?.();
    this.#withdrawals.clear();
    this.#images.close();
    this.#hostPorts.closeAll();
    this.#rules.close(() => this.#node?.close());
  }

  /** Returns the process namespace for a new container. Throws if it must join one that does not exist. */
  #pidNamespaceOf(
    location: PodNamespaces,
    target: Extract<ProgramSpec, { type: 'containers' }>['linux']['target'],
  ): string | null {
    if (target === undefined || location.pid !== 'own') return location.pid;
    const pid = this.#containers.get(target.container ?? '')?.pid ?? null;
    if (pid === null) throw new Error(`the target container "${target.name}" is not running`);
    return `/proc/${pid}/ns/pid`;
  }

  #processOf(spec: ProgramSpec, privileges: ContainerPrivileges, { config, root }: StoredImage): ProcessPlan {
    const { command, args, env, hostname, workingDirectory, tty } = spec;
    const argv = spec.image === null ? command : commandLineOf(config, { command, args });
    if (argv.length === 0) throw new Error('no command specified: the image names no program, and the pod no command');
    const own = [
      { name: 'PATH', value: defaultPath },
      { name: 'HOSTNAME', value: hostname },
    ];
    return {
      argv,
      env: [...own, ...config.env, ...env],
      workingDirectory: workingDirectory === '' ? config.workingDirectory : workingDirectory,
      user: userOf(privileges, config, root),
      tty,
      privileges,
      capabilities: capabilitiesIn(textOf('/proc/self/status'), 'CapBnd'),
    };
  }

  #cgroupOf(
    id: string,
    container: Container,
    node: NodeNamespaces,
  ): Required<Pick<ContainerProgramOptions, 'onStart' | 'onExit' | 'usage' | 'limit'>> {
    const file = (kind: 'memory' | 'cpu', name: string): string =>
      container.cgroup === null ? '' : textOf(node.pathOf(join(container.cgroup[kind], name)));
    return {
      onStart: (pid) => {
        container.pid = pid;
        if (isInUserNamespace()) return;
        container.cgroup = cgroupFolders(textOf(node.pathOf(join(this.#runcRoot(), id, 'state.json'))));
      },
      onExit: async () => {
        container.pid = null;
        const events = file('memory', 'memory.oom_control') + file('memory', 'memory.events');
        // Other processes can remain if they are not in a process namespace of the container.
        await node.run('runc --root "$1" delete --force "$2"', [this.#runcRoot(), id]).catch(() => {});
        return hasBeenOutOfMemory(events);
      },
      usage: (): ProgramUsage | null =>
        readingOf({
          cpu: file('cpu', 'cpuacct.usage') + file('cpu', 'cpu.stat'),
          memory: file('memory', 'memory.usage_in_bytes') + file('memory', 'memory.current'),
          memoryStat: file('memory', 'memory.stat'),
        }),
      limit: ({ memoryLimitBytes, cpuLimitMillis, cpuRequestMillis }) => {
        const memory = memoryLimitBytes === 0 ? -1 : memoryLimitBytes;
        const limits = {
          memory,
          ...(countedBy(node).swap ? { 'memory-swap': memory } : {}),
          'cpu-period': periodMicroseconds,
          'cpu-quota': cpuLimitMillis === 0 ? -1 : quotaOf(cpuLimitMillis),
          'cpu-share': sharesOf(cpuRequestMillis),
        };
        const options = Object.entries(limits).map(([name, value]) => `--${name}=${value}`);
        void node.run('runc --root "$@"', [this.#runcRoot(), 'update', ...options, id]).catch(() => {});
      },
    };
  }

  #create(): Promise<NodeNamespaces> {
    this.#creating ??= NodeNamespaces.create().then(
      (node) => {
        this.#node = node;
        if (this.#isClosed) node.close();
        return node;
      },
      (error: Error) => {
        // The tools can be installed in the meantime.
        this.#creating = undefined;
        throw error;
      },
    );
    return this.#creating;
  }

  #runcRoot(): string {
    return join(this.#folders.base(), 'runc');
  }

  #sandboxFolder(sandbox: string): string {
    return join(this.#folders.base(), 'sandboxes', sandbox);
  }
}

/** Finds out what the cgroups of containers can limit, in either version of cgroups. */
function countedBy(node: NodeNamespaces): Counted {
  if (isInUserNamespace()) return { swap: false, processes: false };
  const groups = node.pathOf('/sys/fs/cgroup');
  const folders = readdirSync(groups);
  const has = (file: string): boolean => folders.some((name) => existsSync(join(groups, name, file)));
  return {
    swap: existsSync(join(groups, 'memory/memory.memsw.limit_in_bytes')) || has('memory.swap.max'),
    processes: existsSync(join(groups, 'pids')) || has('pids.max'),
  };
}

/** Returns the stop signal of an image as a number. Its text is never passed on, because images are untrusted. */
function stopSignalOf({ stopSignal = 'SIGTERM' }: ImageConfig): number {
  const number = signalNumber(stopSignal);
  if (number === null) throw new Error(`the StopSignal of the image, ${signalProblem(stopSignal)}`);
  return number;
}

function userOf(privileges: ContainerPrivileges, { user: ofImage = '' }: ImageConfig, root: string): ProcessUser {
  const { uid, gid, additionalGids = [], hasOwnGroupsOnly = false, mustNotBeRoot } = privileges;
  const read = (path: string): string => {
    const file = readEndWithin(root, path, accountsBytesMax, { isRoot: true });
    if (file === null) return '';
    if (file.sizeBytes <= accountsBytesMax) return file.text;
    throw new Error(`${path} of the image has ${file.sizeBytes} bytes, more than ${accountsBytesMax}`);
  };
  const found = findUser(
    { ofImage, uid, gid, additionalGids, hasOwnGroupsOnly },
    { passwd: read('etc/passwd'), group: read('etc/group') },
  );
  if (mustNotBeRoot === true && found.uid === 0) {
    throw new Error('container has runAsNonRoot and image will run as root');
  }
  return found;
}
