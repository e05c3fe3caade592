/**
 * npm run mutants: measures how many bugs `hunt` notices (mutation testing). It makes small random changes in a copy of
 * the repository, one at a time, keeps those that fail a unit test of the changed code, and hunts in each.
 *
 *   npm run mutants -- --seed 1 --count 21 [--cpu-seconds 180] [--sample sample.json]
 */
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { Random } from '../../src/base/random.ts';
import { type Area, areas } from './areas.ts';
import { type Mutation, mutated, mutationsOf } from './mutations.ts';

/** A mutation that a unit test notices. */
interface Mutant extends Mutation {
  readonly area: string;
}

interface Options {
  readonly seed: number;
  readonly count: number;
  readonly cpuSeconds: number;
  readonly percentMin: number;
  readonly sample?: string;
}

/** Unit tests that take longer are in an endless loop, or the machine is too busy. The mutation is left out. */
const testsTimeoutMs = 150_000;

const options = new Command('npm run mutants --')
  .description('Plants random bugs, and reports the share that a hunt notices.')
  .option('--seed <seed>', 'the seed of the sample', Number, 1)
  .option('--count <count>', 'the size of the sample', Number, 3 * areas.length)
  .option('--cpu-seconds <seconds>', 'the CPU time of each hunt; with 0, only the sample is drawn', Number, 180)
  .option('--percent-min <percent>', 'exits with 1 if a smaller share is noticed', Number, 0)
  .option('--sample <file>', 'keeps the sample, so that it is drawn only once')
  .parse()
  .opts<Options>();
if (
  ![options.seed, options.count, options.cpuSeconds, options.percentMin].every(
    (number) => Number.isInteger(number) && number >= 0,
  )
)
  throw new Error('--seed, --count, --cpu-seconds and --percent-min must be whole numbers');

const copy = mkdtempSync(join(tmpdir(), 'threemaster-mutants-'));
process.on('exit', () => rmSync(copy, { recursive: true, force: true }));
for (const name of ['src', 'actors', 'scripts', 'test', 'package.json', 'tsconfig.json', 'vitest.config.ts'])
  cpSync(name, join(copy, name), { recursive: true });
symlinkSync(resolve('node_modules'), join(copy, 'node_modules'));

const sample = drawSample(options);
if (options.cpuSeconds > 0) report(sample.slice(0, options.count));

function drawSample({ seed, count, sample: file }: Options): readonly Mutant[] {
  const mutants: Mutant[] = file !== undefined && existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [];
  while (mutants.length < count) {
    const area = areas[mutants.length % areas.length] as Area;
    if (mutants.length < areas.length && testStatus(area) !== 0) throw new Error(`the tests of ${area.name} fail`);
    const candidates = new Random(seed, 'mutants', mutants.length).shuffle(mutationsIn(area));
    const found = candidates.find((mutation) =>
      withMutation(mutation, () => isBuilt(mutation) && testStatus(area) === 1),
    );
    if (found === undefined) throw new Error(`no test of ${area.name} notices a mutation`);
    mutants.push({ area: area.name, ...found });
    if (file !== undefined) writeFileSync(file, JSON.stringify(mutants, null, 2));
  }
  return mutants;
}

function mutationsIn({ folders }: Area): readonly Mutation[] {
  return folders
    .flatMap((folder) => readdirSync(join(copy, folder), { recursive: true }).map((file) => `${folder}/${file}`))
    .filter((file) => file.endsWith('.ts'))
    .toSorted()
    .flatMap((file) => mutationsOf(file, readFileSync(join(copy, file), 'utf8')));
}

/** A syntax error would fail every test. */
function isBuilt({ file }: Mutation): boolean {
  return spawnSync('node_modules/.bin/esbuild', [file], { cwd: copy }).status === 0;
}

/** Returns the exit code of the unit tests, or null. Threads end with their process, even in an endless loop. */
function testStatus({ tests }: Area): number | null {
  const flags = ['--project', 'fast', '--bail', '1', '--pool', 'threads', '--maxWorkers', '1'];
  return node(['node_modules/vitest/vitest.mjs', 'run', ...flags, ...tests], testsTimeoutMs).status;
}

function report(mutants: readonly Mutant[]): void {
  const outcomes = mutants.flatMap((mutant) => {
    const { area, file, line, operator, before } = mutant;
    const result = withMutation(mutant, huntOnce) ?? 'outdated';
    const [outcome] = result.split(' ');
    const code = before.replace(/\s+/g, ' ').slice(0, 100);
    console.log(`${area}: ${file}:${line}, ${operator}: ${code}\n  ${result}`);
    return outcome === 'outdated' ? [] : [outcome];
  });
  const count = (outcome: string): number => outcomes.filter((each) => each === outcome).length;
  console.log(
    `${outcomes.length - count('missed')} of ${outcomes.length} noticed in ${options.cpuSeconds} s of CPU time: ` +
      `${count('violation')} by a check, ${count('endless')} by a run without an end, ${count('error')} by an error`,
  );
  if (100 * (outcomes.length - count('missed')) < options.percentMin * outcomes.length) process.exitCode = 1;
}

function huntOnce(): string {
  const built = node(['scripts/run.mjs', 'scripts/build.ts', 'none']);
  if (built.status !== 0) throw new Error(`the build failed: ${built.stderr}`);
  return node(['scripts/mutants/hunt.mjs', String(options.cpuSeconds)]).stdout.trim() || 'error';
}

/** Returns null if the file has changed since the mutation was drawn. */
function withMutation<T>(mutation: Mutation, run: () => T): T | null {
  const path = join(copy, mutation.file);
  const source = readFileSync(path, 'utf8');
  const changed = mutated(source, mutation);
  if (changed === null) return null;
  writeFileSync(path, changed);
  try {
    return run();
  } finally {
    writeFileSync(path, source);
  }
}

function node(args: readonly string[], timeout = 0): { status: number | null; stdout: string; stderr: string } {
  const limits = { timeout, killSignal: 'SIGKILL', maxBuffer: 2 ** 28 } as const;
  return spawnSync(process.execPath, args, { cwd: copy, encoding: 'utf8', ...limits });
}
