/**
 * npm run mutants: measures how many bugs `fuzz` notices (mutation testing). It makes small random changes in a copy of
 * the repository, one at a time, keeps those that fail a unit test of the changed code, and fuzzes each.
 *
 *   npm run mutants -- --seed 1 --count 21 [--cpu-seconds 90] [--sample sample.json]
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
import { type Mutation, mutated, mutationsOf, overlap, probeAt } from './mutations.ts';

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
const testsTimeoutMs = 40_000;
const probesAtOnce = 60;

const options = new Command('npm run mutants --')
  .description('Plants random bugs, and reports the share that fuzzing notices.')
  .option('--seed <seed>', 'the seed of the sample', Number, 1)
  .option('--count <count>', 'the size of the sample', Number, 3 * areas.length)
  .option('--cpu-seconds <seconds>', 'the CPU time of each search; with 0, only the sample is drawn', Number, 90)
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

// A failure of the unchanged code would count for every mutant.
const control = options.cpuSeconds === 0 ? 'missed' : fuzzOnce();
if (!control.startsWith('missed')) throw new Error(`the search fails without a mutation: ${control}`);

const outcomes: string[] = [];
for (const mutant of sample(options)) {
  const { area, file, line, operator, before } = mutant;
  console.log(`${area}: ${file}:${line}, ${operator}: ${before.replace(/\s+/g, ' ').slice(0, 100)}`);
  if (options.cpuSeconds === 0) continue;
  const result = withMutations([mutant], fuzzOnce);
  if (result !== null) outcomes.push(result.replace(/ .*/s, ''));
  console.log(`  ${result ?? 'outdated'}; ${outcomes.length - countOf('missed')} of ${outcomes.length} so far`);
}
if (outcomes.length > 0) report();

/** Draws each mutant when it is needed, so that results come from the start. The areas take turns. */
function* sample({ seed, count, sample: file }: Options): Generator<Mutant> {
  const mutants: Mutant[] = file !== undefined && existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [];
  const sources = areas.map((area) => mutantsOf(area, new Random(seed, 'mutants', area.name, mutants.length)));
  for (let index = 0; index < count; index += 1) {
    const mutant: Mutant = mutants[index] ?? sources[index % areas.length]?.next().value;
    mutants[index] = mutant;
    if (file !== undefined) writeFileSync(file, JSON.stringify(mutants, null, 2));
    yield mutant;
  }
}

/** One run of all tests tells which files reach each candidate. Only these then run with its mutation. */
function* mutantsOf(area: Area, random: Random): Generator<Mutant> {
  const all = random.shuffle(mutationsIn(area));
  for (let start = 0; start < all.length; start += probesAtOnce) {
    const candidates = all
      .slice(start, start + probesAtOnce)
      .filter((one, index, batch) => !batch.slice(0, index).some((other) => overlap(one, other)));
    writeFileSync(join(copy, 'probes.txt'), '');
    const probed = withMutations(candidates.map(probeAt), () => runTests(area.tests));
    if (probed?.status !== 0) throw new Error(`the tests of ${area.name} fail without a mutation:\n${probed?.stderr}`);
    const reached = readFileSync(join(copy, 'probes.txt'), 'utf8')
      .split('\n')
      .map((line) => line.split('\t'));
    for (const [index, mutation] of candidates.entries()) {
      const tests = reached.flatMap(([number, test = '']) => (number === `${index}` ? [test] : []));
      const fails = (): boolean => isBuilt(mutation) && runTests(tests, testsTimeoutMs).status === 1;
      if (tests.length > 0 && withMutations([mutation], fails)) yield { area: area.name, ...mutation };
    }
  }
  throw new Error(`the tests of ${area.name} notice no further mutation`);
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

function runTests(filters: readonly string[], timeoutMs = 0): ReturnType<typeof node> {
  return node(
    ['node_modules/vitest/vitest.mjs', 'run', '--config', 'scripts/mutants/vitest.config.ts', ...filters],
    timeoutMs,
  );
}

function countOf(outcome: string): number {
  return outcomes.filter((each) => each === outcome).length;
}

function report(): void {
  const noticed = outcomes.length - countOf('missed');
  console.log(
    `${noticed} of ${outcomes.length} noticed in ${options.cpuSeconds} s of CPU time: ` +
      `${countOf('violation')} by a check, ${countOf('endless')} by a run without an end, ${countOf('error')} by an error`,
  );
  if (100 * noticed < options.percentMin * outcomes.length) process.exitCode = 1;
}

function build(): void {
  const built = node(['scripts/build.ts', 'none']);
  if (built.status !== 0) throw new Error(`the build failed: ${built.stderr}`);
}

function fuzzOnce(): string {
  build();
  const { stdout, stderr } = node(['scripts/mutants/hunt.mjs', String(options.cpuSeconds)]);
  // Unit tests must not find the code of this mutant.
  rmSync(join(copy, 'dist'), { recursive: true });
  return stdout.trim() || `error (${stderr.slice(0, 200)})`;
}

/** The mutations must not overlap. Returns null if a file has changed since they were drawn. */
function withMutations<T>(mutations: readonly Mutation[], run: () => T): T | null {
  const [last, ...others] = mutations.toSorted((left, right) => right.start - left.start);
  if (last === undefined) return run();
  const path = join(copy, last.file);
  const source = readFileSync(path, 'utf8');
  const changed = mutated(source, last);
  if (changed === null) return null;
  writeFileSync(path, changed);
  try {
    return withMutations(others, run);
  } finally {
    writeFileSync(path, source);
  }
}

function node(args: readonly string[], timeout = 0): { status: number | null; stdout: string; stderr: string } {
  const limits = { timeout, killSignal: 'SIGKILL', maxBuffer: 2 ** 28 } as const;
  return spawnSync(process.execPath, args, { cwd: copy, encoding: 'utf8', ...limits });
}
