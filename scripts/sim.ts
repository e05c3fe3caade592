/**
 * npm run sim: runs any number of seeds of a scenario on Piscina threads, each in its own universe.
 *
 *   npm run sim -- --seeds 1000 [--from 1] [--scenario store] [--threads 2]
 *   npm run sim -- --scenario store --seed 42 --trace        repeats one seed and prints its events
 *   npm run sim -- search [--from 1] [--times 1]             runs all scenarios, and demands their marks
 *   npm run sim -- checks [--from 1] [--runs 100]            fuzzes the cluster, and demands that each check is applied
 *   npm run sim -- corpus [--candidates 20]                  chooses the seeds of the corpus again
 *
 * If an invariant is violated, exits with 1 and prints the command that reproduces the run.
 */
import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { Command, InvalidArgumentError } from 'commander';
import { catalog } from '../src/lab/stress/catalog.ts';
import { fuzz } from '../src/lab.ts';
import { chooseSeeds, corpusFile } from '../test/clusters/scenarios/corpus.ts';
import { describeViolation, type Scenario, type ScenarioResult } from '../test/clusters/scenarios/scenario.ts';
import { scenarios } from '../test/clusters/scenarios/scenarios.ts';
import { runSeeds, type SeedSummary, seedRange, spareSeedRange } from '../test/clusters/scenarios/seeds.ts';
import { tallyText } from '../test/clusters/scenarios/tally.ts';

interface Options {
  readonly scenario: Scenario;
  readonly seeds: number;
  readonly from: number;
  readonly seed?: number;
  readonly trace?: true;
  readonly threads: number;
}

/** Only a search on one thread is deterministic, so this many run side by side. */
const searchesAtOnce = 2;
const searchesMax = 8;

const program = new Command('npm run sim --')
  .enablePositionalOptions()
  .description('Runs seeds of a simulated scenario and says what was injected.')
  .option('--scenario <name>', [...scenarios.keys()].join(' or '), scenarioOf, scenarioOf('store'))
  .option('--seeds <count>', 'how many seeds', wholeNumber, 200)
  .option('--from <seed>', 'the first seed', wholeNumber, 1)
  .option('--seed <seed>', 'this one seed, on this thread', wholeNumber)
  .option('--trace', 'tell what happens, with --seed')
  .option('--threads <count>', 'threads that run seeds', wholeNumber, availableParallelism())
  .action(async (options: Options) => {
    const hasPassed = await (options.seed === undefined ? runMany(options) : runOne(options, options.seed));
    process.exitCode = hasPassed ? 0 : 1;
  });
program
  .command('search')
  .description('Runs all scenarios, and fails for a violation or for a mark that no seed reaches.')
  .option('--from <seed>', 'the first seed', wholeNumber, 1)
  .option('--times <factor>', 'multiplies the numbers of seeds', Number, 1)
  .action(search);
program
  .command('checks')
  .description('Fuzzes the cluster, and fails for a violation or for a check that no run applies.')
  .option('--from <seed>', 'the seed of the first search', wholeNumber, 1)
  .option('--runs <count>', 'the runs of each search', wholeNumber, 100)
  .action(applyChecks);
program
  .command('corpus')
  .description(`Writes cheap seeds that reach all marks to ${corpusFile}.`)
  .option('--candidates <count>', 'the seeds of each scenario to choose from, at least', wholeNumber, 20)
  .action(writeCorpus);
await program.parseAsync();

async function search({ from, times }: { readonly from: number; readonly times: number }): Promise<void> {
  for (const scenario of scenarios.values())
    await runUntilMarks(scenario, from, Math.ceil(scenario.searchSeeds * times));
  if (process.exitCode === 1)
    console.error(`To repeat the search: npm run sim -- search --from ${from} --times ${times}`);
}

/** Runs further searches while a check has not been applied, because some need rare objects. */
async function applyChecks({ from, runs }: { readonly from: number; readonly runs: number }): Promise<void> {
  const applied = new Set<string>();
  const listed = new Set<string>();
  const missing = (): readonly string[] => [
    ...[...listed].filter((claim) => !applied.has(claim)),
    // The general checks judge `ranges`.
    ...Object.keys(catalog).filter(
      (name) => ![...listed].some((claim) => claim.startsWith(`${name}: `)) && name !== 'ranges',
    ),
  ];
  for (let first = from; first < from + searchesMax && missing().length > 0; first += searchesAtOnce) {
    const searches = Array.from({ length: searchesAtOnce }, (_, index) =>
      fuzz(null, { seed: first + index, runs, threads: 1, folder: `test-results/search-${first + index}` }),
    );
    for (const report of await Promise.all(searches)) {
      console.log([report.text, ...report.failures.map(({ error }) => error)].join('\n'));
      if (!report.ok) process.exitCode = 1;
      for (const check of report.checks) listed.add(check.claim);
      for (const check of report.checks) if (check.applied > 0) applied.add(check.claim);
    }
  }
  for (const claim of missing()) console.error(`never applied: ${claim}`);
  if (missing().length > 0) process.exitCode = 1;
}

async function writeCorpus({ candidates }: { readonly candidates: number }): Promise<void> {
  const lines: string[] = [];
  for (const scenario of scenarios.values()) {
    const seeds = chooseSeeds(await runUntilMarks(scenario, 1, candidates), scenario.expectedMarks);
    lines.push(`  "${scenario.name}": [${seeds.join(', ')}]`);
  }
  if (process.exitCode !== 1) writeFileSync(corpusFile, `{\n${lines.join(',\n')}\n}\n`);
}

/** Runs `count` seeds, and more while a mark is missing. Sets the exit code for a violation or a missing mark. */
async function runUntilMarks(scenario: Scenario, from: number, count: number): Promise<readonly ScenarioResult[]> {
  const startedMs = Date.now();
  const results: ScenarioResult[] = [];
  const summary = await runSeeds(scenario, {
    seeds: seedRange(from, count),
    spareSeeds: spareSeedRange(scenario, from + count),
    threads: availableParallelism(),
    onResult: (result) => results.push(result),
  });
  const reached = scenario.expectedMarks.map((mark) => `${mark} ${results.filter(({ marks }) => marks[mark]).length}`);
  console.log(`${scenario.name}: ${summary.seeds} seeds from ${from} in ${seconds(Date.now() - startedMs)} s`);
  console.log(`  seeds with each mark: ${reached.join(', ')}`);
  const missing = summary.missing(scenario.expectedMarks).map((mark) => `${scenario.name}: no seed reached "${mark}"`);
  for (const failure of [...summary.describeFailures(), ...missing]) {
    console.error(failure);
    process.exitCode = 1;
  }
  return results;
}

async function runOne({ scenario, trace }: Options, seed: number): Promise<boolean> {
  const result = await scenario.run(seed, trace === true ? (line) => console.log(line) : undefined);
  if (result.violations.length > 0) console.error(describeViolation(result));
  console.log(
    `seed ${seed}: trace ${result.traceHash}, ${seconds(result.virtualMs)} simulated s, ${result.steps} steps`,
  );
  console.log(`injected: ${tallyText(result.injected)}\nreached: ${tallyText(result.marks)}`);
  return result.violations.length === 0;
}

async function runMany({ scenario, seeds, from, threads }: Options): Promise<boolean> {
  const startedMs = Date.now();
  let reportedMs = startedMs;
  const onResult = (result: ScenarioResult, soFar: SeedSummary): void => {
    if (result.violations.length > 0) console.error(describeViolation(result));
    if (Date.now() - reportedMs < 5_000) return;
    reportedMs = Date.now();
    console.log(progressText(soFar, seeds, startedMs));
  };
  const failuresMax = Number.POSITIVE_INFINITY;
  const summary = await runSeeds(scenario, { seeds: seedRange(from, seeds), threads, failuresMax, onResult });
  console.log(progressText(summary, seeds, startedMs));
  console.log(`injected: ${tallyText(summary.injected.toRecord())}`);
  console.log(`reached: ${tallyText(summary.marks.toRecord())}`);
  console.log(`done: ${tallyText(summary.operations.toRecord())}`);
  return summary.failures.length === 0;
}

function progressText({ seeds, virtualMs, failures }: SeedSummary, wanted: number, startedMs: number): string {
  const ratio = virtualMs / Math.max(1, Date.now() - startedMs);
  const rate = `${seconds(virtualMs)} simulated s, ${ratio.toFixed(0)} per second`;
  return `${seeds} of ${wanted} seeds, ${rate}, ${failures.length} with violations`;
}

function seconds(durationMs: number): string {
  return (durationMs / 1_000).toFixed(0);
}

function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('expected a whole number');
  return Number(text);
}

function scenarioOf(name: string): Scenario {
  const known = scenarios.get(name);
  if (known === undefined) throw new InvalidArgumentError(`expected ${[...scenarios.keys()].join(' or ')}`);
  return known;
}
