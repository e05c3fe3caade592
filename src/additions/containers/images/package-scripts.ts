/** Runs the scripts and bins of a package as npm 11, pnpm 10 and Yarn 1 do, with their hooks, variables and signals. */
import { utf8Text } from '../../../base/bytes.ts';
import { quoted } from '../../../base/shell-word.ts';
import { attempt } from '../../shell/interpreter/files.ts';
import { joinPath } from '../../shell/interpreter/paths.ts';
import { readAll } from '../../shell/interpreter/streams.ts';
import type { Task } from '../../shell/interpreter/tasks.ts';
import { openReader, type ToolCall } from '../../shell/interpreter/tool.ts';
import { imagePath } from './launch.ts';
import type { Variables } from './node-options.ts';
import {
  type Manager,
  type PackageRequest,
  requestOf,
  type Settings,
  settingsIn,
  settingsOfVariables,
} from './package-request.ts';
import { manifestVariables, settingVariables } from './package-variables.ts';
import type { PackageManifest, ProjectView } from './project-launch.ts';
import { type Forward, fails, forwardStops, type Supervision, supervise, unsupported } from './supervision.ts';

/** Only a script that runs itself gets this far. */
const scriptDepthMax = 20;

/** Yarn exits at once after it has passed SIGTERM on. */
const forwardOfYarn: Forward = (signal, child, { ownProcess }) => {
  if (signal !== 'SIGTERM') return null;
  child.signal(signal);
  ownProcess.exit(1);
  return 'endsLauncher';
};

/** pnpm sends SIGTERM to a bin when a signal is about to end pnpm itself, which it does not do to PID 1. */
const forwardToBinOfPnpm: Forward = (signal, child, { ownProcess }) => {
  const effect = /^SIG(?:TERM|INT|QUIT|HUP|USR2)$/.test(signal) ? child.signal('SIGTERM') : null;
  return ownProcess.isInit ? effect : null;
};

export class PackageScripts {
  readonly #viewAt: (folder: string) => ProjectView;
  #depth = 0;

  constructor(viewAt: (folder: string) => ProjectView) {
    this.#viewAt = viewAt;
  }

  *run(call: ToolCall, program: Manager | 'npx'): Task<number> {
    if (this.#depth >= scriptDepthMax) throw unsupported('a script of package.json runs itself: break that cycle');
    const manager = program === 'npx' ? 'npm' : program;
    const request = requestOf(program, call.args);
    const prefix = request.settings.get('prefix');
    const start = call.files.absolute(prefix ?? '.');
    const view = this.#viewAt(start);
    // Only Yarn also looks above a folder that an option names.
    const isMissing = prefix !== undefined && manager !== 'yarn' && view.originOf('package.json') === null;
    const { folder = start, manifest = null } = (isMissing ? null : view.package()) ?? {};
    const settings = yield* settingsOf(call, manager, request, folder, manifest);
    this.#depth += 1;
    try {
      return yield* new PackageRun({ call, manager, request, view, folder, manifest, ...settings }).start();
    } finally {
      this.#depth -= 1;
    }
  }
}

interface RunContext {
  readonly call: ToolCall;
  readonly manager: Manager;
  readonly request: PackageRequest;
  readonly view: ProjectView;
  /** That of the package. */
  readonly folder: string;
  readonly manifest: PackageManifest | null;
  readonly settings: Settings;
  /** The settings that become variables. */
  readonly exported: Settings;
}

/** Options take precedence over variables, and these over files. */
function* settingsOf(
  call: ToolCall,
  manager: Manager,
  request: PackageRequest,
  folder: string,
  manifest: PackageManifest | null,
): Task<Pick<RunContext, 'settings' | 'exported'>> {
  const { env } = call;
  const isYarn = manager === 'yarn';
  const read = (name: string): Task<string> => textIfFile(call, joinPath(folder, name));
  const yarnrc = isYarn ? yield* read('.yarnrc') : '';
  const ofVariables = settingsOfVariables(env, 'npm_config_');
  const ofYarn = isYarn
    ? [['ignore-scripts', 'false'] as const, ...settingsIn(yarnrc, env), ...settingsOfVariables(env, 'yarn_')]
    : [];
  const stored = [...settingsIn(yield* read('.npmrc'), env), ...ofVariables, ...ofYarn];
  const settings = new Map([...stored, ...request.settings]);
  const workspace = manager === 'pnpm' ? yield* read('pnpm-workspace.yaml') : '';
  const [, other = /^--\S+|^env\b/m.exec(yarnrc)?.[0]] =
    /^(enablePrePostScripts|nodeOptions|scriptShell|shellEmulator|verifyDepsBeforeRun):/m.exec(workspace) ?? [];
  const unknown =
    other ??
    ['shell-emulator', 'verify-deps-before-run', 'workspace', 'workspaces'].find(
      (name) => (settings.get(name) ?? 'false') !== 'false',
    );
  if (unknown !== undefined)
    yield* call.report(unsupported(`the setting ${unknown} is not supported, and has no effect: remove it`));
  if (
    isYarn &&
    (/^yarn@(?!1\.)/.test(String(manifest?.packageManager)) || /^yarnPath:/m.test(yield* read('.yarnrc.yml')))
  )
    yield* call.report(
      unsupported(
        'Yarn 2 and later are not supported, so this runs as with Yarn 1: set a command that starts node directly',
      ),
    );
  const exported = {
    npm: [...settings].filter(([name]) => request.settings.has(name) || !ofVariables.has(name)),
    pnpm: settings,
    yarn: stored,
  }[manager];
  return { settings, exported: new Map(exported) };
}

function* textIfFile(call: ToolCall, path: string): Task<string> {
  const file = attempt(() => openReader(call, path));
  try {
    return file === undefined ? '' : utf8Text(yield* readAll(file, call.memory));
  } finally {
    file?.close();
  }
}

class PackageRun {
  readonly #context: RunContext;
  readonly #scripts: ReadonlyMap<string, string>;

  constructor(context: RunContext) {
    const { manifest, view, folder } = context;
    const own = Object.entries(manifest?.scripts ?? {}).filter(
      (entry): entry is [string, string] => typeof entry[1] === 'string',
    );
    const hasServer = manifest !== null && view.originOf(joinPath(folder, 'server.js')) !== null;
    this.#context = context;
    this.#scripts = new Map([...(hasServer ? [['start', 'node server.js'] as const] : []), ...own]);
  }

  *start(): Task<number> {
    const { call, manager, request, view, folder, manifest, settings } = this.#context;
    const { verb, name, args } = request;
    if (verb === 'node')
      return yield* this.#supervise(['node', ...args], { env: { NODE_OPTIONS: call.env['NODE_OPTIONS'] ?? '' } });
    if (verb !== 'exec' && this.#scripts.has(name)) return yield* this.#runWithHooks();
    const isBin = verb === 'exec' || (verb === 'either' && (manager === 'pnpm' || view.binNamed(name) !== null));
    if (isBin) return yield* this.#runBin();
    if (manifest === null)
      return yield* fails(call, `there is no package.json in ${folder}`, manager === 'npm' ? 254 : 1);
    if (settings.get('if-present') === 'true') return 0;
    return yield* fails(call, `package.json has no script "${name}"`);
  }

  *#runWithHooks(): Task<number> {
    const { manager, request, folder, settings } = this.#context;
    const { name, args } = request;
    const skipsHooks =
      manager === 'npm'
        ? settings.get('ignore-scripts') === 'true'
        : manager === 'pnpm' && settings.get('enable-pre-post-scripts') === 'false';
    for (const event of skipsHooks ? [name] : [`pre${name}`, name, `post${name}`]) {
      const script = this.#scripts.get(event);
      if (script === undefined) continue;
      const line = lineOf(script, event === name ? args : []);
      const env = {
        ...this.#variables(event, folder),
        npm_lifecycle_script: manager === 'pnpm' ? line.replaceAll("'\\''", `'"'"'`) : script,
        ...(manager === 'pnpm' && { PNPM_SCRIPT_SRC_DIR: folder }),
      };
      const code = yield* this.#runLine(line, { env, folder });
      if (code !== 0) return code;
    }
    return 0;
  }

  #runBin(): Task<number> {
    const { call, manager, request, folder, manifest } = this.#context;
    const { verb, args } = request;
    // npx accepts a version, as in `prisma@6`.
    const name = manager === 'npm' ? request.name.replace(/(?<=.)@[^/]*$/, '') : request.name;
    if (manager === 'pnpm') {
      const own = typeof manifest?.name === 'string' && { PNPM_PACKAGE_NAME: manifest.name };
      const place = request.settings.has('prefix') ? folder : call.files.folder;
      // pnpm adds the bins by a relative path, so they are missing in other folders.
      const env = { ...this.#commonVariables(), ...own, ...(place !== folder && { PATH: call.env['PATH'] ?? '' }) };
      return this.#supervise([name, ...args], { env, folder: place, forward: forwardToBinOfPnpm });
    }
    const event = manager === 'npm' ? 'npx' : verb === 'exec' ? verb : name;
    const env = {
      ...this.#variables(event, call.files.folder),
      ...(manager === 'npm' && { npm_lifecycle_script: `'${name}'` }),
    };
    return this.#runLine(lineOf(quoted(name), args), { env, folder: verb === 'exec' ? '.' : folder });
  }

  #runLine(line: string, options: Partial<Supervision>): Task<number> {
    return this.#supervise([this.#context.settings.get('script-shell') ?? 'sh', '-c', line], options);
  }

  /** If a signal ends the child, npm and pnpm send it to themselves. PID 1 ignores that, and exits with 1. */
  #supervise(argv: readonly string[], options: Partial<Supervision>): Task<number> {
    const { call, manager } = this.#context;
    const isYarn = manager === 'yarn';
    const afterSignal = isYarn || call.ownProcess.isInit ? 1 : undefined;
    return supervise(call, argv, { forward: isYarn ? forwardOfYarn : forwardStops, afterSignal, ...options });
  }

  #commonVariables(): Variables {
    const { call, manager, request, folder } = this.#context;
    const { verb, command } = request;
    const ofRun = manager === 'pnpm' ? 'run-script' : command.replace('-script', '');
    return {
      PATH: `${joinPath(folder, 'node_modules/.bin')}:${call.env['PATH'] ?? imagePath}`,
      ...(manager !== 'yarn' && { npm_command: verb === 'exec' ? verb : ofRun }),
    };
  }

  #variables(event: string, folder: string): Variables {
    const { call, manager, request, manifest, settings, exported } = this.#context;
    return {
      ...this.#commonVariables(),
      ...settingVariables(manager, settings, exported),
      ...manifestVariables(manager, { ...manifest, scripts: Object.fromEntries(this.#scripts) }),
      ...(manager !== 'yarn' && { npm_package_json: joinPath(folder, 'package.json') }),
      ...(manager === 'npm' && request.settings.has('prefix') && { npm_config_prefix: this.#context.folder }),
      INIT_CWD: (manager === 'yarn' ? call.env['INIT_CWD'] : undefined) ?? call.files.folder,
      npm_lifecycle_event: event,
    };
  }
}

function lineOf(script: string, args: readonly string[]): string {
  return [script, ...args.map((word) => quoted(word))].join(' ');
}
