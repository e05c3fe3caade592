/**
 * Runs real server programs, such as PostgreSQL, in the containers of one simulation. The code that supports them is
 * loaded only when the first such container starts.
 */
import { assert } from '../../../base/assert.ts';
import type { Random } from '../../../base/random.ts';
import { type ServerFacts } from '../../../kubernetes/ports/server-catalog.ts';
import { unscoped } from '../../../platform/nodejs/scopes/scope.ts';
import type { Leak } from '../../../runtime/ports/actor-scopes.ts';
import type { Variables } from '../../containers/images/node-options.ts';
import { machineVariables } from '../../containers/programs/environment.ts';
import { warnOnce } from '../projects/image-project.ts';
import { EndlessWorkError, ServerError, ServerUnavailableError } from '../servers/errors.ts';
import { runTool, serverOf } from '../servers/registry.ts';
import type { ServerPrograms, ToolCall, ToolSimulation } from '../servers/server.ts';
import { type ContainerOptions, type OwnProgram, ownStart } from '../simulated-nodejs/container-process.ts';
import type { PodSimulation } from '../simulated-nodejs/event-loop.ts';
import type { ContainerFiles } from '../simulated-nodejs/files/container-files.ts';
import { makeFolders, partsOf, putFile } from '../simulated-nodejs/files/project-files.ts';
import type { PodTracer } from './pod-tracer.ts';
import type { PodVolumes } from './pod-volumes.ts';

type ServerCommand = Pick<ToolCall, 'server' | 'tool' | 'args'> & { readonly env: Variables };

/** A command, and the container in which it runs. */
export interface ServerStart extends ServerCommand, Pick<ToolCall, 'image' | 'address' | 'workingDirectory'> {
  readonly node: string;
  readonly podUid: string;
  readonly files: ContainerFiles;
  readonly note: ToolSimulation['note'];
  /** By default, the standard input is empty. */
  readonly input?: ToolCall['input'];
}

export interface ServerLaunch extends Pick<ContainerOptions, 'start' | 'ownProgram'> {
  /** Must be called when its process has ended. */
  readonly ended: () => void;
}

interface World {
  readonly simulation: PodSimulation;
  readonly random: Random;
  readonly tracer: PodTracer;
  readonly volumes: PodVolumes;
}

type Modules = Parameters<OwnProgram>[0];

export class ServerPods {
  readonly versions: Partial<Record<ServerFacts['name'], string>> = {};
  readonly #world: World;
  /** What must happen at the end of each program that still runs, and then at the end of the simulation. */
  readonly #running = new Set<(() => void)[]>();
  readonly #atClose: (() => void)[] = [];
  /** The servers whose work has not ended. It would take as long again after each restart. */
  readonly #halts = new Map<string, EndlessWorkError>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Returns what a process of a container needs to run the command. */
  launch(start: ServerStart): ServerLaunch {
    const { server, env, args, workingDirectory } = start;
    const seed = this.#world.random.uint32();
    const cleanUps: (() => void)[] = [];
    const ownProgram = async (): Promise<OwnProgram> => {
      const programs = await serverOf(server).load();
      return (modules) => this.#run(programs, this.#callOf(start, modules, seed, cleanUps));
    };
    this.#running.add(cleanUps);
    if (start.image !== null) this.#world.volumes.useExt4(start.podUid);
    return {
      start: ownStart(args, env, workingDirectory),
      ownProgram,
      ended: () => this.#end(cleanUps),
    };
  }

  atClose(cleanUp: () => void): void {
    this.#atClose.push(cleanUp);
  }

  close(): void {
    for (const cleanUps of [...this.#running, this.#atClose]) this.#end(cleanUps);
  }

  #end(cleanUps: (() => void)[]): void {
    this.#running.delete(cleanUps);
    for (const cleanUp of cleanUps.splice(0)) unscoped(cleanUp);
  }

  async #run(programs: ServerPrograms, call: ToolCall): Promise<number> {
    const { server, tool } = call;
    try {
      const halt = this.#halts.get(tool);
      if (halt !== undefined) throw halt;
      return await runTool(programs, call);
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      if (error instanceof EndlessWorkError) this.#halts.set(tool, error);
      if (error instanceof EndlessWorkError || error instanceof ServerUnavailableError)
        this.#report({ type: 'halt', name: server.name, caller: server.name, text: error.message });
      call.simulation?.note('log', error.message);
      call.output('stderr', `Error: ${error.message}\n`);
      return 1;
    }
  }

  #callOf(start: ServerStart, { fs, process }: Modules, seed: number, cleanUps: (() => void)[]): ToolCall {
    const { server, node, note, files } = start;
    const { tracer } = this.#world;
    return {
      input: async () => null,
      ...start,
      seed,
      fs,
      machine: unscoped(machineVariables),
      output: (stream, content) => void process[stream].write(content),
      // The stop signal of an image can be another one.
      stopping: () => new Promise((resolve) => process.on('SIGTERM', () => resolve()).on('SIGINT', () => resolve())),
      atEnd: (cleanUp) => void cleanUps.push(cleanUp),
      simulation: {
        whole: this,
        note,
        connectionFrom: tracer.connectionFrom,
        warn: (text) => this.#report({ type: 'notice', name: `a limit of ${server.name}`, caller: server.name, text }),
        useVersion: (version, warning) => {
          this.versions[server.name] = version;
          if (warning !== '') unscoped(() => warnOnce(warning));
        },
        putFiles: (folder, all) => putFiles(files, folder, all),
        syncVolume: (path) => files.locate(path).volume.flush(node),
        hideFileCalls: () => (files.calls.isTraced = false),
      },
    };
  }

  #report(leak: Leak): void {
    unscoped(() => this.#world.simulation.onLeak(leak));
  }
}

function putFiles(files: ContainerFiles, ...[path, all]: Parameters<ToolSimulation['putFiles']>): void {
  const { node: folder } = files.locate(path);
  assert(folder?.type === 'folder', 'files are put into a folder', { path });
  folder.mode = 0o700;
  for (const [name, bytes] of all) {
    if (bytes === null) makeFolders(folder, partsOf(name));
    else putFile(folder, name, bytes, files.calls.wallMs(), 0o600);
  }
}
