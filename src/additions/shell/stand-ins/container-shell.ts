/**
 * Runs the built-in shell as the first process of a container or of a `kubectl exec`, on a worker thread or in a
 * simulation. The shell runs its own tools itself, and asks its `ShellHost` to start other programs, such as `node`, as
 * child processes. This class also delivers signals to these processes.
 */
import type { ChildEvents, ShellStartup } from '../../../kubernetes/ports/container-thread.ts';
import { ContainerPrograms, type ProgramsHost } from '../../containers/images/container-programs.ts';
import type { Container } from '../../node-pods/container/container.ts';
import type { Files } from '../interpreter/files.ts';
import { Interpreter } from '../interpreter/interpreter.ts';
import { Process, type SignalEffect } from '../interpreter/process.ts';
import { ShellState } from '../interpreter/shell-state.ts';
import type { Streams } from '../interpreter/streams.ts';
import type { AsyncTool } from './async-tool.ts';
import { drive, ShellMachine } from './shell-driver.ts';

export interface ShellHost extends Omit<ProgramsHost, 'streams'>, Pick<ShellStartup, 'env' | 'signals'> {
  readonly container: Container;
  readonly files: Files;
  readonly tools: Readonly<Record<string, AsyncTool>>;
}

export class ContainerShell extends ShellMachine {
  readonly programs: ContainerPrograms;
  readonly #host: ShellHost;
  readonly #streams: Streams;
  readonly #first: Process;
  /** The handler of the last trap for SIGTERM. */
  #trap: (() => void) | null = null;

  constructor(host: ShellHost) {
    super(host.container, host.tools);
    this.#host = host;
    this.#streams = this.streams();
    // An exec gets a new process id, because PID 1 is the container's main process.
    this.#first =
      host.signals !== 'exec' ? new Process(1, this.tasks.processes, host.signals === 'init') : this.tasks.fork();
    this.programs = new ContainerPrograms({
      ...host,
      streams: this.#streams,
      start: (request, events) => host.start(request, this.#ringing(events)),
    });
  }

  /** Resolves with the exit code of the first process. `pause` lets other work run between long series of commands. */
  run(pause?: () => Promise<unknown>): Promise<number> {
    const { env, files, container } = this.#host;
    const state = Object.assign(new ShellState(env, files, 'sh', []), { ownProcess: this.#first });
    const shell = new Interpreter(state, this, this.#streams);
    return drive(this, this.#first.run(shell.runFirst(container.args)), container.stdin.hold, pause);
  }

  /** Signals the first process. This does not run any shell task, so the caller must wake them with `bell.ring()`. */
  signal(name: string): SignalEffect {
    if (this.#host.signals !== 'gentle') return this.#first.signal(name);
    const external = [...this.tasks.processes.values()].filter(({ program }) => program === 'external');
    if (name === 'SIGTERM' && this.#trap !== null) this.#trap();
    else for (const process of external.length > 0 ? external : [this.#first]) process.signal(name);
    return 'handled';
  }

  override onTerminate(handler: (() => void) | null): void {
    this.#trap = handler;
  }

  override unsupported(problem: string): void {
    this.#host.unsupported(problem);
  }

  #ringing(events: ChildEvents): ChildEvents {
    const ringing =
      <Args extends unknown[]>(call: (...args: Args) => void) =>
      (...args: Args): void => {
        call(...args);
        this.bell.ring();
      };
    return { output: ringing(events.output), wantsInput: ringing(events.wantsInput), exited: ringing(events.exited) };
  }
}
