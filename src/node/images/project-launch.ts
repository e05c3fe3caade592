/**
 * Decides what the container of a mapped image starts. Such an image is a project on the official image of Node.js,
 * with the mapped file as its default command.
 */
import { baseName, isNode, type LaunchRequest, launchOfScript } from './launch.ts';
import { type Refusal, refused, splitNodeArguments, type Variables } from './node-options.ts';
import type { Ancestor } from './sigterm.ts';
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
  /** Whether the mapped file can read its command. */
  readsArguments(): boolean;
  /** Returns the file that `node PATH` runs in the folder of the project, or null. */
  moduleInProject(path: string): string | null;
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
  /** The processes between the runtime and the module, the first one of the container first. */
  readonly ancestors: readonly Ancestor[];
  /** Says what runs, if the manifest can mean something else. */
  readonly warning?: string;
}

type Found = Pick<ProjectLaunch, 'path' | 'warning'>;

interface Context {
  readonly view: ProjectView;
  readonly env: Variables;
  /** The scripts that have led to the current command. */
  readonly scripts: readonly string[];
  readonly ancestors: readonly Ancestor[];
}

const modulePath = /\.[cm]?[jt]sx?$/;
/** These only run the rest of their command line, after assignments. */
const wrappers = new Set(['docker-entrypoint.sh', 'dumb-init', 'tini', 'env', 'cross-env', 'npx']);
const shells = /^(?:ba|a|da|z)?sh$/;
/** These stay as the parent of their program, and pass SIGTERM on. */
const forwarders = new Set(['dumb-init', 'tini', 'cross-env', 'npm', 'npx', 'tsx']);
/** Debian's dash stays as the parent of its only command. The other shells exec it. */
const waitingShells = /^(?:da)?sh$/;
/** Other programs that images often have. No module expects these as its first argument. */
const otherPrograms =
  /^(?:yarn|pnpm|pnpx|corepack|bun|bunx|deno|ts-node|nodemon|pm2(?:-runtime)?|python[\d.]*|ruby|perl|php|java|nginx|psql|mysql|redis-cli|curl|wget|busybox)$/;
/** As an argument, each of these can also be a word for the module. */
const tools = /^(?:sleep|echo|true|false|cat|tail|ls|cp|mv|rm|mkdir|touch|chmod|chown|nc|git|make|go)$/;
const supported = 'use "node FILE", the bin of an installed package, "npm start" or "npm run NAME"';

/** A message names at most the program and its file, because the other words can have the value of a Secret. */
export function planProjectLaunch(asked: LaunchRequest, env: Variables, view: ProjectView): ProjectLaunch | Refusal {
  const args = [...asked.command, ...asked.args];
  const mapped: ProjectLaunch = { type: 'module', path: view.main, args, execArgv: [], env, ancestors: [] };
  const [name] = args;
  if (name === undefined) return mapped;
  const passed = `so ${baseName(view.main)} runs with it as an argument`;
  if (asked.command.length > 0 && isPlainWord(name, view) && view.readsArguments())
    return { ...mapped, warning: `the command "${name}" is no bin of the project, ${passed}: move it to args` };
  if (asked.command.length > 0 || isCommandLine(args, view))
    return launch(args, { view, env, scripts: [], ancestors: [] });
  const isProgram = name.endsWith('.sh') || (modulePath.test(name) ? view.moduleAt(name) : binOf(name, view)) !== null;
  const warning = `"${name}" is in args, ${passed}: to run it instead, move it to command`;
  return isProgram ? { ...mapped, warning } : mapped;
}

function binOf(name: string, view: ProjectView): string | null {
  return /^\w[\w.-]{0,99}$/.test(name) ? view.binNamed(name) : null;
}

/** Up to 0.6, the mapped file got every command as its arguments. */
function isPlainWord(name: string, view: ProjectView): boolean {
  const isKnown = isNode(name) || name === 'env' || startsPrograms(name) || tools.test(name);
  return !isKnown && !/\/|\.sh$/.test(name) && !modulePath.test(name) && binOf(name, view) === null;
}

function startsPrograms(name: string): boolean {
  const isWrapper = wrappers.has(name) && name !== 'env';
  return name === 'npm' || name === 'tsx' || isWrapper || shells.test(name) || otherPrograms.test(name);
}

/** The entry point of the official image runs its arguments. All others belong to the mapped file. */
function isCommandLine([name = '', ...rest]: readonly string[], view: ProjectView): boolean {
  const program = name.replace(/^(?:\/usr(?:\/local)?)?\/bin\//, '');
  if (program !== 'node') return startsPrograms(program) && rest.length > 0;
  return rest.some((word) => /^-e$|\//.test(word) || modulePath.test(word) || view.moduleAt(word));
}

function launch([name, ...args]: readonly string[], outer: Context): ProjectLaunch | Refusal {
  if (name === undefined) return refused(`the command names no program: ${supported}`);
  const program = baseName(name);
  const context = forwarders.has(program) ? below('forwarder', outer) : outer;
  if (isNode(name) || program === 'tsx') return launchNode(args, context);
  if (program === 'npm') return launchNpm(args, context);
  if (wrappers.has(program)) return launchWrapped(args, program === 'npx' ? below('shell', context) : context);
  if (shells.test(program) && /^-[eulx]*c$/.test(args[0] ?? '')) return launchLine(program, args[1] ?? '', [], context);
  const { view, env, ancestors } = context;
  const isPath = name.includes('/') || modulePath.test(name);
  const found = isPath ? fileOf(name, view) : foundAt(view.binNamed(name));
  if (found === null)
    return refused(`"${name}" is ${isPath ? 'no file of the container' : 'no bin of the project'}: ${supported}`);
  const { path } = found;
  const line = view.firstLineOf(path);
  if (line.startsWith('#!') ? launchOfScript(line, path, args)?.type !== 'module' : !modulePath.test(path))
    return refused(`"${name}" is no program of Node.js: ${supported}`);
  return { type: 'module', ...found, args, execArgv: [], env, ancestors };
}

function below(ancestor: Ancestor, context: Context): Context {
  return { ...context, ancestors: [...context.ancestors, ancestor] };
}

function launchNode(words: readonly string[], { view, env, ancestors }: Context): ProjectLaunch | Refusal {
  const split = splitNodeArguments(words);
  if (split.type === 'refused') return split;
  const found = fileOf(split.path, view);
  if (found !== null) return { ...split, ...found, env, ancestors };
  return refused(`cannot find module '${split.path}' in the container: check the path, or build the project`);
}

function fileOf(path: string, view: ProjectView): Found | null {
  // Windows and pnpm have scripts of their own in `.bin`.
  if (/(?:^|\/)node_modules\/\.bin\/[^/]+$/.test(path)) return foundAt(view.binNamed(baseName(path)));
  return foundAt(view.moduleAt(path)) ?? substituteFor(path, view);
}

function foundAt(path: string | null): Found | null {
  return path === null ? null : { path };
}

/** The Dockerfile, which is unknown here, can have copied the project to any folder, and compiled the mapped file. */
function substituteFor(missing: string, view: ProjectView): Found | null {
  const names = missing.startsWith('/') ? missing.split('/').slice(2) : [];
  const copied = names.map((_, index) => view.moduleInProject(names.slice(index).join('/'))).find(Boolean);
  const stemOf = (file: string): string => file.replace(/^.*[/\\]/, '').replace(modulePath, '');
  const path = copied ?? (stemOf(missing) === stemOf(view.main) ? view.main : null);
  const remedy = copied ? 'set workingDir to the WORKDIR of the image' : 'build it, or name that file in command';
  return path === null ? null : { path, warning: `the container has no ${missing}, so ${path} runs: ${remedy}` };
}

function launchWrapped(words: readonly string[], context: Context): ProjectLaunch | Refusal {
  const [first = '', ...rest] = words;
  const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(first) ?? [];
  if (name !== undefined) return launchWrapped(rest, { ...context, env: { ...context.env, [name]: value } });
  return launch(first === '--' ? rest : words, context);
}

function launchLine(shell: string, line: string, args: readonly string[], context: Context): ProjectLaunch | Refusal {
  const command = simpleCommandOf(line, context.env);
  if (command.type === 'refused') return command;
  const inner = waitingShells.test(shell) && !command.isExec ? below('shell', context) : context;
  return launch([...command.argv, ...args], { ...inner, env: command.env });
}

function launchNpm(words: readonly string[], context: Context): ProjectLaunch | Refusal {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const own = words.slice(0, end).filter((word) => !/^(?:-s|--silent|-q|--quiet)$/.test(word));
  const isRun = own[0] === 'run' || own[0] === 'run-script';
  const [name, ...args] = isRun ? own.slice(1) : own;
  const option = own.find((word) => word.startsWith('-'))?.split('=')[0];
  if (name === undefined || !(isRun || name === 'start') || option !== undefined)
    return refused(`"${`npm ${option ?? own[0] ?? ''}`.trim()}" is not supported: ${supported}`);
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
  const planned = launchLine('sh', line, [...args, ...words.slice(end + 1)], inner);
  return planned.type === 'refused' ? refused(`in the script "${name}" of package.json, ${planned.message}`) : planned;
}
