/**
 * Implements the Programs port of one node in a simulation. That port is the I/O interface through which the node's
 * container runtime actor runs programs. It starts containers as simulated processes, and serves their volumes, probes
 * and forwarded ports.
 */

import { resolve } from 'node:path';
import { must } from '../../../base/assert.ts';
import { utf8 } from '../../../base/bytes.ts';
import { Random } from '../../../base/random.ts';
import { podEnd, type RealPod } from '../../../kubernetes/ports/pod-faults.ts';
import {
  messageBytesMax,
  type ProgramSpec,
  type ProgramsCommand,
  type ProgramsEvent,
  type ProgramsSettings,
  textWithoutMachine,
} from '../../../kubernetes/ports/programs-port.ts';
import { describeOperation } from '../../../runtime/sim/disk/change.ts';
import type { SystemCalls } from '../../../runtime/sim/disk/system-calls.ts';
import { ConnectionProgram } from '../../containers/programs/connection-program.ts';
import { probeNetwork } from '../../containers/programs/network-probe.ts';
import type { SignalEffect } from '../../shell/interpreter/process.ts';
import type { NetworkHost } from '../network/network.ts';
import { warnOfDockerfile } from '../projects/container-check.ts';
import { openProject } from '../projects/image-project.ts';
import { verifyNonRoot } from '../projects/image-user.ts';
import { type SimulatedImage, simulatedImageOf } from '../projects/simulated-images.ts';
import { EventLoop, type LoopOptions } from '../simulated-nodejs/event-loop.ts';
import { ContainerFiles } from '../simulated-nodejs/files/container-files.ts';
import { putFile } from '../simulated-nodejs/files/project-files.ts';
import { notSimulated } from '../simulated-nodejs/not-simulated.ts';
import { ContainerProcesses, type ProcessesOptions, type StartedImage } from './container-processes.ts';
import { NodeRoutes } from './node-routes.ts';
import type { Machine } from './pod-volumes.ts';
import type { PodWorld } from './pod-world.ts';
import { execText, probeText } from './probe-notes.ts';

type Command<Type> = Extract<ProgramsCommand, { readonly type: Type }>;

type Note = ProcessesOptions['note'];

interface Running {
  readonly processes: ContainerProcesses;
  readonly spec: ProgramSpec;
  readonly image: StartedImage;
}

const signalNotes: Readonly<Record<SignalEffect, string>> = {
  handled: '',
  ends: '',
  ignoredByInit: ', and ignores it as PID 1 without a handler',
  ignoredByShell: ', which its shell ignores: start the program with exec',
  endsShell: ', which ends its shell and reaches no handler: start the program with exec',
  endsLauncher: ', after which yarn exits without waiting for the program: start it with node',
};

export interface NodeOptions {
  readonly name: string;
  readonly settings: ProgramsSettings;
  readonly clock: LoopOptions['clock'];
  readonly emit: (event: ProgramsEvent) => void;
}

export class NodePrograms {
  readonly #world: PodWorld;
  readonly #node: NodeOptions;
  readonly #machine: Machine;
  readonly #address: string;
  readonly #routes: NodeRoutes;
  /** The kubelet's side of probes and forwarded ports. */
  readonly #kubelet: EventLoop;
  /** By the uid of the pod. */
  readonly #hosts = new Map<string, NetworkHost>();
  readonly #roots = new Map<string, { readonly podUid: string; readonly files: ContainerFiles }>();
  readonly #running = new Map<number, Running>();
  readonly #connections = new Map<number, ConnectionProgram>();
  #isClosed = false;

  constructor(world: PodWorld, node: NodeOptions) {
    this.#world = world;
    this.#node = node;
    this.#machine = { machine: node.name, wallMs: () => node.clock.now().wallMs };
    this.#address = must(node.settings.hostAddress, 'a simulated node has an address');
    this.#routes = new NodeRoutes(world.random, world.simulation.nowMs);
    const options = this.#loopOptions({ address: this.#address, end: null, name: null });
    this.#kubelet = new EventLoop({
      ...options,
      router: (_, to, found) => found([to]),
      mayLookUp: (found) => found(true),
    });
  }

  running(): readonly RealPod[] {
    const pods = [...this.#running.values()].map(({ spec: { podUid: uid, pod, address } }): [string, RealPod] => {
      const reach = { runtime: 'worker', networkBlocker: null, pauseBlocker: null, hasClockOfNode: true } as const;
      return [uid, { uid, namespace: '', name: '', ...pod, node: this.#node.name, address, ...reach }];
    });
    return [...new Map(pods).values()];
  }

  applyPauses(): void {
    const { paused } = this.#world.faults;
    for (const { processes, spec } of this.#running.values())
      processes.setPaused(paused.includes(this.#node.name) || paused.includes(spec.podUid));
  }

  handle(command: ProgramsCommand): void {
    try {
      if (this.#change(command) && 'id' in command) this.#emit({ type: 'done', id: command.id });
    } catch (error) {
      const { message } = error as Error;
      if ('id' in command) this.#emit({ type: 'failed', id: command.id, message });
      else if (command.type === 'start') this.#emit({ type: 'startFailed', program: command.program, message });
      else throw error;
    }
  }

  /** Ends all programs. Unless that is orderly, the node has lost its power. */
  close(isOrderly: boolean): void {
    const { volumes, tracer, simulation } = this.#world;
    this.#isClosed = true;
    this.#kubelet.end();
    for (const { processes } of this.#running.values()) processes.signal('SIGKILL');
    for (const host of this.#hosts.values()) host.down ??= isOrderly ? 'removal' : 'powerLoss';
    for (const { caller, text, isPossibleOnExt4 } of volumes.shutDown(this.#node.name, isOrderly))
      simulation.defer(() =>
        tracer.note(this.#hosts.get(caller.owner), isPossibleOnExt4 ? 'lost' : 'lostBeyondExt4', text),
      );
  }

  /** Returns true if the command is done, and false if it has another event or none. */
  #change(command: ProgramsCommand): boolean {
    const { volumes } = this.#world;
    if (command.type === 'setVolume') volumes.set(this.#machine, command.podUid, command.name, command.content);
    else if (command.type === 'removeVolumes') volumes.remove(command.podUid);
    else if (command.type === 'makeFolder') {
      verifyNonRoot(command.nonRootImage, this.#node.settings.images);
      this.#roots.set(command.container, { podUid: command.podUid, files: this.#filesOf(command) });
    } else if (command.type === 'removeFolder') this.#removeRoot(command.container);
    else if (command.type !== 'makeSandbox' && command.type !== 'removeSandbox') {
      this.#perform(command);
      return false;
    }
    return true;
  }

  #perform(command: ProgramsCommand): void {
    switch (command.type) {
      case 'setRoutes':
        if (command.changes.isLate !== true) this.#world.latestRoutes = this.#routes;
        return this.#routes.apply(command.changes);
      case 'findImage':
        this.#imageOf(command.image);
        return this.#emit({ type: 'image', id: command.id, imageId: '', sizeBytes: 0, note: '' });
      case 'readVolumeFile': {
        const mounts = [{ volume: command.volume, containerPath: '/volume', subPath: '', isReadOnly: true }];
        const text = this.#filesOf({ podUid: command.podUid, mounts, files: [] }).text(`/volume/${command.path}`);
        return this.#emit({ type: 'text', id: command.id, text });
      }
      case 'checkContainers':
        throw notSimulated('Linux containers');
      case 'start':
        return this.#start(command);
      case 'measure':
        return this.#emit({ type: 'measured', id: command.id, readings: [] });
      case 'probe':
        return this.#kubelet.post(() => this.#probe(command));
      case 'signal':
        this.#signal(command);
        return this.#kubelet.post(() => this.#forward(command));
      case 'taken':
        return this.#running.has(command.program) ? undefined : this.#kubelet.post(() => this.#forward(command));
      case 'connect':
      case 'write':
        return this.#kubelet.post(() => this.#forward(command));
      default:
        // A simulated process has no limits and no terminal.
        return undefined;
    }
  }

  /** The traffic of probes is not traced, so a failed one gets a note. */
  async #probe({ id, probe, address, timeoutMs }: Command<'probe'>): Promise<void> {
    const { simulation, tracer } = this.#world;
    const own = address ?? this.#address;
    const verdict = await probeNetwork(probe, address, timeoutMs, own);
    const host = simulation.network.hosts.get(own);
    if (!verdict.isSuccessful) simulation.defer(() => tracer.note(host, 'probe', probeText(probe, verdict.message)));
    this.#emit({ type: 'probed', id, ...verdict });
  }

  #signal({ program, signal }: Command<'signal'>): void {
    const running = this.#running.get(program);
    if (running === undefined) return;
    const { processes, spec } = running;
    if (signal === 'SIGKILL') return void processes.signal(signal);
    const { simulation, tracer } = this.#world;
    const { stopSignal } = processes;
    // The note comes before the end of the container, which the signal can cause at once.
    simulation.defer(() => tracer.note(this.#hosts.get(spec.podUid), 'signal', stopSignal + signalNotes[effect]));
    const effect = processes.signal(stopSignal);
  }

  #hostOf({ podUid, pod, address: own }: ProgramSpec): NetworkHost {
    const address = own ?? this.#address;
    const known = this.#hosts.get(podUid);
    if (known?.address === address && known.down === undefined) return known;
    const name = `pod/${pod?.name}${pod?.namespace === 'default' ? '' : ` in ${pod?.namespace}`}`;
    const host = { address, end: podEnd(this.#node.name, address), name };
    this.#hosts.set(podUid, host);
    this.#world.simulation.network.hosts.set(address, host);
    return host;
  }

  /** The network of a pod ends with its last container, unless it is that of the node. */
  #removeRoot(container: string): void {
    const uid = this.#roots.get(container)?.podUid ?? '';
    const host = this.#hosts.get(uid);
    this.#roots.delete(container);
    const isUsed = [...this.#roots.values()].some(({ podUid }) => podUid === uid);
    if (host !== undefined && !isUsed && host.address !== this.#address) host.down = 'removal';
  }

  #filesOf({
    podUid,
    mounts,
    files: extra,
  }: Pick<Command<'makeFolder'>, 'podUid' | 'mounts' | 'files'>): ContainerFiles {
    const { volumes, simulation } = this.#world;
    const calls = this.#callsOf(podUid);
    const files = new ContainerFiles(calls, simulation.nowMs);
    for (const file of extra) putFile(files.root, file.path, utf8(textWithoutMachine(file)), calls.wallMs());
    for (const { volume: name, containerPath, subPath, isReadOnly } of mounts) {
      const found = volumes.get(podUid, name);
      if (found === undefined) throw this.#refusal(`the volume "${name}"`, 'use a ConfigMap, an emptyDir or a claim');
      files.mount(containerPath, found.volume, subPath, isReadOnly || found.isReadOnly);
    }
    return files;
  }

  #callsOf(podUid: string): SystemCalls {
    const { volumes, tracer, simulation } = this.#world;
    return volumes.callsOf({
      owner: podUid,
      defer: simulation.defer,
      traceCall: ({ type, path }) => tracer.note(this.#hosts.get(podUid), type, path),
      interrupted: (operation) =>
        simulation.defer(() => tracer.note(this.#hosts.get(podUid), 'interrupted', describeOperation(operation))),
      ...this.#machine,
    });
  }

  #imageOf(name: string): SimulatedImage {
    const image = simulatedImageOf(name, this.#node.settings.images);
    if (image.type === 'refused') throw this.#reported(new Error(image.message));
    return image;
  }

  #refusal(what: string, instead: string): Error {
    return this.#reported(notSimulated(what, `${instead}, or leave out the option simulated`));
  }

  /** The status of the pod has the reason, but a test that waits for something else would not show it. */
  #reported(error: Error): Error {
    this.#world.simulation.onLeak({
      type: 'notice',
      name: 'a refused program',
      caller: error.message,
      text: error.message,
    });
    return error;
  }

  #start({ program, spec }: Command<'start'>): void {
    const { tracer, simulation } = this.#world;
    if (spec.type !== 'worker') throw this.#refusal(`the runtime "${spec.type}"`, 'use "worker"');
    const main = [...this.#running.values()].find((each) => each.spec.container === spec.container);
    if (spec.image === null && main === undefined) throw new Error('the container is not running');
    const image = main?.image ?? this.#openImage(spec);
    const host = this.#hostOf(spec);
    const note: Note = (...args) => void (spec.image === null || simulation.defer(() => tracer.note(host, ...args)));
    const processes = new ContainerProcesses({
      world: this.#world,
      node: this.#node.name,
      address: host.address,
      spec,
      image,
      container: main?.processes,
      note,
      newCalls: () => this.#callsOf(spec.podUid),
      newLoop: () => this.#loopOptions(host),
      output: (stream, bytes) => this.#emit({ type: 'output', program, stream, bytes: new Uint8Array(bytes) }),
      threw: (error) => this.#emit({ type: 'threw', program, error }),
      exited: (exitCode) => {
        const message = image.files.text(spec.messagePath).slice(0, messageBytesMax);
        this.#running.delete(program);
        note('exit', `with code ${exitCode}`);
        if (spec.image === null && exitCode !== 0)
          simulation.defer(() => tracer.note(host, 'exec', execText([...spec.command, ...spec.args], exitCode)));
        this.#emit({ type: 'exited', program, exitCode, isOutOfMemory: false, message });
      },
    });
    this.#running.set(program, { processes, spec, image });
    this.applyPauses();
    note('start', `on ${this.#node.name}`, { isServer: processes.isServer });
    this.#emit({ type: 'started', program });
  }

  /** Adds the files of its image to the root of a container. */
  #openImage(spec: ProgramSpec): StartedImage {
    const name = spec.image ?? '';
    const { files } = must(this.#roots.get(spec.container), 'a container has a root');
    const image = this.#imageOf(name);
    files.isRootReadOnly = spec.isRootReadOnly;
    if (image.type === 'shell') {
      files.enter(resolve('/', spec.workingDirectory || (image.server?.workingDirectory ?? '')));
      return { name, files, content: image };
    }
    const opened = openProject(image.url, spec, files.mountPaths);
    files.showProject(opened.project.place);
    warnOfDockerfile(opened, spec, this.#node.settings.images);
    return { name, files, content: { type: 'project', ...opened } };
  }

  /** Serves a forwarded port. */
  #forward(command: Command<'connect' | 'write' | 'taken' | 'signal'>): void {
    const { program } = command;
    const connection = this.#connections.get(program);
    if (command.type === 'taken') return connection?.taken(command.bytes);
    if (command.type === 'signal') return connection?.signal();
    if (command.type === 'write') {
      const { id } = command;
      const done = (isTaken: boolean): void =>
        this.#emit(isTaken ? { type: 'done', id } : { type: 'failed', id, message: 'the program takes no input' });
      return connection === undefined ? done(false) : connection.write(command.bytes, command.isEnd, done);
    }
    const end = (event: ProgramsEvent): void => {
      this.#connections.delete(program);
      this.#emit(event);
    };
    const opened = new ConnectionProgram(command.host ?? this.#address, command.port, {
      started: () => this.#emit({ type: 'started', program }),
      startFailed: (message) => end({ type: 'startFailed', program, message }),
      output: (stream, bytes) => this.#emit({ type: 'output', program, stream, bytes }),
      exited: (exitCode) => end({ type: 'exited', program, exitCode, isOutOfMemory: false, message: '' }),
    });
    this.#connections.set(program, opened);
  }

  #loopOptions(host: NetworkHost): LoopOptions {
    const { simulation, random } = this.#world;
    const { clock, settings } = this.#node;
    const router: LoopOptions['router'] = (protocol, to, found) =>
      to.host === settings.apiService
        ? found(this.#world.gatewaysFor(host))
        : this.#routes.route(host.address, protocol, to, found);
    const mayLookUp: LoopOptions['mayLookUp'] = (found) => this.#routes.mayLookUp(host.address, found);
    return { simulation, clock, host, router, mayLookUp, random: new Random(random.uint32(), host.address) };
  }

  #emit(event: ProgramsEvent): void {
    this.#world.simulation.defer(() => this.#isClosed || this.#node.emit(event));
  }
}
