/**
 * Reads the command line and the settings of npm, pnpm and Yarn, as far as they decide how a script or a bin runs.
 * Models npm 11, pnpm 10 and Yarn 1. A message names an option, but never a value, which can be that of a Secret.
 */
import type { Variables } from './node-options.ts';
import { unsupported } from './supervision.ts';

export type Manager = 'npm' | 'pnpm' | 'yarn';

/** By the names of their options. A switch is `true` or `false`. */
export type Settings = ReadonlyMap<string, string>;

export interface PackageRequest {
  /** As typed, such as `start` or `run`. */
  readonly command: string;
  /** `either` runs a script, or else a bin. */
  readonly verb: 'run' | 'exec' | 'either' | 'node';
  readonly name: string;
  readonly args: readonly string[];
  readonly settings: Settings;
}

interface Syntax {
  readonly switches: readonly string[];
  readonly valued: readonly string[];
  readonly shorthands: Readonly<Record<string, string>>;
  readonly verbs: Readonly<Record<string, PackageRequest['verb']>>;
  /** Its other commands. Any other word is the name of a script or a bin. */
  readonly commands: RegExp;
}

const names = (text: string): readonly string[] => text.split(' ');
const ofInstalls =
  'add|audit|bin|cache|config|create|dlx|env|help|i|import|init|install|licenses|link|list|ls|outdated|pack|publish|remove|unlink|why';

const syntaxes: Readonly<Record<Manager, Syntax>> = {
  npm: {
    switches: names(
      'audit color foreground-scripts fund if-present ignore-scripts offline prefer-offline production progress timing unsafe-perm update-notifier yes',
    ),
    valued: names('cache include loglevel logs-dir logs-max node-options omit only prefix script-shell'),
    shorthands: {
      '-s': '--loglevel=silent',
      '--silent': '--loglevel=silent',
      '-q': '--loglevel=warn',
      '--quiet': '--loglevel=warn',
      '-d': '--loglevel=info',
      '--verbose': '--loglevel=verbose',
      '--prod': '--production',
      '-y': '--yes',
      '--no': '--no-yes',
      '--no-install': '--no-yes',
      '-C': '--prefix',
    },
    verbs: { run: 'run', 'run-script': 'run', exec: 'exec', x: 'exec' },
    commands: /^(?!(?:start|stop|test)$)/,
  },
  pnpm: {
    switches: names('color if-present ignore-scripts production silent stream'),
    valued: names('loglevel prefix reporter script-shell'),
    shorthands: { '-s': '--silent', '--prod': '--production', '-C': '--prefix', '--dir': '--prefix' },
    verbs: { run: 'run', 'run-script': 'run', exec: 'exec' },
    commands: new RegExp(
      `^(?:${ofInstalls}|ci|dedupe|deploy|fetch|patch|prune|rebuild|restart|root|server|setup|store|up|update|version)$`,
    ),
  },
  yarn: {
    switches: names(
      'emoji frozen-lockfile ignore-engines ignore-scripts non-interactive offline progress silent verbose',
    ),
    // Yarn takes the word after --production for its value, even if that is `start`.
    valued: names('cache-folder prefix production'),
    shorthands: { '-s': '--silent', '--prod': '--production', '--cwd': '--prefix' },
    verbs: { run: 'either', exec: 'exec' },
    commands: new RegExp(`^(?:${ofInstalls}|check|global|info|upgrade|version|versions|workspaces?)$`),
  },
};

/** These options of npm change what runs, or where. */
const notOfNpm = names(
  'call global globalconfig help include-workspace-root location package usage userconfig version versions workspace workspaces',
);
const ofWorkspaces = /^(?:-w|--?ws|--?iwr|-F|-r|--filter|--recursive|--workspaces?)$/;

/** npm takes all options before `--` for itself. The others, and npx, take only those before the name. */
export function requestOf(program: Manager | 'npx', words: readonly string[]): PackageRequest {
  const manager = program === 'npx' ? 'npm' : program;
  const { verbs, commands } = syntaxes[manager];
  const rest = [...words];
  const operands: string[] = program === 'npx' ? ['exec'] : [];
  const settings = new Map<string, string>();
  const hasName = (): boolean => operands.length > (Object.hasOwn(verbs, operands[0] ?? '') ? 1 : 0);
  const isAtArguments = (): boolean => program !== 'npm' && hasName();
  while (rest.length > 0 && !isAtArguments()) {
    const word = rest.shift() ?? '';
    if (word === '--') operands.push(...rest.splice(0));
    else if (word.startsWith('-')) readOption(manager, word, rest, settings);
    else operands.push(word);
  }
  const [command = 'install'] = operands;
  const hasVerb = Object.hasOwn(verbs, command);
  if (hasVerb ? !hasName() : commands.test(command))
    throw unsupported(`"${manager} ${command}" is not supported: prepare the project before, and only run its scripts`);
  const [name = '', ...args] = [
    ...operands.slice(hasVerb ? 1 : 0),
    ...(manager !== 'pnpm' && rest[0] === '--' ? rest.slice(1) : rest),
  ];
  const isScript = manager === 'npm' || /^(?:start|test)$/.test(command);
  const verb = hasVerb ? verbs[command] : isScript ? 'run' : manager === 'yarn' && name === 'node' ? 'node' : 'either';
  return { command, verb: verb ?? 'run', name, args, settings };
}

/** Takes the value from `rest` if it is the next word. */
function readOption(manager: Manager, word: string, rest: string[], settings: Map<string, string>): void {
  const { switches, valued, shorthands } = syntaxes[manager];
  const [written = '', given] = word.split(/=(.*)/s);
  const [option = '', value = given] = (shorthands[written] ?? written).split('=');
  const name = option.replace(/^--(?:no-)?/, '');
  const [next] = rest;
  if (valued.includes(name)) {
    const earlier = /^(?:omit|include)$/.test(name) && settings.has(name) ? `${settings.get(name)}\n\n` : '';
    return void settings.set(name, earlier + (value ?? rest.shift() ?? ''));
  }
  const isSwitch = switches.includes(name);
  // npm passes an option that it does not know on as a variable. It also accepts the beginning of a name.
  const isPassedOn =
    manager === 'npm' &&
    option.startsWith('--') &&
    (value !== undefined || next === undefined || next.startsWith('-')) &&
    ![...switches, ...valued, ...notOfNpm].some((known) => known.startsWith(name));
  if (ofWorkspaces.test(written))
    throw unsupported(`the option ${written} is not supported: set workingDir to the folder of that package`);
  if (!isSwitch && !isPassedOn) {
    const isOfScript = manager === 'npm' && written !== '-v' && !notOfNpm.includes(name);
    const asVariable = option.startsWith('--') && value === undefined ? 'write it as --name=value, or ' : '';
    const remedy = isOfScript ? `${asVariable}put -- before the arguments of the script` : 'do without it';
    throw unsupported(`the option ${written} is not supported: ${remedy}`);
  }
  const isNextItsValue = manager === 'npm' && value === undefined && /^(?:true|false)$/.test(next ?? '');
  settings.set(name, value ?? (isNextItsValue ? rest.shift() : undefined) ?? String(!option.startsWith('--no-')));
}

/** Reads a file such as `.npmrc`, without the settings of registries. */
export function settingsIn(text: string, env: Variables): Settings {
  const lines = text.matchAll(/^[ \t]*([a-z][\w-]*)(\[\])?[ \t]*(?:[= \t][ \t]*(.*?))?[ \t]*\r?$/gim);
  const settings = new Map<string, string>();
  for (const [, name = '', list, written = 'true'] of lines) {
    const bare = /^(["'])(.*)\1$/.exec(written)?.[2] ?? written.replace(/\s*(?<!\\)[#;].*/, '');
    const earlier = list !== undefined && settings.has(name) ? `${settings.get(name)}\n\n` : '';
    settings.set(name, earlier + bare.replaceAll(/\$\{(\w+)\}/g, (whole, variable) => env[variable] ?? whole));
  }
  return settings;
}

/** Reads the variables with a prefix such as `npm_config_`, in any case. */
export function settingsOfVariables(env: Variables, prefix: string): Settings {
  const own = Object.entries(env).filter(([name, value]) => name.toLowerCase().startsWith(prefix) && value !== '');
  return new Map(own.map(([name, value]) => [name.slice(prefix.length).toLowerCase().replaceAll('_', '-'), value]));
}
