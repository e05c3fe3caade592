/**
 * The Programs port of a node. A port does the I/O for an actor, which is pure: this one receives the commands of the
 * node's container runtime, carries them out with worker threads, processes, Linux containers, folders and sockets of
 * this machine, and reports the results as events. A "program" is the main process of a container, an additional
 * command in it, or a forwarded connection.
 */

import { join } from 'node:path';
import { nodeDisksFolder } from '../../../base/data-layout.ts';
import { machineHost } from '../../../kubernetes/ports/pod-faults.ts';
import type { ProbeAction } from '../../../kubernetes/ports/programs-port.ts';
import {
  messageBytesMax,
  type ProgramReading,
  type ProgramSpec,
  type ProgramsArgs,
  type ProgramsCommand,
  type ProgramsEvent,
  type ProgramsSettings,
  type ProgramType,
} from '../../../kubernetes/ports/programs-port.ts';
import type { RouteChanges } from '../../../kubernetes/ports/routes.ts';
import { boundAddress } from '../../../platform/io/sockets/addresses.ts';
import { portTable } from '../../../platform/nodejs/sockets/port-mapping.ts';
import { currentPodFaults } from '../../../platform/pod-fault-board.ts';
import { type Address, memberOf } from '../../../runtime/actor/address.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import { ImageStore } from '../image-store/image-store.ts';
import { ConnectionProgram } from '../programs/connection-program.ts';
import { ProgramFolders } from '../programs/folders.ts';
import { Guard } from '../programs/guard.ts';
import { HostPaths } from '../programs/host-paths.ts';
import { probeNetwork } from '../programs/network-probe.ts';
import { PodPorts } from '../programs/pod-ports.ts';
import { ProgramFaults } from '../programs/program-faults.ts';
import type { NodeParts, ProgramRuntime } from '../programs/program-runtime.ts';
import type { ProgramListener, RunningProgram } from '../programs/running-program.ts';
import { WorkerConnections } from '../programs/worker-connections.ts';
import { WorkerRoutes } from '../programs/worker-routes.ts';
import { programRuntimes } from './program-runtimes.ts';

type Emit = (event: ProgramsEvent) => void;
type Command<Type extends ProgramsCommand['type']> = Extract<ProgramsCommand, { type: Type }>;

export function openPrograms(emit: Emit, self: Address, args: ProgramsArgs | null): Port<ProgramsCommand> {
  const { programs } = args ?? {};
  // Most nodes of a large cluster never run a real program.
  let port: Programs | undefined;
  const opened = (): Programs =>
    (port ??= new Programs(emit, memberOf(self.path), programs ?? { images: {}, folder: '', volumesFolder: '' }));
  return { handle: (command) => opened().handle(command), close: () => port?.close() };
}

class Programs {
  readonly #emit: Emit;
  readonly #settings: ProgramsSettings;
  readonly #folders: ProgramFolders;
  readonly #routes: WorkerRoutes;
  readonly #connections: WorkerConnections;
  readonly #faults: ProgramFaults;
  readonly #ports: PodPorts;
  readonly #runtimes: Readonly<Record<ProgramType, ProgramRuntime>>;
  /** The runtimes of sandboxes and containers, by their ids. */
  readonly #runtimeOf = new Map<string, ProgramRuntime>();
  readonly #running = new Map<number, RunningProgram>();
  #guard: Guard | undefined;
  #isClosed = false;

  constructor(emit: Emit, node: string, settings: ProgramsSettings) {
    this.#emit = emit;
    this.#settings = settings;
    const hostPaths = new HostPaths(join(settings.volumesFolder, nodeDisksFolder, node), settings.shares?.paths);
    this.#folders = new ProgramFolders(settings.folder, settings.volumesFolder, hostPaths);
    this.#ports = new PodPorts((address) => this.#boundAddress(address));
    this.#routes = new WorkerRoutes({
      areExpected: settings.proxy !== undefined,
      credentials: settings.tunnel ?? null,
      changed: (changes) => this.#setRoutes(changes),
    });
    // The nodes of a cluster share this folder, and no other cluster has it.
    const channelName = `threemaster network ${settings.volumesFolder}`;
    this.#connections = new WorkerConnections(currentPodFaults(), settings.tunnel ?? null, channelName);
    const parts = this.#parts(node);
    const made = Object.entries(programRuntimes).map(([type, make]) => [type, make(parts)]);
    this.#runtimes = Object.fromEntries(made) as Record<ProgramType, ProgramRuntime>;
    this.#faults = new ProgramFaults(node, this.#runtimes, this.#connections);
  }

  handle(command: ProgramsCommand): void {
    switch (command.type) {
      case 'setRoutes':
        return this.#setRoutes(command.changes);
      case 'findImage':
        return this.#findImage(command);
      case 'setVolume': {
        this.#ensureGuard();
        const { podUid, name, content } = command;
        return this.#complete(command.id, this.#folders.setVolume(podUid, name, content));
      }
      case 'readVolumeFile':
        return this.#readVolumeFile(command);
      case 'removeVolumes':
        for (const runtime of this.#all()) runtime.forgetPod?.(command.podUid);
        return this.#complete(command.id, this.#folders.removeVolumes(command.podUid));
      case 'checkContainers': {
        const { id } = command;
        const message = this.#runtimes.containers.blocker ?? null;
        return this.#report(message === null ? { type: 'done', id } : { type: 'failed', id, message });
      }
      case 'makeSandbox':
        return this.#makeSandbox(command);
      case 'removeSandbox':
        return this.#complete(command.id, this.#forget(command.sandbox)?.removeSandbox(command.sandbox));
      case 'makeFolder': {
        this.#ensureGuard();
        const { id, container, program } = command;
        const runtime = this.#runtimes[program];
        this.#runtimeOf.set(container, runtime);
        return this.#complete(id, runtime.makeFolder(command));
      }
      case 'removeFolder':
        return this.#complete(command.id, this.#forget(command.container)?.removeFolder(command.container));
      case 'start':
        return this.#start(command);
      case 'connect': {
        const { program, host, port } = command;
        const listener = this.#listener(program, null);
        this.#running.set(program, new ConnectionProgram(this.#boundAddress(host), port, listener));
        return undefined;
      }
      case 'write':
        return this.#write(command);
      case 'taken':
        return this.#running.get(command.program)?.taken(command.bytes);
      case 'signal':
        return this.#running.get(command.program)?.signal(command.signal);
      case 'limit':
        return this.#running.get(command.program)?.limit?.(command);
      case 'resize':
        return this.#running.get(command.program)?.resize(command.columns, command.rows);
      case 'measure':
        return this.#measure(command);
      case 'probe': {
        const { id, probe, address, timeoutMs } = command;
        void probeNetwork(this.#fromNode(probe), address ?? this.#hostAddress, timeoutMs).then((verdict) =>
          this.#report({ type: 'probed', id, ...verdict }),
        );
        return undefined;
      }
    }
  }

  /** Ends all programs. The guard ends processes that remain after the end of this thread. */
  close(): void {
    this.#isClosed = true;
    for (const program of this.#running.values()) program.signal('SIGKILL');
    for (const runtime of this.#all()) runtime.close();
    this.#faults.close();
    this.#connections.close();
    this.#routes.close();
    this.#ports.closeAll();
    this.#folders.close(this.#mounts !== '');
    this.#guard?.close();
  }

  #parts(name: string): NodeParts {
    const { registryMirrors: mirrors = {} } = this.#settings;
    const base = (): string => {
      this.#ensureGuard();
      return this.#folders.base();
    };
    return {
      name,
      settings: this.#settings,
      folders: this.#folders,
      routes: this.#routes,
      connections: this.#connections,
      ports: this.#ports,
      images: (architecture) => new ImageStore(base, { architecture, mirrors }),
      guard: () => this.#ensureGuard(),
      boundAddress: (address) => this.#boundAddress(address),
    };
  }

  #all(): readonly ProgramRuntime[] {
    return Object.values(this.#runtimes);
  }

  /** Returns the runtime of a sandbox or container that is being removed. */
  #forget(id: string): ProgramRuntime | undefined {
    const runtime = this.#runtimeOf.get(id);
    this.#runtimeOf.delete(id);
    return runtime;
  }

  /** The folder in which this process sees the mounts of containers. Empty if there are none. */
  get #mounts(): string {
    return this.#all().find(({ mounts = '' }) => mounts !== '')?.mounts ?? '';
  }

  /** The kubelet sends a probe, so `localhost` is the node, and not the user's machine. */
  #fromNode(probe: ProbeAction): ProbeAction {
    if (probe.type === 'grpc' || !/^(?:localhost|127\.0\.0\.1|::1)$/.test(probe.host)) return probe;
    const node = { host: this.#boundAddress(null), port: probe.port };
    const hidden = portTable()?.listenerAt('tcp', 'loopback', node) ?? null;
    return { ...probe, ...(hidden === null ? node : { host: machineHost, port: hidden }) };
  }

  /** Returns the address at which a program listens. Null means that the pod is in the network of its host. */
  #boundAddress(address: string | null): string {
    return boundAddress(address ?? this.#hostAddress);
  }

  get #hostAddress(): string | null {
    return this.#settings.hostAddress ?? null;
  }

  #setRoutes(changes: RouteChanges): void {
    this.#routes.apply(changes);
    for (const runtime of this.#all()) runtime.setRoutes?.(this.#routes.whole());
    for (const program of this.#running.values()) program.setRoutes?.(changes);
  }

  #measure({ id, programs }: Command<'measure'>): void {
    const reading = async (program: number): Promise<readonly ProgramReading[]> => {
      const usage = await this.#running.get(program)?.usage();
      return usage === null || usage === undefined ? [] : [{ program, ...usage }];
    };
    void Promise.all(programs.map(reading)).then((all) => this.#report({ type: 'measured', id, readings: all.flat() }));
  }

  /** Sends an event to the actor. Messages can quote text from a pod or an image, so they are shortened. */
  #report(event: ProgramsEvent): void {
    if (this.#isClosed) return;
    const isLong = 'message' in event && event.message.length > messageBytesMax;
    this.#emit(isLong ? { ...event, message: event.message.slice(0, messageBytesMax) } : event);
  }

  /** Reports the end of `work`, which is absent if there was nothing to do. */
  #complete(id: number, work: Promise<unknown> = Promise.resolve()): void {
    work.then(
      () => this.#report({ type: 'done', id }),
      (error: Error) => this.#report({ type: 'failed', id, message: error.message }),
    );
  }

  #readVolumeFile({ id, podUid, volume, path }: Command<'readVolumeFile'>): void {
    try {
      this.#report({ type: 'text', id, text: this.#folders.readVolumeFile(podUid, volume, path, this.#mounts) });
    } catch (error) {
      this.#report({ type: 'failed', id, message: (error as Error).message });
    }
  }

  #makeSandbox({ id, sandbox, spec }: Command<'makeSandbox'>): void {
    this.#ensureGuard();
    const runtime = this.#runtimes[spec.type];
    this.#runtimeOf.set(sandbox, runtime);
    runtime.makeSandbox(sandbox, spec).then(
      (address) => this.#report(address === null ? { type: 'done', id } : { type: 'sandbox', id, address }),
      (error: Error) => {
        this.#forget(sandbox);
        this.#report({ type: 'failed', id, message: error.message });
      },
    );
  }

  #ensureGuard(): Guard {
    this.#guard ??= new Guard(this.#folders.base());
    return this.#guard;
  }

  #findImage({ id, program, ...asked }: Command<'findImage'>): void {
    this.#runtimes[program].findImage(asked).then(
      (found) => this.#report({ type: 'image', id, ...found }),
      (error: Error) => this.#report({ type: 'failed', id, message: error.message }),
    );
  }

  #write({ id, program, bytes, isEnd }: Command<'write'>): void {
    const running = this.#running.get(program);
    const taken = (isTaken: boolean): void =>
      this.#report(isTaken ? { type: 'done', id } : { type: 'failed', id, message: 'the program takes no more input' });
    if (running === undefined) taken(false);
    else running.write(bytes, isEnd, taken);
  }

  #listener(program: number, spec: ProgramSpec | null): ProgramListener {
    return {
      started: () => this.#report({ type: 'started', program }),
      startFailed: (message) => {
        this.#running.delete(program);
        this.#faults.remove(program);
        this.#report({ type: 'startFailed', program, message });
      },
      output: (stream, bytes) => this.#report({ type: 'output', program, stream, bytes }),
      threw: (error) => this.#report({ type: 'threw', program, error }),
      metObstacle: (text) => this.#report({ type: 'obstacle', program, text }),
      exited: (exitCode, isOutOfMemory) => {
        this.#running.delete(program);
        this.#faults.remove(program);
        this.#report({ type: 'exited', program, exitCode, isOutOfMemory, message: this.#messageOf(spec) });
      },
    };
  }

  #messageOf(spec: ProgramSpec | null): string {
    if (spec === null || spec.messagePath === '') return '';
    try {
      return this.#runtimes[spec.type].read(spec.container, spec.messagePath, messageBytesMax);
    } catch {
      // The end of the program has to be reported in any case.
      return '';
    }
  }

  #start({ program, spec }: Command<'start'>): void {
    const listener = this.#listener(program, spec);
    try {
      const started = this.#runtimes[spec.type].start(program, spec, listener);
      this.#running.set(program, started);
      this.#faults.add(program, started, spec);
    } catch (error) {
      listener.startFailed((error as Error).message);
    }
  }
}
