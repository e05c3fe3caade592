/**
 * Decides what a command of npm, pnpm, Yarn or Bun installs while an image is built. Models npm 11, Yarn 1 and 4, and
 * pnpm 9 and 10.
 */
import { baseName } from '../../shell/interpreter/paths.ts';
import type { Settings } from './package-request.ts';
import type { KnownWord } from './run-commands.ts';

export interface ManagerCommand {
  readonly manager: string;
  readonly verb: string;
  readonly operands: readonly string[];
  /** The values of each option, by its long name. A switch is `true` or `false`. */
  readonly options: ReadonlyMap<string, readonly string[]>;
  readonly isGlobal: boolean;
  /** False if one of its words depends on what happens in the build. */
  readonly isKnown: boolean;
}

export interface ManagerSetup {
  /** Null if it is not known. */
  readonly nodeEnv: KnownWord;
  /** From the variables and files of the package manager. */
  readonly settings: Settings;
  /** The major version, if the project or the Dockerfile chooses one. */
  readonly version: number | undefined;
}

const managers = /^(?:npm|pnpm|yarn|bun)$/;
const installing = /^(?:ci|clean-install|i|install|add|prune|deploy|focus)$/;
const withValue =
  /^(?:omit|include|only|also|prefix|filter|workspace|loglevel|registry|cache(?:-folder)?|network-timeout|location|store-dir|reporter)$/;
const longNames: Readonly<Record<string, string>> = {
  prod: 'production',
  cwd: 'prefix',
  dir: 'prefix',
  C: 'prefix',
  F: 'filter',
  D: 'dev',
  g: 'global',
  v: 'version',
};

/** Returns null for another program. */
export function managerCommandOf([program, ...args]: readonly KnownWord[]): ManagerCommand | null {
  const manager = withoutVersion(baseName(program ?? ''));
  if (!managers.test(manager)) return null;
  const rest = args.filter((word) => word !== null);
  const isKnown = rest.length === args.length;
  const words: string[] = [];
  const options = new Map<string, readonly string[]>();
  for (let word = rest.shift(); word !== undefined && word !== '--'; word = rest.shift()) {
    const [, no, written, attached] = /^--?(no-)?([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (written === undefined) {
      words.push(word);
      continue;
    }
    const name = manager === 'pnpm' && written === 'P' ? 'production' : (longNames[written] ?? written);
    const takesNext = withValue.test(name) || /^(?:true|false)$/.test(rest[0] ?? '');
    const value = attached ?? (takesNext ? rest.shift() : undefined) ?? String(no === undefined);
    options.set(name, [...(options.get(name) ?? []), value]);
  }
  const isGlobal = words[0] === 'global' || options.has('global') || options.get('location')?.[0] === 'global';
  const usual = manager === 'yarn' && !options.has('version') ? 'install' : '';
  const [verb = usual, ...operands] = words.slice(/^(?:global|workspaces)$/.test(words[0] ?? '') ? 1 : 0);
  return { manager, verb, operands, options, isGlobal, isKnown };
}

export function isInstall({ manager, verb }: ManagerCommand): boolean {
  return installing.test(verb) && (verb !== 'deploy' || manager === 'pnpm');
}

export function withoutVersion(name: string): string {
  return name.replace(/(?<=.)@.*/, '');
}

/** Returns whether an install leaves out the devDependencies, or null if that is not known. */
export function omitsDevelopment(
  command: ManagerCommand,
  { nodeEnv, settings, version }: ManagerSetup,
): boolean | null {
  const { manager, verb, options } = command;
  const valuesOf = (name: string): readonly string[] => options.get(name) ?? settings.get(name)?.split(/[\s,]+/) ?? [];
  const [production] = valuesOf('production').slice(-1);
  const isIncluded = [...valuesOf('include'), ...valuesOf('also')].some((each) => each.startsWith('dev'));
  if (isIncluded || options.has('dev') || production === 'false') return false;
  const isOmitted = valuesOf('omit').includes('dev') || valuesOf('only').some((each) => each.startsWith('prod'));
  const isModernYarn = manager === 'yarn' && ((version ?? 1) > 1 || options.has('immutable') || verb === 'focus');
  if (isModernYarn) return options.has('production');
  if (production === 'true' || (isOmitted && manager !== 'yarn')) return true;
  if (!command.isKnown) return null;
  const readsNodeEnv =
    manager === 'yarn' ||
    (manager === 'npm' && valuesOf('omit').length === 0) ||
    (manager === 'pnpm' && (version ?? 10) < 10);
  return readsNodeEnv && (nodeEnv === null ? null : nodeEnv === 'production');
}
