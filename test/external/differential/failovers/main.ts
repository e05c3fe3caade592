/** npm run differential:failovers: measures one side, and compares it with the recorded real one. */
import { Argument, Command, Option } from 'commander';
import { parseCount, parseSeeds } from './arguments.ts';
import { drawnScenario } from './drawn-scenario.ts';
import { listedRows } from './listed.ts';
import { Bench, differingRows, type Start } from './measure.ts';
import { operations } from './operations.ts';
import { type Profile, profiles, startOwnCluster } from './own-cluster.ts';
import type { Findings } from './probe.ts';
import { RealPrograms, realVersions } from './real-programs.ts';
import { record, recorded, recordedSeeds, type Side, sides } from './records.ts';
import { rowsOf, samplesOf, summaryOf } from './rows.ts';
import { type Scenario, scenarios } from './scenarios.ts';

interface Options {
  readonly assets?: string;
  readonly seeds?: readonly number[];
  readonly only: string;
  readonly rounds?: number;
  readonly seed: number;
  readonly profile: Profile;
  readonly jobs: number;
  readonly record?: true;
}

const command: Command = new Command('npm run differential:failovers --')
  .description('Gives faults to a control plane. Exits with 1 if a client sees something else than with the real one.')
  .addArgument(new Argument('<side>', 'the control plane').choices(sides))
  .addOption(new Option('--assets <folder>', 'the real programs').env('PEER_ASSETS'))
  .option(
    '--seeds <list>',
    'draw the scenarios of these seeds, such as 1-40,52 (default: all recorded scenarios)',
    parseSeeds,
  )
  .option('--only <pattern>', 'a regular expression for the names of scenarios', '')
  .option('--rounds <count>', 'the rounds of each scenario (default: 1 to 10)', parseCount)
  .option('--seed <number>', 'the first seed of the simulation', Number, 1)
  .addOption(new Option('--profile <name>', 'our profile').choices(profiles).default('kubernetes').conflicts('record'))
  .option('--jobs <count>', 'the control planes that run side by side', parseCount, 1)
  .option('--record', 'replace the recorded rounds; then run npm run docs')
  .parse();
const side = command.args[0] as Side;
const options = command.opts<Options>();

function checkedVersions(): string {
  try {
    return realVersions(options.assets ?? command.error('The real side needs --assets or PEER_ASSETS.'));
  } catch (error) {
    command.error((error as Error).message);
  }
}

/** Prints the rows of a scenario, and returns the verdicts of those that differ. */
function report(scenario: Scenario, rounds: readonly Findings[]): readonly string[] {
  const real = recorded('real', scenario.name);
  const differing = differingRows(scenario, rounds);
  const verdictOf = (row: string): string => (listedRows(scenario).includes(row) ? 'listed' : 'DIFFERS');
  const show = (all: readonly Findings[], row: string): string => {
    if (scenario.seed === undefined) return summaryOf(samplesOf(all, row), true);
    const texts = samplesOf(all, row).map((each) => String(typeof each === 'number' ? Math.round(each) : (each ?? '')));
    return [...new Set(texts.map((text) => text || 'none'))].join(' | ');
  };
  process.stdout.write(`${scenario.name}\n`);
  for (const row of rowsOf(real, rounds)) {
    const verdict = differing.includes(row) ? verdictOf(row) : '';
    process.stdout.write(
      `  ${verdict.padEnd(8)}${row.padEnd(38)}${show(rounds, row).padEnd(36)} real: ${show(real, row)}\n`,
    );
  }
  return differing.map(verdictOf);
}

const versions = side === 'real' ? checkedVersions() : undefined;
const starts: Readonly<Record<Side, Start>> = {
  real: (layout) => RealPrograms.prepare(options.assets ?? '', layout),
  threads: (layout) => startOwnCluster(layout, undefined, options.profile),
  simulation: (layout, round) => startOwnCluster(layout, options.seed + round, options.profile),
};

const usualSeeds = side !== 'real' && options.record ? [] : recordedSeeds();
const known = options.seeds?.map(drawnScenario) ?? [...scenarios, ...operations, ...usualSeeds.map(drawnScenario)];
const waiting = known.filter(({ name }) => new RegExp(options.only).test(name));
if (waiting.length === 0) command.error(`no such scenario; there are:\n${known.map(({ name }) => name).join('\n')}`);
const unrecorded = waiting.find(({ name }) => recorded('real', name).length === 0);
if (unrecorded !== undefined && !(side === 'real' && options.record)) {
  command.error(`The real programs have not run "${unrecorded.name}". Run the side real with --record first.`);
}

if (side !== 'real' && options.record && waiting.some(({ seed }) => seed !== undefined)) {
  command.error('Our drawn scenarios are recorded as a rate. Run npm run differential:agreement -- --record.');
}

const results: (readonly string[])[] = [];
async function work(): Promise<void> {
  await using bench = new Bench(starts[side], { isReal: side === 'real' });
  for (;;) {
    const [scenario] = waiting.splice(
      Math.max(
        0,
        waiting.findIndex((each) => bench.isReadyFor(each)),
      ),
      1,
    );
    if (scenario === undefined) return;
    const rounds = await bench.measure(scenario, { count: options.rounds });
    if (options.record) record(side, scenario.name, rounds, versions);
    results.push(report(scenario, rounds));
  }
}
// A job that fails must not leave the programs of the others running.
for (const job of await Promise.allSettled(Array.from({ length: options.jobs }, work))) {
  if (job.status === 'rejected') throw job.reason;
}
const agreeing = results.filter((verdicts) => verdicts.length === 0);
process.stdout.write(`${agreeing.length} of ${results.length} scenarios agree in every row.\n`);
process.exit(results.flat().includes('DIFFERS') ? 1 : 0);
