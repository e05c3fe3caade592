/**
 * Runs the commands of `exec` in a fake container, with the built-in shell and its tools, and with files in memory.
 * Other commands exit with 127, as if the image did not have them.
 */

import type { WallMs } from '../../../base/brand.ts';
import { LineDiscipline, type TerminalEvent, withCarriageReturns } from '../../../base/line-discipline.ts';
import { Random } from '../../../base/random.ts';
import type { SessionItem } from '../../../kubernetes/protocol/runtime.ts';
import { sessionChunkBytesMax } from '../../../kubernetes/protocol/session.ts';
import type { SessionProgram } from '../../../node/containers/fake/session-program.ts';
import { shellStepsPerTurn } from '../../../node/kubelet/limits.ts';
import type { ClockReading } from '../../../runtime/actor/input.ts';
import type { Files } from '../interpreter/files.ts';
import { Interpreter } from '../interpreter/interpreter.ts';
import { exitCodeOf } from '../interpreter/sh.ts';
import { ShellState } from '../interpreter/shell-state.ts';
import { type ShellUser } from '../interpreter/shell-user.ts';
import { bytesOf, Source, type Writer } from '../interpreter/streams.ts';
import { Tasks } from '../interpreter/task-runner.ts';
import { type Job, type Task } from '../interpreter/tasks.ts';
import { Interrupted, type Machine } from '../interpreter/tool.ts';
import { findTool } from '../interpreter/tools/index.ts';
import { shellVariables } from './command.ts';
import { networkTool } from './network-tools.ts';

export interface ShellContext {
  readonly hostname: string;
  readonly address: string;
  /** The command line of the container. */
  readonly command: readonly string[];
  readonly env: readonly { readonly name: string; readonly value: string }[];
  readonly user: ShellUser;
  /** Relative paths begin at the working directory. */
  readonly files: Files;
}

const inputBytesMax = 64 * 1024;
const notFoundExitCode = 127;
const runtimeAdvice =
  'This container is fake, so it has only a built-in shell and its tools. To run the programs of an image, ' +
  'start the cluster with --runtime containers.\n';
/** The simulated time that a busy command needs for the steps of one turn. */
const busyMs = 1;

export class SimulatedShell implements SessionProgram {
  readonly #tty: LineDiscipline | null;
  readonly #output: SessionItem[] = [];
  readonly #tasks = new Tasks(0);
  readonly #job: Job<number>;
  /** The input that was not read yet. Null stands for Ctrl-D, which ends only the command that is reading. */
  readonly #input: (Uint8Array | null)[] = [];
  #isInputEnded: boolean;
  #wallMs = 0 as WallMs;
  /** The time at which it can continue after it has used all steps of its turn. */
  #busyUntilMs = 0;

  constructor(
    command: readonly string[],
    { tty, stdin }: { readonly tty: boolean; readonly stdin: boolean },
    context: ShellContext,
  ) {
    this.#tty = tty ? new LineDiscipline() : null;
    this.#isInputEnded = !stdin;
    const { files, env, hostname } = context;
    const variables = shellVariables(env, hostname, files.folder);
    const streams = {
      stdin: new Source(() => this.#read()),
      stdout: this.#writer('stdout'),
      stderr: this.#writer('stderr'),
    };
    const machine = this.#machine(context, tty && stdin);
    const shell = new Interpreter(new ShellState(variables, files, 'sh', []), machine, streams);
    this.#job = this.#tasks.start(run(shell, command));
  }

  get dueAtMs(): number {
    if (this.#output.length > 0 || this.#job.isOver) return 0;
    return this.#busyUntilMs > 0 ? this.#busyUntilMs : this.#tasks.dueAtMs;
  }

  get wantsInput(): boolean {
    const unreadBytes = this.#input.reduce((sum, bytes) => sum + (bytes?.length ?? 1), 0);
    return this.#output.length === 0 && unreadBytes < inputBytesMax;
  }

  write(bytes: Uint8Array, isEnd: boolean): void {
    if (this.#tty === null) this.#receive({ type: 'input', bytes });
    else {
      const { echo, events } = this.#tty.type(bytes, isEnd);
      this.#echo(echo);
      for (const event of events) this.#receive(event);
    }
    this.#isInputEnded ||= isEnd;
  }

  read({ monotonicMs, wallMs }: ClockReading): SessionItem | null {
    this.#wallMs = wallMs;
    if (this.#output.length === 0 && !this.#job.isOver && monotonicMs >= this.#busyUntilMs) {
      const goesOn = this.#tasks.run(monotonicMs, shellStepsPerTurn);
      this.#busyUntilMs = goesOn ? monotonicMs + busyMs : 0;
    }
    const said = this.#output.shift();
    if (said !== undefined) return said;
    if (!this.#job.isOver) return null;
    this.#tasks.cancel();
    return { type: 'exited', exitCode: exitCodeOf(this.#job) };
  }

  #echo(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; at += sessionChunkBytesMax) {
      this.#output.push({ type: 'stdout', bytes: bytes.slice(at, at + sessionChunkBytesMax) });
    }
  }

  #receive(event: TerminalEvent): void {
    if (event.type === 'interrupt') {
      this.#input.length = 0;
      this.#job.interrupt(new Interrupted());
    } else if (event.type === 'endOfFile') this.#input.push(null);
    else if (event.bytes.length > 0) this.#input.push(event.bytes);
  }

  *#read(): Task<Uint8Array | null> {
    const hasArrived = (): boolean => this.#input.length > 0 || this.#isInputEnded;
    while (!hasArrived()) yield { isOver: hasArrived };
    return this.#input.shift() ?? null;
  }

  /**
   * Returns a writer. Each write waits until the client has read the previous output. A terminal has a single stream,
   * with a carriage return before each newline.
   */
  #writer(stream: 'stdout' | 'stderr'): Writer {
    const output = this.#output;
    const isTerminal = this.#tty !== null;
    return {
      *write(chunk) {
        const bytes = isTerminal ? withCarriageReturns(bytesOf(chunk)) : bytesOf(chunk);
        for (let at = 0; at < bytes.length; at += sessionChunkBytesMax) {
          if (output.length > 0) yield { isOver: () => output.length === 0 };
          output.push({ type: isTerminal ? 'stdout' : stream, bytes: bytes.slice(at, at + sessionChunkBytesMax) });
        }
      },
    };
  }

  #machine({ hostname, address, command, user }: ShellContext, tty: boolean): Machine {
    const random = new Random(1, hostname, ...command);
    return {
      hostname,
      address,
      command,
      tty,
      release: 'threemaster simulated',
      user,
      tasks: this.#tasks,
      wallMs: () => this.#wallMs,
      random: (length) => Uint8Array.from({ length }, () => random.integer(0, 255)),
      tool: networkTool,
      unsupported: () => {},
      // Traps for SIGTERM are ignored, because the fake runtime alone decides when a container ends.
      onTerminate: () => {},
    };
  }
}

function* run(shell: Interpreter, command: readonly string[]): Task<number> {
  const exitCode = yield* shell.runAlone(command);
  const isMissing = exitCode === notFoundExitCode && findTool(shell.machine, command[0] ?? '') === undefined;
  if (isMissing && shell.machine.tty) yield* shell.streams.stderr.write(runtimeAdvice);
  return exitCode;
}
