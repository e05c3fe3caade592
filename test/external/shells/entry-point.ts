/** Describes one way to start a container, and what can be observed of it, both on Linux and in a pod. */
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export const baseImages = {
  dash: 'node:26-bookworm',
  busybox: 'node:26-alpine',
  bash: 'registry.access.redhat.com/ubi9/nodejs-26',
};

export type Shell = keyof typeof baseImages;

export interface EntryPoint {
  /** The real program whose behaviour this case is about. */
  readonly judge: string;
  /** What `sh` is. */
  readonly shell: Shell;
  readonly command: readonly string[];
  /** Files besides those of `project`. One whose name begins with `run-` is executable. */
  readonly files?: Readonly<Record<string, string>>;
  readonly env?: Readonly<Record<string, string>>;
  /** The first process gets this signal once `app.js` serves. */
  readonly signal?: string;
}

export interface Outcome {
  readonly exitCode: number | 'cannot start';
  /** The lines of the output that begin with `seen`. */
  readonly seen: readonly string[];
}

export const graceSeconds = 4;

/**
 * Prints its arguments and variables. With SERVE, it then waits for a signal, and prints that a second later, so that
 * the line is missing if its container does not wait for it.
 */
const app = `const { env } = process;
console.log('seen', JSON.stringify({ folder: process.cwd(), args: process.argv.slice(2), env }));
if (env.SERVE && process.argv[2] !== 'step') {
  const timer = setInterval(() => {}, 1000);
  const got = [];
  for (const signal of env.SERVE === 'deaf' ? [] : ['SIGTERM', 'SIGINT', 'SIGQUIT', 'SIGHUP', 'SIGUSR2'])
    process.on(signal, () => {
      if (got.push(signal) > 1) return;
      setTimeout(() => {
        console.log('seen', ...new Set(got));
        process.exitCode = 7;
        clearInterval(timer);
      }, 1000);
    });
  console.log('serving');
} else process.exitCode = process.argv[2] === 'step' ? 0 : Number(env.CODE ?? 0);
`;

export function manifestWith(scripts: object = {}, more: object = {}): string {
  return JSON.stringify({
    name: 'shop',
    version: '1.2.3',
    license: 'MIT',
    config: { port: 80, db: { host: 'db' }, debug: false },
    engines: { node: '>=20' },
    scripts: { start: 'node app.js', direct: 'exec node app.js', both: 'node app.js step && node app.js', ...scripts },
    ...more,
  });
}

const project = {
  'package.json': manifestWith(),
  'app.js': app,
  'server.js': "require('./app.js');",
  'sub/note.txt': '',
  'node_modules/tool/package.json': '{ "name": "tool", "version": "1.0.0", "bin": "run-cli.js" }',
  'node_modules/tool/run-cli.js': "#!/usr/bin/env node\nrequire('../../app.js');\n",
};

export function writeProject(folder: string, { files }: EntryPoint): void {
  for (const [name, text] of Object.entries({ ...project, ...files })) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    chmodSync(path, /(?:^|\/)run-/.test(name) ? 0o755 : 0o644);
  }
}

/** These variables describe the machine or the installation of a package manager. The manual lists them. */
const notCompared =
  /^(?:_|SHLVL|HOME|HOSTNAME|KUBERNETES_.*|THREEMASTER_PROGRAM|NODE|NODE_PATH|COLOR|EDITOR|YARN_WRAP_OUTPUT|npm_(?:node_)?execpath)$/;

/** Returns whether a variable is a setting that the case does not name. The judge itself sets `offline`. */
function isDefaultSetting(variable: string, given: EntryPoint): boolean {
  const name = /^p?npm_config_(.*)/.exec(variable)?.[1];
  if (name === undefined || /^(?:loglevel|ignore_scripts|omit)$/.test(name)) return false;
  const { command, env = {}, files = {} } = given;
  const stated = [...command, ...Object.keys(env), files['.npmrc'], files['.yarnrc']].join(' ');
  const names = stated.toLowerCase().replaceAll('-', '_').split(/\W+/);
  return name === 'offline' || !names.some((each) => each.replace(/^(?:__(?:no_)?|npm_config_)/, '') === name);
}

/** `folder` is where the program has seen the project. */
export function outcomeOf(given: EntryPoint, exitCode: Outcome['exitCode'], output: string, folder: string): Outcome {
  const lines = output.replaceAll(folder, '/app').match(/^seen.*$/gm) ?? [];
  const seen = lines.flatMap((line) => {
    if (!line.startsWith('seen {')) return [line];
    const { env, ...rest } = JSON.parse(line.slice('seen '.length));
    const hasBins = /node_modules\/\.bin/.test(env.PATH);
    const variables = Object.entries({ ...env, PATH: hasBins ? 'with bins' : 'plain' })
      .filter(([name]) => !notCompared.test(name) && !isDefaultSetting(name, given))
      .map(([name, value]) => `${name}=${value}`);
    return [`seen ${JSON.stringify(rest)}`, ...variables.toSorted()];
  });
  return { exitCode, seen };
}

export function titleOf({ shell, command, files = {}, env = {}, signal }: EntryPoint): string {
  const parts = [command, ...[files, env].filter((each) => Object.keys(each).length > 0)];
  return [shell, ...parts.map((each) => JSON.stringify(each)), signal ?? []].flat().join(' ');
}
