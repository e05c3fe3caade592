/** The commands of the CLI. The time of each includes its own process and that of the cluster. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { configMap, deployment, type Input, type Mode, type Scene, type Site, type Step } from './scene.ts';

class CommandSite implements Site {
  pids: readonly number[] = [];
  readonly input: Input;
  readonly #options: { readonly cwd: string; readonly env: NodeJS.ProcessEnv };
  #closed: Promise<unknown> | undefined;

  constructor(input: Input) {
    this.input = input;
    const env = { ...process.env, THREEMASTER_HOME: join(input.folder, 'home'), THREEMASTER_STANDBY: 'off' };
    this.#options = { cwd: input.folder, env };
  }

  /** Rejects if the command fails. */
  async run(line: string): Promise<void> {
    await promisify(execFile)(process.execPath, wordsOf(line), { maxBuffer: 2 ** 28, ...this.#options });
  }

  /** The cluster runs in a child of this process, so that its CPU time is still known after its end. */
  async start(flags: string): Promise<void> {
    const words = wordsOf(`start --masters 1 ${flags}`);
    const child = spawn(process.execPath, words, { stdio: ['ignore', 'pipe', 'ignore'], ...this.#options });
    this.pids = [Number(child.pid)];
    this.#closed = once(child, 'close').then(() => (this.pids = []));
    await Promise.race([once(child.stdout, 'data'), this.#closed]);
    if (this.pids.length === 0) throw new Error(`"${words.join(' ')}" ended with exit code ${child.exitCode}`);
  }

  async end(command: 'stop' | 'delete'): Promise<void> {
    await this.run(command);
    await this.#closed;
  }

  write(file: string, objects: readonly object[]): void {
    writeFileSync(join(this.input.folder, file), objects.map((object) => JSON.stringify(object)).join('\n---\n'));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (existsSync(join(this.input.folder, 'home/default'))) await this.end('delete');
  }
}

function wordsOf(line: string): readonly string[] {
  return [resolve('dist/command.js'), ...line.split(' ')];
}

type CommandStep = Step<CommandSite>;

/** `{size}` stands for the size, `{nodes}` for the names of that many nodes, and `{mode}` for its flag. */
function command(name: string, rest = ''): CommandStep {
  const run = (site: CommandSite): Promise<void> => {
    const { size, mode } = site.input;
    const nodes = Array.from({ length: size }, (_, index) => `node-${index}`).join(' ');
    const line = `${name} ${rest}`
      .replace('{size}', String(size))
      .replace('{nodes}', nodes)
      .replace('{mode}', mode === 'simulated' ? '--simulated 1' : '');
    return site.run(line.trim());
  };
  return [`threemaster ${name}`, run];
}

function scene(unit: string, size: number, steps: readonly CommandStep[], only?: Mode): Scene<CommandSite> {
  return { unit, size, open: (input) => new CommandSite(input), steps, ...(only && { only }) };
}

function writePlan(site: CommandSite): void {
  const steps = site.input.names.map((_, index) => ({ at: '0s', pause: `node-${index}`, for: '10ms' }));
  site.write('plan.yaml', [{ steps }]);
}

function writeObjects(site: CommandSite): void {
  site.write('all.yaml', [deployment(site.input.size / 10), ...site.input.names.map((name) => configMap(name))]);
}

function writeFiles({ input: { folder, names } }: CommandSite): void {
  mkdirSync(join(folder, 'web'));
  for (const name of names) writeFileSync(join(folder, 'web', name), name);
}

const nodes: readonly CommandStep[] = [
  ['threemaster start, threemaster serve', (site) => site.start(`--nodes ${site.input.size}`)],
  command('status'),
  command('actors'),
  command('list'),
  command('partition', '{nodes}'),
  command('disturb', 'node-0 --delay 1ms'),
  command('heal'),
  command('pause', 'node-0'),
  command('slow', 'node-1'),
  command('resume', 'node-0'),
  command('kill', 'node-1'),
  command('restart', 'node-1'),
  [null, writePlan],
  command('faults run', 'plan.yaml'),
  command('faults inject', 'pause node-0 for=10ms'),
  command('add-node'),
  command('remove-node', 'node-0'),
  ['threemaster delete', (site) => site.end('delete')],
  // Only a detached cluster has a log.
  [null, (site) => site.run(`start --masters 1 --nodes ${site.input.size} --detach`)],
  command('logs'),
];

const objects: readonly CommandStep[] = [
  [null, writeObjects],
  ['threemaster start (--apply)', (site) => site.start('--nodes 3 --data-dir data --apply all.yaml')],
  command('why', 'deployment/web'),
  command('snapshot save', 'saved.db'),
  command('snapshot restore', 'saved.db --data-dir restored'),
  command('add-master', '--learner'),
  command('promote-master', 'master-1'),
  command('remove-master', 'master-1'),
  ['threemaster stop', (site) => site.end('stop')],
  ['threemaster start (with data)', (site) => site.start('--data-dir data')],
  [null, (site) => site.end('stop')],
  command('recover', '--data-dir data --survivor master-0'),
];

const files: readonly CommandStep[] = [
  [null, writeFiles],
  [null, (site) => site.start('--nodes 0 --registry')],
  command('push', 'web:v1 web'),
  command('image save', 'web:v1 web.tar'),
  command('image load', 'web.tar --as web:v2'),
  command('image list'),
  [null, (site) => writeFileSync(join(site.input.folder, 'web/Dockerfile'), 'FROM scratch\nCOPY . /\n')],
  command('image build', 'web --tag web:v3'),
];

const lab: readonly CommandStep[] = [
  command('lab stress', '--workloads locks --nodes 1 --seconds {size} {mode}'),
  command('lab failover', '--masters 3 --faults kill --rounds {size} {mode}'),
];

const simulatedLab: readonly CommandStep[] = [
  command('lab compare', 'masters=1 masters=3 --seeds 1 --seconds {size}'),
  command('lab fuzz', '--threads 1 --runs {size}'),
];

export const commandScenes = [
  scene('nodes', 10, nodes, 'threads'),
  scene('objects', 100, objects, 'threads'),
  scene('files', 200, files, 'threads'),
  scene('seconds or runs', 1, lab),
  scene('seconds or runs', 1, simulatedLab, 'simulated'),
] as const;
