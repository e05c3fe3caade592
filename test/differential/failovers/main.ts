/** npm run differential:failovers: measures one side, and compares it with the recorded real one. */
import { Argument, Command, Option } from 'commander';
import { listedRows } from './listed.ts';
import { differingRows, measure, type Start } from './measure.ts';
import { startOwnCluster } from './own-cluster.ts';
import { RealPrograms } from './real-programs.ts';
import { record, recorded, type Side, sides } from './records.ts';
import { rowsOf, samplesOf, summaryOf } from './rows.ts';
import { scenarios } from './scenarios.ts';

const command = new Command('npm run differential:failovers --')
  .description('Gives faults to a control plane. Exits with 1 if a client sees something else than with the real one.')
  .addArgument(new Argument('<side>', 'the control plane').choices(sides))
  .addOption(new Option('--assets <folder>', 'the real programs').env('PEER_ASSETS'))
  .option('--only <pattern>', 'a regular expression for the names of scenarios', '')
  .option('--rounds <count>', 'the rounds of each scenario (default: 3 to 9)', Number)
  .option('--seed <number>', 'the first seed of the simulation', Number, 1)
  .option('--record', 'replace the recorded rounds; then run npm run docs')
  .parse();
const side = command.args[0] as Side;
const options = command.opts<{ assets?: string; only: string; rounds?: number; seed: number; record?: true }>();

const starts: Readonly<Record<Side, Start>> = {
  real: (layout) => RealPrograms.prepare(options.assets ?? command.error('the real side needs --assets'), layout),
  threads: (layout) => startOwnCluster(layout),
  simulation: (layout, round) => startOwnCluster(layout, options.seed + round),
};

const chosen = scenarios.filter(({ name }) => new RegExp(options.only).test(name));
if (chosen.length === 0) command.error(`no such scenario; there are:\n${scenarios.map(({ name }) => name).join('\n')}`);
let unlisted = 0;
for (const scenario of chosen) {
  const { name } = scenario;
  const rounds = await measure(starts[side], scenario, options.rounds);
  if (options.record) record(side, name, rounds);
  const real = recorded('real', name);
  const differing = differingRows(scenario, rounds);
  process.stdout.write(`${name}\n`);
  for (const row of rowsOf(real, rounds)) {
    const verdict = !differing.includes(row) ? '' : listedRows[name]?.includes(row) ? 'listed' : 'DIFFERS';
    if (verdict === 'DIFFERS') unlisted += 1;
    const [found, expected] = [rounds, real].map((each) => summaryOf(samplesOf(each, row), true));
    process.stdout.write(`  ${verdict.padEnd(8)}${row.padEnd(34)}${found?.padEnd(36)} real: ${expected}\n`);
  }
}
process.exit(unlisted === 0 ? 0 : 1);
