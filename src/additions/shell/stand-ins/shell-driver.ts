/**
 * Runs the built-in shell on a container's worker thread. The shell's commands are tasks, which are generators that
 * yield while they wait. `drive` resumes them, and sleeps until the next one is due or the machine's `bell` announces
 * input or a signal. `ShellMachine` gives the shell the container's streams, clock and additional tools.
 */
import { randomFillSync } from 'node:crypto';
import { setImmediate as turn } from 'node:timers/promises';
import type { WallMs } from '../../../base/brand.ts';
import type { Container } from '../../node-pods/container/container.ts';
import { exitCodeOf } from '../interpreter/sh.ts';
import { type ShellUser } from '../interpreter/shell-user.ts';
import { Source, type Streams, writerTo } from '../interpreter/streams.ts';
import { Tasks } from '../interpreter/task-runner.ts';
import { type Task } from '../interpreter/tasks.ts';
import { Interrupted, type Machine, type Tool } from '../interpreter/tool.ts';
import { type AsyncTool, asTask, type ToolHost } from './async-tool.ts';
import { ConditionVariable } from './condition-variable.ts';

const stepsPerTurn = 1_000;

/** Runs a command and the tasks that it starts, and resolves with its exit code. Ctrl-C interrupts it. */
export async function drive(
  machine: ShellMachine,
  task: Task<number>,
  hold: (isWaiting: boolean) => void,
  pause: () => Promise<unknown> = turn,
): Promise<number> {
  const { tasks, bell } = machine;
  const job = tasks.start(task);
  const interrupt = (): void => {
    job.interrupt(new Interrupted());
    bell.ring();
  };
  if (machine.tty) process.on('SIGINT', interrupt);
  for (;;) {
    const goesOn = tasks.run(performance.now(), stepsPerTurn);
    if (job.isOver) return exitCodeOf(job);
    if (goesOn) await pause();
    else {
      // Input and signals do not keep the thread alive, so this call does.
      hold(true);
      await bell.wait(tasks.dueAtMs - performance.now());
      hold(false);
    }
  }
}

/** The interface of the built-in shell to its container. */
export class ShellMachine implements Machine, ToolHost {
  readonly hostname: string;
  readonly address: string;
  readonly command: readonly string[];
  readonly tty: boolean;
  readonly release = 'threemaster worker';
  readonly user: ShellUser;
  readonly tasks = new Tasks(performance.now());
  readonly bell = new ConditionVariable();
  readonly container: Container;
  readonly #tools: Readonly<Record<string, AsyncTool>>;
  /** The handlers of programs that end by themselves when they are asked to stop. */
  readonly #asked = new Set<() => void>();
  #trap: (() => void) | null = null;

  /** `tools` are available in addition to the standard ones. */
  constructor(container: Container, tools: Readonly<Record<string, AsyncTool>>) {
    this.container = container;
    this.hostname = container.hostname;
    this.user = container.user;
    this.address = container.address;
    this.command = container.args;
    this.tty = container.tty;
    this.#tools = tools;
  }

  wallMs(): WallMs {
    return Date.now() as WallMs;
  }

  random(length: number): Uint8Array {
    return randomFillSync(new Uint8Array(length));
  }

  tool(name: string): Tool | undefined {
    const tool = toolOf(this.#tools, name);
    return tool === undefined ? undefined : (call) => asTask(this, call, tool);
  }

  unsupported(_problem: string): void {}

  onTerminate(handler: (() => void) | null): void {
    this.#trap = handler;
    this.#listen();
  }

  /**
   * Calls `handler` when the container is asked to stop, unless a trap of the shell handles that. The returned function
   * removes the handler.
   */
  onAskedToEnd(handler: () => void): () => void {
    this.#asked.add(handler);
    this.#listen();
    return () => {
      this.#asked.delete(handler);
      this.#listen();
    };
  }

  #listen(): void {
    const heard = (): void => {
      if (this.#trap === null) for (const handler of this.#asked) handler();
      else this.#trap();
      this.bell.ring();
    };
    this.container.onSignal(this.#trap === null && this.#asked.size === 0 ? null : heard);
  }

  /** Returns the streams of the container. */
  streams(): Streams {
    const { stdin, stdout, stderr } = this.container;
    stdin.onArrival(() => this.bell.ring());
    function* next(): Task<Uint8Array | null> {
      for (;;) {
        const bytes = stdin.take();
        if (bytes !== undefined) return bytes;
        yield { isOver: () => stdin.hasArrived };
      }
    }
    return {
      stdin: new Source(next),
      stdout: writerTo((bytes) => stdout.write(bytes)),
      stderr: writerTo((bytes) => stderr.write(bytes)),
    };
  }
}

/** Finds a tool by name. The name can also be a path in the root folder, where images with a single program have it. */
export function toolOf(tools: Readonly<Record<string, AsyncTool>>, name: string): AsyncTool | undefined {
  const bare = /^\/([^/]+)$/.exec(name)?.[1] ?? name;
  return Object.hasOwn(tools, bare) ? tools[bare] : undefined;
}
