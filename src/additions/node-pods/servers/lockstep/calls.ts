/**
 * The system calls that a real server forwards to this process when it runs in lockstep, which means that a preloaded
 * library lets it run only between a reply and its next call. library/lockstep.h describes the protocol, and has the
 * same numbers.
 */
import { constants } from 'node:os';

export const callNames = [
  'hello',
  'idle',
  'collect',
  'refresh',
  'pipe',
  'read',
  'write',

  'open',
  'seek',
  'stat',
  'truncate',
  'sync',
  'rename',
  'unlink',
  'mkdir',
  'rmdir',
  'chmod',
  'chdir',
  'cwd',
  'list',
  'socket',
  'bind',
  'listen',
  'accept',
  'connect',
  'name',
  'error',
  'resolve',
  'send',
  'option',
  'shutdown',
  'close',
  'fork',
  'gone',
  'remark',
  'refused',
  'exit',
] as const;

/** These get no reply. */
export const postedCalls: ReadonlySet<string> = new Set(callNames.slice(callNames.indexOf('send')));

export interface Call {
  readonly name: (typeof callNames)[number];
  /** 0 for the main thread of the first process. */
  readonly task: number;
  readonly pid: number;
  /** Mostly a handle, or 0 if `bytes` is a path. */
  readonly a: number;
  readonly b: number;
  readonly c: number;
  readonly bytes: Buffer;
}

/** A negative number is an error. The result for bytes is their length. */
export type Answer = number | Uint8Array;

/** What a descriptor of the program stands for. */
export interface Resource {
  /** The sum of its `events`. */
  events(): number;
  /** Can also throw, or reject with, the error of a system call. */
  handle(call: Call): Answer | Promise<Answer>;
  close(): void;
}

export const { errno } = constants;
/** Those of poll(2). */
export const events = { readable: 1, writable: 4, error: 8, hangUp: 16, inputEnded: 0x2000 } as const;
export const killedExitCode = 137;

/** Rethrows an error that is none of a system call. */
export function errorNumberOf(error: unknown): number {
  const number = (errno as Record<string, number | undefined>)[(error as NodeJS.ErrnoException).code ?? ''];
  if (number === undefined) throw error;
  return number;
}

export function doubles(values: readonly number[]): Uint8Array {
  return new Uint8Array(new Float64Array(values).buffer);
}

/** Returns 0, the result of a call that has succeeded, whatever its argument is. */
export function done(_result?: unknown): number {
  return 0;
}
