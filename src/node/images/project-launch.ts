/**
 * Decides what the container of a mapped image starts. Such an image is a project on the official image of Node.js,
 * with the mapped file as its default command.
 */
import { baseName, isNode, type LaunchRequest, launchOfScript } from './launch.ts';
import { type Refusal, refused, splitNodeArguments, type Variables } from './node-options.ts';
import { simpleCommandOf } from './simple-command.ts';

export interface PackageManifest {
  readonly name?: unknown;
  readonly version?: unknown;
  readonly scripts?: Readonly<Record<string, unknown>>;
}

/** The files of a container. Relative paths begin at its working directory. */
export interface ProjectView {
  /** The path of the mapped file. */
  readonly main: string;
  /** Returns the file that `node PATH` runs, or null. */
  moduleAt(path: string): string | null;
  /** Returns the file of a package's bin, or null. */
  binNamed(name: string): string | null;
  firstLineOf(file: string): string;
  /** Returns the package.json whose scripts npm runs. */
  manifest(): PackageManifest | null;
}

export interface ProjectLaunch {
  readonly type: 'module';
  readonly path: string;
  readonly args: readonly string[];
  readonly execArgv: readonly string[];
  readonly env: Variables;
}

interface Context {
  readonly view: ProjectView;
  readonly env: Variables;
  /** The scripts that have led to the current command. */
  readonly scripts: readonly string[];
}

const modulePath = /\.[cm]?[jt]sx?$/;
/** These only run the rest of their command line, after assignments. */
const wrappers = new Set(['docker-entrypoint.sh', 'dumb-init', 'tini', 'env', 'cross-env', 'npx']);
const supported = 'use "node FILE", the bin of an installed package, "npm start" or "npm run NAME"';

export function planProjectLaunch(asked: LaunchRequest, env: Variables, view: ProjectView): ProjectLaunch | Refusal {
  const { command, args } = asked;
  if (command.length > 0 || isCommandLine(args, view)) return launch([...command, ...args], { view, env, scripts: [] });
  return { type: 'module', path: view.main, args, execArgv: [], env };
}

/** The entry point of the official image runs its arguments. All others belong to the mapped file. */
function isCommandLine([name, ...rest]: readonly string[], view: ProjectView): boolean {
  if (name === 'node') return rest.some((word) => /^-e$|\//.test(word) || modulePath.test(word) || view.moduleAt(word));
  if (name === 'sh' || name === '/bin/sh') return rest[0] === '-c';
  return (name === 'npm' || name === 'npx') && rest.length > 0;
}

function launch([name, ...args]: readonly string[], context: Context): ProjectLaunch | Refusal {
  if (name === undefined) return refused(`the command names no program: ${supported}`);
  const program = baseName(name);
  if (isNode(name) || program === 'tsx') return launchNode(args, context);
  if (program === 'npm') return launchNpm(args, context);
  if (wrappers.has(program)) return launchWrapped(args, context);
  if (/^(?:ba|a)?sh$/.test(program) && /^-[eu]*c$/.test(args[0] ?? '')) return launchLine(args[1] ?? '', [], context);
  const { view, env } = context;
  const isPath = name.includes('/') || modulePath.test(name);
  const path = isPath ? fileOf(name, view) : view.binNamed(name);
  if (path === null)
    return refused(`"${name}" is ${isPath ? 'no file of the container' : 'no bin of the project'}: ${supported}`);
  const line = view.firstLineOf(path);
  if (line.startsWith('#!') ? launchOfScript(line, path, args)?.type !== 'module' : !modulePath.test(path))
    return refused(`"${name}" is no program of Node.js: ${supported}`);
  return { type: 'module', path, args, execArgv: [], env };
}

function launchNode(words: readonly string[], { view, env }: Context): ProjectLaunch | Refusal {
  const split = splitNodeArguments(words);
  if (split.type === 'refused') return split;
  const path = fileOf(split.path, view);
  if (path !== null) return { ...split, path, env };
  const remedy = split.path.startsWith('/') ? 'set workingDir to the folder that holds the project' : 'check the path';
  return refused(`cannot find module '${split.path}' in the container: ${remedy}`);
}

/** Windows and pnpm have scripts of their own in `.bin`. */
function fileOf(path: string, view: ProjectView): string | null {
  return /(?:^|\/)node_modules\/\.bin\/[^/]+$/.test(path) ? view.binNamed(baseName(path)) : view.moduleAt(path);
}

function launchWrapped(words: readonly string[], context: Context): ProjectLaunch | Refusal {
  const [first = '', ...rest] = words;
  const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(first) ?? [];
  if (name !== undefined) return launchWrapped(rest, { ...context, env: { ...context.env, [name]: value } });
  return launch(first === '--' ? rest : words, context);
}

function launchLine(line: string, args: readonly string[], context: Context): ProjectLaunch | Refusal {
  const command = simpleCommandOf(line, context.env);
  return command.type === 'refused' ? command : launch([...command.argv, ...args], { ...context, env: command.env });
}

function launchNpm(words: readonly string[], context: Context): ProjectLaunch | Refusal {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const own = words.slice(0, end).filter((word) => !/^(?:-s|--silent|-q|--quiet)$/.test(word));
  const isRun = own[0] === 'run' || own[0] === 'run-script';
  const [name, ...args] = isRun ? own.slice(1) : own;
  if (name === undefined || !(isRun || name === 'start') || own.some((word) => word.startsWith('-')))
    return refused(`"${['npm', ...own].join(' ')}" is not supported: ${supported}`);
  const manifest = context.view.manifest();
  if (manifest === null) return refused('npm finds no package.json in the working directory');
  const scripts = new Map(Object.entries(manifest.scripts ?? {}));
  const line = scripts.get(name) ?? (name === 'start' ? 'node server.js' : undefined);
  if (typeof line !== 'string') return refused(`package.json has no script "${name}"`);
  if (context.scripts.includes(name)) return refused(`the script "${name}" of package.json runs itself`);
  const hook = [`pre${name}`, `post${name}`].find((each) => scripts.has(each));
  if (hook !== undefined)
    return refused(`npm would also run the script "${hook}": give it a container, and name the command of "${name}"`);
  const ofNpm = { npm_lifecycle_event: name, npm_package_name: manifest.name, npm_package_version: manifest.version };
  const known = Object.entries(ofNpm).filter((entry): entry is [string, string] => typeof entry[1] === 'string');
  const env = { ...context.env, ...Object.fromEntries(known) };
  const inner = { ...context, env, scripts: [...context.scripts, name] };
  const planned = launchLine(line, [...args, ...words.slice(end + 1)], inner);
  return planned.type === 'refused' ? refused(`in the script "${name}" of package.json, ${planned.message}`) : planned;
}
