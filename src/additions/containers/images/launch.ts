/**
 * Decides what a container starts under the runtime `worker`: a JavaScript module of the image, or a tool of the
 * built-in shell. Linux binaries are not supported. Models how Kubernetes combines `command` and `args` with Entrypoint
 * and Cmd.
 */
import type { ImageConfig } from './manifest.ts';
import { type Refusal, refused, splitNodeArguments } from './node-options.ts';

/** The `command` and `args` of the pod. If they are empty, those of the image are used. */
export interface LaunchRequest {
  readonly command: readonly string[];
  readonly args: readonly string[];
}

export type Launch =
  /** `path` is relative to the working directory. */
  | {
      readonly type: 'module';
      readonly path: string;
      readonly args: readonly string[];
      readonly execArgv: readonly string[];
    }
  /** A name or a path. It can be a script of the image or a tool. */
  | { readonly type: 'command'; readonly argv: readonly string[] }
  | Refusal;

/** The default PATH of a container, if neither its image nor its pod sets one. */
export const imagePath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

const modulePath = /\.[cm]?js$/;
const nodeNames = new Set(['node', 'nodejs']);
/** The entry point of the official Node.js images. It only runs its arguments. */
const passingScript = 'docker-entrypoint.sh';

/** Combines the command line of the pod with that of the image. */
export function commandLineOf({ entrypoint, command }: ImageConfig, asked: LaunchRequest): readonly string[] {
  const start = asked.command.length > 0 ? asked.command : entrypoint;
  const rest = asked.args.length > 0 ? asked.args : asked.command.length > 0 ? [] : command;
  return [...start, ...rest];
}

/** Returns how to start the command line of a pod and its image. */
export function planLaunch(config: ImageConfig, asked: LaunchRequest): Launch {
  return launchOf(commandLineOf(config, asked));
}

/** Returns how to start a command line. */
export function launchOf(argv: readonly string[]): Launch {
  const [name, ...args] = argv;
  if (name === undefined) return refused('the image names no program, and the pod no command');
  if (baseName(name) === passingScript && args.length > 0 && startsNode(args[0] ?? '')) return launchOf(args);
  if (modulePath.test(name)) return { type: 'module', path: name, args, execArgv: [] };
  return isNode(name) ? splitNodeArguments(args) : { type: 'command', argv };
}

/**
 * Returns how to start a script of the image, by its first line. Returns null if it is not a script, or if its
 * interpreter is not supported.
 */
export function launchOfScript(firstLine: string, path: string, args: readonly string[]): Launch | null {
  const words = /^#!\s*(.+)$/.exec(firstLine.trimEnd())?.[1]?.split(/\s+/) ?? [];
  const [first = '', ...rest] = words;
  const interpreter = baseName(baseName(first) === 'env' ? (rest.find((word) => !word.startsWith('-')) ?? '') : first);
  if (nodeNames.has(interpreter)) return { type: 'module', path, args, execArgv: [] };
  if (interpreter === 'sh' || interpreter === 'bash' || interpreter === 'ash') {
    return { type: 'command', argv: ['sh', path, ...args] };
  }
  return null;
}

/** Returns the error message for a binary. */
export function noBinaries(name: string): string {
  return `exec: "${name}": the runtime "worker" runs JavaScript modules (node FILE, or FILE.js) and tools of its own shell; it cannot run Linux binaries`;
}

export function isNode(name: string): boolean {
  return nodeNames.has(baseName(name));
}

function startsNode(name: string): boolean {
  return isNode(name) || modulePath.test(name);
}

export function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
