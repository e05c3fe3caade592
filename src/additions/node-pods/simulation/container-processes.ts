/**
 * The processes of one container in a simulation, or of one `exec` in it. The first process is Node.js, a real server
 * such as PostgreSQL, or the built-in shell, which starts the others. All of them end when the first one ends.
 */

import { must } from '../../../base/assert.ts';
import type { ChildEvents, ChildProcess, ChildRequest } from '../../../kubernetes/ports/container-thread.ts';
import type { PodUser } from '../../../kubernetes/ports/image-facts.ts';
import type { ProgramSpec } from '../../../kubernetes/ports/programs-port.ts';
import {
  entryPointOf,
  serverClients,
  serverOfTool,
  variablesOfImage,
} from '../../../kubernetes/ports/server-catalog.ts';
import { obstacleLeak } from '../../../kubernetes/protocol/container-obstacle.ts';
import { unscoped } from '../../../platform/nodejs/scopes/scope.ts';
import type { SystemCalls } from '../../../runtime/sim/disk/system-calls.ts';
import { baseName } from '../../containers/images/launch.ts';
import { environmentOf, imagePath } from '../../containers/programs/environment.ts';
import type { SignalEffect } from '../../shell/interpreter/process.ts';
import type { ContainerShell } from '../../shell/stand-ins/container-shell.ts';
import { ContainerUser } from '../container/container-user.ts';
import { ownerDoubt } from '../projects/dockerfile-doubts.ts';
import type { OpenProject } from '../projects/dockerfile-project.ts';
import { checkedLaunch, planContainer, startOfModule } from '../projects/image-project.ts';
import { viewOf } from '../projects/project-view.ts';
import { planShellImage, type ShellImage, serverCommandsOf } from '../projects/simulated-images.ts';
import type { NoteContext } from '../servers/server.ts';
import {
  type ContainerOptions,
  ContainerProcess,
  type OwnProgram,
  ownStart,
} from '../simulated-nodejs/container-process.ts';
import type { LoopOptions } from '../simulated-nodejs/event-loop.ts';
import type { ContainerFiles } from '../simulated-nodejs/files/container-files.ts';
import { warnOfNodeFlags } from '../simulated-nodejs/node-flags.ts';
import type { NoteHead } from './pod-tracer.ts';
import type { PodWorld } from './pod-world.ts';

/** What a container and its execs share. */
export interface StartedImage {
  readonly name: string;
  readonly content: ({ readonly type: 'project' } & OpenProject) | ShellImage;
  readonly files: ContainerFiles;
}

export interface ProcessesOptions extends Pick<ContainerOptions, 'output' | 'threw' | 'exited'> {
  readonly world: PodWorld;
  readonly node: string;
  readonly address: string;
  readonly spec: ProgramSpec;
  readonly image: StartedImage;
  /** The processes of the container itself, if these are those of an exec. */
  readonly container: ContainerProcesses | undefined;
  readonly note: (type: NoteHead, text: string, context?: NoteContext) => void;
  readonly newCalls: () => SystemCalls;
  readonly newLoop: () => LoopOptions;
}

type Request = Omit<ChildRequest, 'inherits'>;
type Launch = Pick<ContainerOptions, 'start' | 'ownProgram'> & {
  readonly ended?: () => void;
  readonly isServer?: boolean;
  /** True for the shell and the clients of servers. */
  readonly startsAtOnce?: boolean;
};
type Listener = Pick<ContainerOptions, 'output' | 'exited' | 'wantsInput'>;

export class ContainerProcesses {
  readonly stopSignal: string;
  /** True if the image is that of a real server. */
  readonly isServer: boolean;
  readonly #options: ProcessesOptions;
  readonly #files: ContainerFiles;
  readonly #user: PodUser;
  readonly #first: ContainerProcess;
  readonly #all = new Set<ContainerProcess>();
  #shell: ContainerShell | undefined;
  #isPaused = false;

  /** Throws an error with a message for users. */
  constructor(options: ProcessesOptions) {
    const { spec, image, container } = options;
    this.#options = options;
    this.#files = container === undefined ? image.files : image.files.forProcess(options.newCalls());
    const { argv, program, env, stopSignal, user = spec.user } = this.#plan();
    this.#user = user;
    this.#files.user = this.#userOf(user);
    const isInit = container === undefined && spec.sharesProcesses !== true;
    const request = { args: argv, env, workingDirectory: this.#files.workingDirectory, pid: 1, isInit };
    const launch = program === null ? this.#launchShell(request) : this.#launch({ ...request, program }, this.#files);
    this.stopSignal = stopSignal;
    this.isServer = image.content.type === 'shell' && image.content.server !== null;
    this.#first = this.#spawn(launch, request, this.#files, {
      output: (stream, bytes) => this.#output(launch, stream, bytes),
      exited: (exitCode) => {
        for (const other of this.#all) other.signal('SIGKILL');
        options.exited(exitCode);
      },
    });
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    for (const { loop } of this.#all) loop.setPaused(isPaused);
  }

  /** Signals the first process, from outside of the container. */
  signal(name: string): SignalEffect {
    const shell = this.#shell;
    if (shell === undefined || name === 'SIGKILL') return this.#first.signal(name);
    this.#first.loop.post(() => shell.bell.ring());
    return shell.signal(name);
  }

  /** Without a program, the shell runs `argv`. Otherwise these are its arguments. */
  #plan(): Pick<Request, 'env' | 'user'> & {
    argv: readonly string[];
    program: Request['program'] | null;
    stopSignal: string;
  } {
    const { spec, image } = this.#options;
    if (image.content.type === 'project') {
      const plan = planContainer(image.content, spec, (path) => this.#files.textIfFile(path));
      const launch = checkedLaunch(plan);
      return launch.type === 'module'
        ? { ...plan, argv: launch.args, program: launch }
        : { ...plan, argv: launch.argv, program: null };
    }
    const plan = planShellImage(image.content, spec);
    if (plan.type === 'refused') throw new Error(`cannot run the command: ${plan.message}`);
    const ofImage = variablesOfImage(image.content.server, image.name);
    const own = { env: environmentOf(spec, imagePath, '/root', ofImage), stopSignal: 'SIGTERM' };
    if (!plan.isServer) return { ...own, argv: plan.argv, program: null };
    return { ...own, argv: plan.argv.slice(1), program: { type: 'server', name: baseName(plan.argv[0] ?? '') } };
  }

  #userOf(user: PodUser): ContainerUser {
    const { image, world } = this.#options;
    const place = image.content.type === 'project' ? image.content.project.place : null;
    return new ContainerUser(user, place, (line, path) => {
      const { name, reason: text } = ownerDoubt(must(place?.facts, 'only a Dockerfile has lines'), line, path);
      world.simulation.defer(() => world.simulation.onLeak({ type: 'notice', name, caller: name, text }));
    });
  }

  #launch(request: Request, files: ContainerFiles, input?: () => Promise<Uint8Array | null>): Launch {
    const { world, node, address, spec, image, note } = this.#options;
    const { content } = image;
    const { program, env, workingDirectory } = request;
    if (program.type === 'module') {
      const { project } = must(content.type === 'project' ? content : null, 'only a project has modules');
      const start = startOfModule(project, program, request, (path) => files.textIfFile(path));
      warnOfNodeFlags(start.flags);
      return { start };
    }
    const own = content.type === 'shell' ? content.server : null;
    const isTool = serverOfTool(program.name, own) !== null;
    const [tool = '', ...args] =
      isTool || own === null ? [program.name, ...request.args] : entryPointOf(own, request.args, env);
    const server = serverOfTool(tool, own);
    if (server === null) throw new Error(`the entry point of the image runs only ${own?.tools.join(' and ')} here`);
    const place = { image: server === own ? image.name : null, address, workingDirectory, node, podUid: spec.podUid };
    return {
      ...world.servers.launch({ server, tool, args, env, note, files, ...place, ...(input && { input }) }),
      isServer: true,
      startsAtOnce: serverClients.includes(tool),
    };
  }

  #launchShell({ args, env, workingDirectory, isInit }: Omit<Request, 'program'>): Launch {
    const { spec, address, image, container } = this.#options;
    const { content } = image;
    const project = content.type === 'project' ? content.project : null;
    const read = (path: string): string | null => this.#files.textIfFile(path);
    const later = (run: () => unknown): void => this.#afterShell(run);
    const ownProgram = async (): Promise<OwnProgram> => {
      const { simulatedShell } = await import('./simulated-shell.ts');
      return (modules) => {
        const shell = simulatedShell({ ...spec, args, workingDirectory, user: this.#user }, address, modules, {
          env,
          signals: container !== undefined ? 'exec' : isInit ? 'init' : 'shared',
          dialect: content.type === 'project' ? content.project.dialect : content.dialect,
          init: container && { signal: (name) => (later(() => container.signal(name)), 'handled') },
          viewAt: project && ((folder) => viewOf(project, folder, read)),
          serverCommands: serverCommandsOf(content.type === 'shell' ? content.server : null),
          start: (request, events) => this.#startChild(request, events),
          unsupported: (text) => this.#reportObstacle(text),
        });
        this.#shell = shell;
        // A loop without waits must let the virtual time pass.
        return shell.run(() => shell.bell.wait(1));
      };
    };
    return { start: ownStart(args, env, workingDirectory), ownProgram, startsAtOnce: true };
  }

  /** The container often ends right after this. */
  #reportObstacle(text: string): void {
    const { simulation } = this.#options.world;
    simulation.defer(() => unscoped(() => simulation.onLeak(obstacleLeak(text))));
  }

  /** Carries out a call of the shell in the next event, after its blocking calls. */
  #afterShell(run: () => unknown): void {
    const { simulation } = this.#options.world;
    this.#files.calls.mainThread.afterCalls(() => simulation.defer(() => this.#all.has(this.#first) && unscoped(run)));
  }

  #startChild(request: ChildRequest, events: ChildEvents): ChildProcess {
    const toShell = (run: () => void): void => this.#first.loop.post(run);
    let child: ContainerProcess | undefined;
    let launch: Launch | undefined;
    const listener: Listener = {
      output: (stream, bytes) => {
        const inherited = request.inherits[stream];
        if (inherited === null) toShell(() => events.output(stream, bytes));
        else this.#output(launch, inherited, bytes);
      },
      wantsInput: () => toShell(events.wantsInput),
      exited: (exitCode) => toShell(() => events.exited(exitCode)),
    };
    this.#afterShell(() => {
      const files = this.#files.forProcess(this.#options.newCalls(), request.workingDirectory);
      files.user = this.#userOf(request.user ?? this.#user);
      try {
        launch = this.#launch(request, files, async () => child?.read() ?? null);
        child = this.#spawn(launch, request, files, listener);
      } catch (error) {
        const text = (error as Error).message;
        this.#reportObstacle(text);
        listener.output('stderr', Buffer.from(`${text}\n`));
        listener.exited(1);
      }
    });
    return {
      input: (bytes) => this.#afterShell(() => child?.input(bytes)),
      signal: (name) => {
        this.#afterShell(() => child?.signal(name));
        return child?.effectOf(name) ?? 'ends';
      },
    };
  }

  #spawn(
    launch: Launch,
    { pid, isInit }: Pick<Request, 'pid' | 'isInit'>,
    files: ContainerFiles,
    listener: Listener,
  ): ContainerProcess {
    const { world, spec, threw, newLoop, note } = this.#options;
    const process: ContainerProcess = new ContainerProcess({
      spec: { ...spec, user: files.user.current },
      ...launch,
      files,
      pid,
      // A server has its handlers from the start.
      isInit: isInit && launch.isServer !== true,
      threw,
      startMs: spec.image === null || launch.startsAtOnce ? 0 : world.starts.begin(spec.image),
      loaded: (startMs) => note('load', `its code after ${startMs} ms`),
      ...newLoop(),
      ...listener,
      exited: (exitCode) => {
        this.#all.delete(process);
        launch.ended?.();
        listener.exited(exitCode);
      },
    });
    this.#all.add(process);
    if (this.#isPaused) process.loop.setPaused(true);
    return process;
  }

  #output(launch: Launch | undefined, stream: 'stdout' | 'stderr', bytes: Uint8Array): void {
    // A server says itself what belongs into a trace.
    if (launch?.isServer !== true) this.#options.note('log', Buffer.from(bytes).toString().trimEnd());
    this.#options.output(stream, bytes);
  }
}
