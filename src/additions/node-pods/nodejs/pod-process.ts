/**
 * The rules that make the module of a `worker` container behave like a Node.js process, both on a thread and in
 * simulation: how signals are delivered, and whether its default export is a main function.
 */
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { parseEnv } from 'node:util';
import { ignoredByNode } from '../../shell/interpreter/process.ts';

/** Only at the top level, because the packages in a bundle can have guards of their own. */
const mainGuard =
  /^if ?\(.*(require\.main ?===? ?module|module ?===? ?require\.main|import\.meta\.main|!module\.parent)\b/m;
const numbers: Readonly<Record<string, number>> = constants.signals;

export interface SignalTarget {
  readonly events: NodeJS.EventEmitter;
  /** Ends the process at once, without its `exit` listeners. */
  readonly die: (exitCode: number) => void;
}

/** Returns the name of a signal, or null for 0, which only asks whether a process exists. */
export function signalName(signal: string | number = 'SIGTERM'): string | null {
  if (signal === 0) return null;
  const name = Object.keys(numbers).find((each) => each === signal || numbers[each] === signal);
  if (name !== undefined) return name;
  throw Object.assign(new TypeError(`Unknown signal: ${signal}`), { code: 'ERR_UNKNOWN_SIGNAL' });
}

export function isFatal(signal: string, events: NodeJS.EventEmitter): boolean {
  return signal === 'SIGKILL' || (events.listenerCount(signal) === 0 && !ignoredByNode.test(signal));
}

/** PID 1 ignores a SIGTERM without a handler, also when it raises the signal itself at the end of its shutdown. */
export function isUnhandledSigterm(signal: string, events: NodeJS.EventEmitter): boolean {
  return signal === 'SIGTERM' && events.listenerCount(signal) === 0;
}

export function deliverSignal(signal: string, { events, die }: SignalTarget): void {
  if (isFatal(signal, events)) die(128 + (numbers[signal] ?? 0));
  else events.emit(signal, signal, numbers[signal]);
}

/**
 * Returns the default export of the module at `url` if it is a function for the container. A class, an app and a
 * request handler are not, and a module that asks whether it is the main one has started itself.
 */
export function mainFunctionOf(
  { default: main }: { readonly default?: unknown },
  url: string,
): ((container: never) => unknown) | undefined {
  if (typeof main !== 'function' || 'listen' in main || /^class\b/.test(String(main))) return undefined;
  const takesContainer = main.length <= 1 || main.name === 'main' || /^[^(]*\(\s*container\b/.test(String(main));
  return takesContainer && !hasMainGuard(url) ? (main as (container: never) => unknown) : undefined;
}

/** Returns `process.loadEnvFile` for the files of a container. The real one reads those of the machine. */
export function envFileLoader(files: { readonly readFileSync: typeof readFileSync }): typeof process.loadEnvFile {
  return (path = '.env') => {
    for (const [name, value] of Object.entries(parseEnv(files.readFileSync(path, 'utf8')))) process.env[name] ??= value;
  };
}

function hasMainGuard(url: string): boolean {
  return url.startsWith('file:') && mainGuard.test(readFileSync(new URL(url), 'utf8'));
}
