/**
 * Decides whether the image of a Dockerfile lacks the devDependencies of its project, by following the commands of the
 * package managers, and each `node_modules` that is copied. If that is not certain, the image has them.
 */
import { baseName, joinPath } from '../../shell/interpreter/paths.ts';
import type { BuildStep, CopyStep, RunStep } from './build-plan.ts';
import type { DockerfileImage } from './dockerfile-image.ts';
import { ignoreRules } from './dockerignore.ts';
import type { Variables } from './node-options.ts';

/** For each folder with installed packages, whether these include the devDependencies. */
type Installations = Map<string, boolean>;

/** The texts of these files in the build context, or empty strings. */
interface ContextFiles {
  readonly dockerignore: string;
  readonly npmrc: string;
}

interface Install {
  readonly folder: string;
  readonly hasDevelopment: boolean;
  /** The packages that the command names. */
  readonly named: readonly string[];
  readonly isGlobal: boolean;
}

const withNpmrc = /^(?:\.\/)?(?:\.?|\.npmrc\*?)$/;
const managers = /^(?:npm|pnpm|yarn|bun)$/;
const installing = /^(?:ci|clean-install|i|install|add|prune|deploy|focus)$/;
const withValue =
  /(?<= )(--(?:omit|include|only|also|prefix|cwd|dir|filter|workspace|loglevel|registry|cache(?:-folder)?|network-timeout)|-[CF]) /g;
const omitting = /^(?:--omit=dev|--only=prod(?:uction)?|--prod(?:uction)?(?:=true)?)$/;
const including =
  /^(?:--(?:include|also|only)=dev(?:elopment)?|--prod(?:uction)?=false|--no-production|--(?:save-)?dev|-D)$/;

/** Returns null if the image has the devDependencies. Otherwise returns the packages that it gets by their names. */
export function packagesBesideProduction(image: DockerfileImage, files: ContextFiles): readonly string[] | null {
  const build = new Build(image, files);
  const all = [...build.installationsAfter(image.steps)];
  const near = all.filter(([folder]) => isWithin(image.config.workingDirectory, folder));
  const used = near.length > 0 ? near : all;
  return used.length === 0 || used.some(([, hasDevelopment]) => hasDevelopment) ? null : [...build.named];
}

class Build {
  readonly named = new Set<string>();
  readonly #stages: DockerfileImage['stages'];
  readonly #ofContext: Installations;
  /** The settings of `.npmrc`, as the variables that mean the same. */
  readonly #settings: Variables;
  readonly #known = new Map<readonly BuildStep[], Installations>();

  constructor({ stages }: DockerfileImage, { dockerignore, npmrc }: ContextFiles) {
    const rules = ignoreRules(dockerignore);
    const settings = rules.isIgnored('.npmrc') ? [] : [...npmrc.matchAll(/^\s*(\w+)(?:\[\])?\s*=\s*(\w+)/gm)];
    this.#settings = Object.fromEntries(
      settings.map(([, name = '', value = '']) => [`NPM_CONFIG_${name.toUpperCase()}`, value]),
    );
    this.#stages = stages;
    this.#ofContext = new Map(rules.isIgnored('node_modules') ? [] : [['/', true]]);
  }

  installationsAfter(steps: readonly BuildStep[]): Installations {
    const known = this.#known.get(steps);
    if (known !== undefined) return known;
    const own: Installations = new Map();
    this.#known.set(steps, own);
    let settings: Variables = {};
    for (const step of steps) {
      if (step.type === 'copy') this.#copy(step, own);
      if (step.type === 'copy' && step.from === null && step.sources.some((each) => withNpmrc.test(each)))
        settings = this.#settings;
      if (step.type !== 'run') continue;
      for (const { folder, hasDevelopment, named, isGlobal } of installsOf(step, settings)) {
        for (const name of named) this.named.add(name);
        if (!isGlobal) own.set(folder, hasDevelopment);
      }
    }
    return own;
  }

  /** A copy adds to the packages that are there. */
  #copy({ from, sources, destination }: CopyStep, own: Installations): void {
    const stage = from?.type === 'stage' ? this.#stages[from.stage] : null;
    const theirs = from === null ? this.#ofContext : this.installationsAfter(stage?.steps ?? []);
    for (const source of sources.map((each) => joinPath('/', each))) {
      const [, single] = /\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(source) ?? [];
      if (single !== undefined) this.named.add(single);
      const brought = [...theirs].filter(([folder]) => isWithin(joinPath(folder, 'node_modules'), source));
      const isUnknown = brought.length === 0 && baseName(source) === 'node_modules';
      if (isUnknown) own.set(joinPath(destination, '..'), true);
      for (const [folder, hasDevelopment] of brought) {
        const target = joinPath(destination, joinPath(folder, 'node_modules').slice(source.length), '..');
        own.set(target, hasDevelopment || own.get(target) === true);
      }
    }
  }
}

function installsOf({ argv, script, env, workingDirectory }: RunStep, settings: Variables): readonly Install[] {
  const variables = { ...settings, ...Object.fromEntries(env.map(({ name, value }) => [name, value])) };
  const text = (script?.text ?? (argv.at(-2) === '-c' ? argv.at(-1) : argv.join(' ')) ?? '')
    .replace(/\\\n|(?<=^|\s)#.*/g, ' ')
    .replace(/\$\{(\w+)\}|\$(\w+)/g, (_, braced?: string, bare = '') => variables[braced ?? bare] ?? '')
    .replace(/["']/g, '');
  const installs: Install[] = [];
  let folder = joinPath('/', workingDirectory);
  for (const command of text.split(/[;&|\n()]/)) {
    const words = command.replace(/\s+/g, ' ').replace(withValue, '$1=').trim().split(' ');
    const start = words.findIndex((word) => !/^(?:\w+=.*|export|env|corepack|if|then|else|do|\{)$/.test(word));
    const assignments = (start < 0 ? words : words.slice(0, start)).filter((word) => word.includes('='));
    const assigned = Object.fromEntries(assignments.map((word) => word.split('=')));
    const [program = '', ...args] = start < 0 ? [] : words.slice(start);
    if (program === '') Object.assign(variables, assigned);
    if (program === 'cd') folder = resolved(folder, args[0] ?? '/');
    const install = managers.test(program) ? installOf(program, args, { ...variables, ...assigned }, folder) : null;
    if (install !== null) installs.push(install);
  }
  // Any branch can be the one that runs.
  const isUncertain =
    /\b(?:if|case)\s|\|\|/.test(text) && installs.some((each) => each.hasDevelopment && !each.isGlobal);
  return isUncertain ? installs.map((each) => ({ ...each, hasDevelopment: true })) : installs;
}

function installOf(manager: string, args: readonly string[], env: Variables, folder: string): Install | null {
  const words = args.filter((word) => !/^-|[<>]|^(?:workspaces|global)$/.test(word));
  const [verb = manager === 'yarn' && !args.some((word) => /^(?:-v|--version)$/.test(word)) ? 'install' : '', ...rest] =
    words;
  if (!installing.test(verb)) return null;
  const isAsked = args.some((word) => omitting.test(word) || (manager === 'pnpm' && word === '-P'));
  const omits = !args.some((word) => including.test(word)) && (isAsked || omitsByDefault(manager, args, env));
  if (verb === 'prune' && !omits) return null;
  const prefix = args.map((word) => /^(?:--(?:prefix|cwd|dir)|-C)=(.*)/.exec(word)?.[1]).find(Boolean);
  return {
    folder: resolved(folder, (verb === 'deploy' ? rest[0] : prefix) ?? '.'),
    hasDevelopment: !omits,
    named: rest.map((word) => word.replace(/(?<=.)@.*/, '')),
    isGlobal: args.some((word) => /^(?:-g|(?:--|--location=)?global)$/.test(word)),
  };
}

/** Yarn 2, which has `--immutable`, and pnpm 10 ignore NODE_ENV. */
function omitsByDefault(manager: string, args: readonly string[], env: Variables): boolean {
  const setting = (name: string): string | undefined => env[name] ?? env[name.toUpperCase()];
  const isProduction = env['NODE_ENV'] === 'production';
  if (manager === 'yarn') {
    const isClassic = !args.some((word) => /^(?:--immutable|focus)$/.test(word));
    return isClassic && (setting('yarn_production') ?? String(isProduction)) === 'true';
  }
  if (manager !== 'npm' || args.some((word) => word.startsWith('--omit='))) return false;
  if (setting('npm_config_include') === 'dev') return false;
  return setting('npm_config_omit') === 'dev' || (setting('npm_config_production') ?? String(isProduction)) === 'true';
}

function resolved(folder: string, path: string): string {
  return joinPath(path.startsWith('/') ? '/' : folder, path);
}

function isWithin(path: string, folder: string): boolean {
  return folder === '/' || `${path}/`.startsWith(`${folder}/`);
}
