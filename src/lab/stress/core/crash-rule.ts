/**
 * Decides which container crashes during a stress run have an explanation, and so are not violations: a fault, servers
 * that were still starting, or the end of another container. No fault explains an uncaught exception.
 * `../pod-crashes.ts` collects the crashes.
 */
import type { ContainerEnd } from '../../../kubernetes/protocol/container-end.ts';

export interface TimedEnd extends ContainerEnd {
  readonly atMs: number;
  /** The exception. Without one, the last error of the log with its stack, or else the last lines. */
  readonly error: string;
  /** What the error says about a connection, if anything. */
  readonly network: 'refused' | 'unclear' | undefined;
  /** The result of the test's option `classifyCrash` for it. */
  readonly ruling: 'expected' | 'violation' | undefined;
}

export interface CrashHistory {
  /** In order. */
  readonly ends: readonly TimedEnd[];
  /** The moments at which a fault began, ended, or was seen in force. */
  readonly faultsMs: readonly number[];
  /** When `setup` ended. Infinity until then. */
  readonly loadMs: number;
  /** The time that a cluster gets to recover from a fault. */
  readonly recoveryMs: number;
}

export interface JudgedCrash {
  readonly end: TimedEnd;
  /** Completes "it crashed". Null for a violation. */
  readonly explanation: string | null;
}

/** On threads, the event of a fault can arrive after the report of its effect. */
export const eventSlackMs = 250;
/** A container that crashes sooner has not come up. */
export const startupMs = 2_000;
/** A fault excuses a programming error only if that follows it at once. */
const reactionMs = 1_000;

export const whileServersStart = 'while its servers were starting';

/** Matches a line up to the name of an error, such as a logger's prefix. Causes and stack frames are indented. */
const beforeError = /^(?!\s)[^\n]*?(?=\b\w*(?:Error|Exception)(?::| \[|\]|$))/gm;
const programmingError = /^[^\n]*?\b(?:Type|Reference|Range|Syntax|Assertion)Error\b/;
const lastLinesMax = 3;
const uncaughtExitCode = 1;
/** Node.js prints its version as the last line after an uncaught exception. */
const fatalTrailer = /\n+Node\.js v\d+\.\d+\.\d+\s*$/;

/** Returns the exception that has ended a container. The runtimes that start processes only have their logs. */
export function exceptionOf({ exception, log }: ContainerEnd): string | undefined {
  return exception ?? (fatalTrailer.test(log) ? lastErrorIn(log.replace(fatalTrailer, '')) : undefined);
}

/** Returns the last error of a log with all that follows it, or else its last lines. */
export function lastErrorIn(log: string): string {
  const prefix = [...log.matchAll(beforeError)].at(-1);
  if (prefix === undefined) return log.trimEnd().split('\n').slice(-lastLinesMax).join('\n').trim();
  return log.slice(prefix.index + prefix[0].length).trim();
}

/** A program may exit as it likes when it is told to stop, but not of an exception or a programming error. */
export function isCrash(end: Omit<TimedEnd, 'ruling'>): boolean {
  // A handler may keep the process alive, but that does not undo a failed assertion.
  if (end.type === 'threw') return isProgrammingError(end);
  if (end.exception !== undefined) return true;
  if (end.type === 'stopped') return end.exitCode === uncaughtExitCode && isProgrammingError(end);
  return (
    end.type === 'unhealthy' ||
    end.type === 'notStarted' ||
    (end.type === 'exited' && (end.exitCode !== 0 || isProgrammingError(end)))
  );
}

export function keyOf({ namespace, pod, container }: ContainerEnd): string {
  return `${namespace}/${pod}/${container}`;
}

export function judgeCrashes(history: CrashHistory): readonly JudgedCrash[] {
  const judged: JudgedCrash[] = [];
  /** The ends that are nobody's mistake, and that others can suffer from. */
  const outages: TimedEnd[] = [];
  for (const end of history.ends) {
    const explanation = isCrash(end) ? explanationOf(end, outages, history) : undefined;
    if (explanation !== undefined) judged.push({ end, explanation });
    if (explanation !== null && !(end.type === 'exited' && end.exitCode === 0)) outages.push(end);
  }
  return judged;
}

function explanationOf(end: TimedEnd, outages: readonly TimedEnd[], history: CrashHistory): string | null {
  if (end.ruling !== undefined) return end.ruling === 'expected' ? 'as the test expects' : null;
  const { faultsMs, loadMs, recoveryMs } = history;
  const follows = (atMs: number, withinMs: number): boolean =>
    atMs - eventSlackMs <= end.atMs && end.atMs <= atMs + withinMs;
  const isEarly = end.network === 'refused' && end.atMs <= loadMs + recoveryMs;
  if (end.exception !== undefined)
    return isEarly && !faultsMs.some((atMs) => follows(atMs, Infinity)) ? whileServersStart : null;
  const graceMs = isProgrammingError(end) ? reactionMs : recoveryMs;
  // A broken connection can take minutes to time out, but only a process that has met the fault can have one.
  const lifeMs = end.network === undefined ? 0 : end.uptimeMs;
  if (faultsMs.some((atMs) => follows(atMs, graceMs + lifeMs))) return 'during or after a fault';
  if (isProgrammingError(end)) return null;
  if (isEarly) return whileServersStart;
  // A planned stop, as in a rollout, explains only a broken connection. Replicas do not explain each other's bugs.
  const harms = (other: TimedEnd): boolean =>
    end.network === undefined ? other.container !== end.container && isCrash(other) : keyOf(other) !== keyOf(end);
  if (outages.some((other) => harms(other) && follows(other.atMs, recoveryMs))) return 'after another container ended';
  const own = history.ends.filter((other) => keyOf(other) === keyOf(end));
  const former = own[own.indexOf(end) - 1];
  const isLoop = former !== undefined && outages.includes(former) && faultsMs.some((atMs) => follows(atMs, Infinity));
  return isLoop && end.uptimeMs < startupMs ? 'again at its restart after a fault' : null;
}

function isProgrammingError({ type, error, network }: Omit<TimedEnd, 'ruling'>): boolean {
  if (type === 'notStarted') return true;
  return type !== 'unhealthy' && network === undefined && programmingError.test(error);
}
