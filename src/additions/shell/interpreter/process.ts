/**
 * A process of the built-in shell: a pid, a signal handler and an exit code. It is no process of the operating system,
 * but wraps a task (the generator that runs a command), so that a signal can end the task. Models signal(7) and
 * pid_namespaces(7).
 */
import type { ShellUser } from './shell-user.ts';
import type { Task, Wait } from './tasks.ts';

/** The outcome of a signal in the process that has finally received it. */
export type SignalEffect = 'handled' | 'ends' | 'ignoredByInit' | 'endsShell' | 'ignoredByShell' | 'endsLauncher';

/** The signals 1 to 31 of Linux, in order. */
export const signalNames: readonly string[] =
  'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS'.split(
    ' ',
  );
export const ignoredByNode = /^SIG(?:CHLD|CONT|URG|WINCH|PIPE|USR1)$/;
const harmless = /^SIG(?:CHLD|CONT|URG|WINCH)$/;

/** Returns a name such as SIGTERM for `TERM`, `sigterm` or `15`, or null. */
export function signalNamed(text: string): string | null {
  const name = /^\d+$/.test(text) ? signalNames[Number(text) - 1] : text.toUpperCase().replace(/^SIG/, '');
  return name !== undefined && signalNames.includes(name) ? `SIG${name}` : null;
}

/** Returns the exit code that shells use for a program that a signal has ended. */
export function exitCodeAfter(signal: string): number {
  return 129 + signalNames.indexOf(signal.slice('SIG'.length));
}

export class Process {
  readonly pid: number;
  /** The first process of a PID namespace gets only the signals for which it has a handler. */
  readonly isInit: boolean;
  /** The handler of its current program. It returns null for a signal that has its default effect. */
  handler: ((signal: string) => SignalEffect | null) | null = null;
  /** The signals that have no default effect, as after `trap '' TERM`. Children and later programs inherit this. */
  ignored = new Set<string>();
  program: 'shell' | 'tool' | 'external' = 'tool';
  /** Undefined for the user of the container. */
  user: ShellUser | undefined;
  readonly #table: Map<number, Process>;
  #exitCode: number | null = null;

  /** The process is listed in `table`, by its pid, while `run` is in progress. */
  constructor(pid: number, table: Map<number, Process> = new Map(), isInit = false) {
    this.pid = pid;
    this.isInit = isInit;
    this.#table = table;
  }

  /** Delivers a signal. This only records its effect and resumes no task, so it can be called at any time. */
  signal(name: string): SignalEffect {
    const effect = this.handler?.(name) ?? null;
    if (effect !== null) return effect;
    if (harmless.test(name) || this.ignored.has(name)) return 'handled';
    if (this.isInit) return this.program === 'shell' ? 'ignoredByShell' : 'ignoredByInit';
    this.exit(exitCodeAfter(name));
    return this.program === 'shell' ? 'endsShell' : 'ends';
  }

  /** Ends the process when its task continues. */
  exit(code: number): void {
    this.#exitCode ??= code;
  }

  /** Runs a task as this process, until it returns or a signal ends it. */
  *run(task: Task<number>): Task<number> {
    const isOutermost = !this.#table.has(this.pid);
    this.#table.set(this.pid, this);
    try {
      let resume = (): IteratorResult<Wait, number> => task.next();
      while (this.#exitCode === null) {
        const { done, value } = resume();
        if (done === true) return value;
        try {
          yield { ...value, isOver: () => this.#exitCode !== null || value.isOver() };
          resume = () => task.next();
        } catch (error) {
          resume = () => task.throw(error);
        }
      }
      return this.#exitCode;
    } finally {
      if (isOutermost) this.#table.delete(this.pid);
      task.return(0);
    }
  }
}
