/** Reads from the report of a container's end whether it has crashed, and with which error. */
import type { ContainerEnd } from '../../../kubernetes/protocol/container-end.ts';

/** A container that ends sooner has not come up. */
export const startupMs = 2_000;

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

export function isProgrammingError(error: string): boolean {
  return programmingError.test(error);
}

/** A program may exit as it likes when it is told to stop, but not of an exception or a programming error. */
export function isCrash({ type, exception, exitCode, isLongRunning }: ContainerEnd, isBug: boolean): boolean {
  if (exception !== undefined || type === 'unhealthy' || type === 'notStarted') return true;
  if (type === 'stopped') return exitCode === uncaughtExitCode && isBug;
  return type === 'exited' && (exitCode !== 0 || isLongRunning || isBug);
}

export function howOf({ type, exitCode, isOutOfMemory }: ContainerEnd): string {
  if (type === 'threw') return 'had an uncaught exception';
  if (type === 'notStarted') return 'could not start';
  if (type === 'unhealthy') return 'failed its liveness or startup probe';
  return isOutOfMemory ? 'ran out of memory' : `exited with code ${exitCode}`;
}

/** Returns what the user must do before the error can mean anything about the program, or null. */
export function obstacleIn(error: string): string | null {
  const [head] = error.split('\n');
  if (error.includes('ERR_NOT_SIMULATED')) return head ?? '';
  const isMissing = /\b(ERR_)?MODULE_NOT_FOUND\b|^\w*Error\b.*: (Cannot find (module|package)|Directory import) /.test(
    error,
  );
  const [remedy = 'Install and build the project'] =
    /^(?:Did you mean to import|The image has no) .*/m.exec(error) ?? [];
  return isMissing ? `${head}. ${remedy}` : null;
}
