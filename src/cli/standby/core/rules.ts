/**
 * The rules of `threemaster prewarm`, which keeps a standby process waiting with warm code so that the next cluster
 * starts sooner: when a command may hand its start over to that process, when the next one is launched, and how such a
 * command ends.
 */
import type { Variables } from './fingerprint.ts';

/** How Node.js was started. */
export interface NodeStart {
  readonly hasProc: boolean;
  /** The options before the name of the program. */
  readonly options: readonly string[];
  readonly variables: Variables;
}

/** Returns why a process neither uses a waiting process nor starts one, or null. */
export function blockerOfStandby({ hasProc, options, variables }: NodeStart): string | null {
  // Other systems do not show the limits and the sandbox of a process, so two processes cannot be compared.
  if (!hasProc) return 'it works on Linux only';
  if (variables['THREEMASTER_STANDBY'] === 'off') return 'THREEMASTER_STANDBY is off';
  // A debugger or a profiler is meant for the process that the user has started.
  if (options.length > 0) return `Node.js has the option ${options[0]}`;
  const [tool] = /--(inspect|[\w-]*prof)\b/.exec(variables['NODE_OPTIONS'] ?? '') ?? [];
  return tool === undefined ? null : `NODE_OPTIONS has the option ${tool}`;
}

/** These paths lead to other files in each process. A shell makes them for `<(command)`. */
const pathOfProcess = /(^|=)\/(dev\/(fd\/|std|tty)|proc\/(thread-)?self\/)/;

/** Returns whether a command line is offered to a waiting process. That process parses it, and can refuse it. */
export function mayHandOver(words: readonly string[]): boolean {
  const [first = ''] = words;
  // Options without a command belong to the demo.
  const startsCluster = first === 'start' || first === 'demo' || first.startsWith('--');
  return startsCluster && !words.some((word) => pathOfProcess.test(word));
}

/** An idle cluster of three masters uses less than a tenth of a processor. */
const quietShare = 0.2;

/** Returns whether a cluster has so little work that another process can warm up beside it. */
export function isQuiet(processorMs: number, elapsedMs: number): boolean {
  return processorMs < elapsedMs * quietShare;
}

/** What a command knows when its connection with the process of the cluster has closed. */
export interface Disconnection<Signal> {
  /** The process has printed something, so the start has begun. */
  readonly hasPrinted: boolean;
  /** The log of the cluster if it is detached, or null. */
  readonly logPath: string | null;
  /** Null if a signal has ended the process. */
  readonly exitCode: number | null;
  /** The last signal that the command has passed on, or null. */
  readonly signal: Signal | null;
}

export type Ending<Signal> =
  /** The command starts the cluster itself. */
  | { readonly type: 'startHere' }
  | { readonly type: 'exit'; readonly code: number }
  /** The command exits with the code that shells use for this signal. */
  | { readonly type: 'cancelled'; readonly signal: Signal }
  /** The command ends by this signal. */
  | { readonly type: 'die'; readonly signal: Signal | 'SIGKILL' }
  | { readonly type: 'failed'; readonly message: string };

/** Returns how a command ends, which is how it would have ended without a waiting process. */
export function endingOf<Signal>({ hasPrinted, logPath, exitCode, signal }: Disconnection<Signal>): Ending<Signal> {
  if (!hasPrinted && signal === null) return { type: 'startHere' };
  if (logPath === null) {
    return exitCode === null ? { type: 'die', signal: signal ?? 'SIGKILL' } : { type: 'exit', code: exitCode };
  }
  if (signal !== null) return { type: 'cancelled', signal };
  return { type: 'failed', message: earlyEndText(exitCode === null ? 'a signal' : `exit code ${exitCode}`, logPath) };
}

/** Returns the error for a detached process that has ended before its cluster was ready. */
export function earlyEndText(cause: string, logPath: string): string {
  return `the process of the cluster ended with ${cause}; see its log in ${logPath}`;
}
