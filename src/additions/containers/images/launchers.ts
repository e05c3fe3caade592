/**
 * Emulates programs that only launch another program, such as npm and tini, as tools of the built-in shell of `worker`
 * containers. Each passes signals on to its child as the real one does.
 */
import { quoted } from '../../../base/shell-word.ts';
import { joinPath } from '../../shell/interpreter/paths.ts';
import type { Process } from '../../shell/interpreter/process.ts';
import type { Task } from '../../shell/interpreter/tasks.ts';
import { type Tool, type ToolCall, UnsupportedError } from '../../shell/interpreter/tool.ts';
import type { Variables } from './node-options.ts';
import { afterEntryPoint, type launcherNames, type PackageManifest, type ProjectView } from './project-launch.ts';

export interface LauncherHost {
  viewAt(folder: string): ProjectView;
  /** Runs `node` with the arguments of the call, in its process. */
  readonly node: Tool;
}

/** What a launcher does with a signal while its child runs. */
type Forward = (signal: string, child: Process, call: ToolCall) => ReturnType<NonNullable<Process['handler']>>;

type Manager = 'npm' | 'yarn' | 'pnpm';

/** Only a script that runs itself gets this far. */
const scriptDepthMax = 20;
const notAtRunTime = /^(?:-.*|install|i|ci|add|prune|rebuild|update|dlx|workspaces?|config|cache)$/;

const forwardAll: Forward = (signal, child) => child.signal(signal);
const forwardToGroup: Forward = (signal, child, { machine, ownProcess }) => {
  for (const other of machine.tasks.processes.values())
    if (other !== child && other !== ownProcess) other.signal(signal);
  return child.signal(signal);
};
const forwardStops: Forward = (signal, child) => (/^SIG(?:TERM|INT)$/.test(signal) ? child.signal(signal) : null);

export function launchersOf(host: LauncherHost): Readonly<Record<(typeof launcherNames)[number], Tool>> {
  const scripts = new PackageScripts(host);
  const tini: Tool = (call) => runInit(call, call.args[0] === '-g' || 'TINI_KILL_PROCESS_GROUP' in call.env);
  const asUser: Tool = (call) => exec(call, call.args.slice(1));
  return {
    node: host.node,
    nodejs: host.node,
    tsx: (call) => supervise(call, ['node', '--import=tsx', ...call.args], forwardStops),
    npm: (call) => scripts.run(call, 'npm', call.args),
    npx: (call) => scripts.run(call, 'npm', ['exec', ...call.args]),
    yarn: (call) => scripts.run(call, 'yarn', call.args),
    pnpm: (call) => scripts.run(call, 'pnpm', call.args),
    'cross-env': (call) => supervise(call, ['env', ...call.args], forwardStops),
    tini,
    'tini-static': tini,
    'dumb-init': (call) => runInit(call, !/^(?:-c|--single-child)$/.test(call.args[0] ?? '')),
    gosu: asUser,
    'su-exec': asUser,
    'docker-entrypoint.sh': (call) => exec(call, afterEntryPoint(call.args, host.viewAt(call.files.folder))),
  };
}

/** Runs a command in place of the caller. */
export function exec(call: ToolCall, argv: readonly string[]): Task<number> {
  return call.run(argv, call, {}, call);
}

function runInit(call: ToolCall, signalsGroup: boolean): Task<number> {
  const { args } = call;
  const end = args[0]?.startsWith('-') ? args.indexOf('--') : -1;
  const start = end < 0 ? args.findIndex((word) => !word.startsWith('-')) : end + 1;
  return supervise(call, start < 0 ? [] : args.slice(start), signalsGroup ? forwardToGroup : forwardAll);
}

function* supervise(
  call: ToolCall,
  argv: readonly string[],
  forward: Forward,
  { env = {}, folder = '.' }: { readonly env?: Variables; readonly folder?: string } = {},
): Task<number> {
  if (argv.length === 0) throw new UnsupportedError('it is given no program to run');
  const child = call.machine.tasks.fork();
  call.ownProcess.handler = (signal) => (signal === 'SIGKILL' ? null : forward(signal, child, call));
  return yield* child.run(call.run(argv, call, env, { ownProcess: child, folder }));
}

/** The version 1 of yarn, which the official image has, exits at once after it has passed SIGTERM on. */
const forwards: Readonly<Record<Manager, Forward>> = {
  npm: forwardStops,
  pnpm: forwardStops,
  yarn(signal, child, { ownProcess }) {
    if (signal !== 'SIGTERM') return null;
    child.signal(signal);
    ownProcess.exit(1);
    return 'endsLauncher';
  },
};

class PackageScripts {
  readonly #host: LauncherHost;
  #depth = 0;

  constructor(host: LauncherHost) {
    this.#host = host;
  }

  *run(call: ToolCall, manager: Manager, words: readonly string[]): Task<number> {
    if (this.#depth >= scriptDepthMax) throw new UnsupportedError('a script of package.json runs itself');
    this.#depth += 1;
    try {
      return yield* call.ownProcess.run(this.#run(call, manager, requestOf(manager, words)));
    } finally {
      this.#depth -= 1;
    }
  }

  *#run(call: ToolCall, manager: Manager, { verb, name, args, prefix, isOptional }: ScriptRequest): Task<number> {
    const view = this.#host.viewAt(prefix.startsWith('/') ? prefix : joinPath(call.files.folder, prefix));
    const found = view.package();
    const runLine = (line: string, place: Parameters<typeof supervise>[3]): Task<number> =>
      supervise(call, ['sh', '-c', line], forwards[manager], place);
    const withArguments = (line: string): string => [line, ...args.map((word) => quoted(word))].join(' ');
    const scripts = new Map(Object.entries(found?.manifest.scripts ?? {}));
    const line = verb === 'exec' ? undefined : (scripts.get(name) ?? (name === 'start' ? 'node server.js' : undefined));
    const isBin =
      verb === 'exec' || (line === undefined && manager !== 'npm' && (name === 'node' || view.binNamed(name) !== null));
    if (isBin) return yield* runLine(withArguments(quoted(name.replace(/(?<=.)@[^/]*$/, ''))), {});
    if (found === null) throw new UnsupportedError('there is no package.json in the working directory');
    if (line === undefined && isOptional) return 0;
    if (typeof line !== 'string') throw new UnsupportedError(`package.json has no script "${name}"`);
    for (const event of [`pre${name}`, name, `post${name}`]) {
      const own = event === name ? withArguments(line) : scripts.get(event);
      if (typeof own !== 'string') continue;
      const code = yield* runLine(own, { env: variablesOf(found.manifest, event), folder: found.folder });
      if (code !== 0) return code;
    }
    return 0;
  }
}

interface ScriptRequest {
  readonly verb: 'run' | 'exec';
  readonly name: string;
  readonly args: readonly string[];
  /** The folder of the package. */
  readonly prefix: string;
  readonly isOptional: boolean;
}

/** npm takes all options before `--` for itself. The others, and npx, take only those before the name. */
function requestOf(manager: Manager, words: readonly string[]): ScriptRequest {
  const rest = [...words];
  const operands: string[] = [];
  let prefix = '.';
  const hasName = (): boolean => operands.length > (/^(?:run|run-script|exec|x)$/.test(operands[0] ?? '') ? 1 : 0);
  const isAtArguments = (): boolean => hasName() && (manager !== 'npm' || operands[0] === 'exec');
  while (rest.length > 0 && !isAtArguments()) {
    const word = rest.shift() ?? '';
    const [option = '', value] = word.split('=');
    if (word === '--' && hasName()) break;
    if (!word.startsWith('-')) operands.push(word);
    else if (/^(?:--prefix|--cwd|--dir|-C)$/.test(option)) prefix = value ?? rest.shift() ?? '.';
    else if (/^(?:-w|-F|-r|--filter|--recursive|--workspaces?)$/.test(option))
      throw new UnsupportedError(`the option ${option} is not supported: set workingDir to the folder of that package`);
  }
  const [first = words[0]?.split('=')[0] ?? 'install'] = operands;
  const hasVerb = /^(?:run|run-script|exec|x)$/.test(first);
  if (!hasVerb && (notAtRunTime.test(first) || (manager === 'npm' && !/^(?:start|test|stop)$/.test(first))))
    throw new UnsupportedError(
      `"${manager} ${first}" is not supported: prepare the project before, and only run its scripts`,
    );
  const [name = '', ...args] = [
    ...operands.slice(hasVerb ? 1 : 0),
    ...(manager !== 'pnpm' && rest[0] === '--' ? rest.slice(1) : rest),
  ];
  return {
    verb: /^(?:exec|x)$/.test(first) ? 'exec' : 'run',
    name,
    args,
    prefix,
    isOptional: words.includes('--if-present'),
  };
}

function variablesOf({ name, version }: PackageManifest, event: string): Variables {
  const all = { npm_lifecycle_event: event, npm_package_name: name, npm_package_version: version };
  return Object.fromEntries(
    Object.entries(all).filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
}
