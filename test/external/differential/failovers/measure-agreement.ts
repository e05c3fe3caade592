/**
 * npm run differential:agreement: measures how often the drawn scenarios that are no regression tests agree. Most of
 * them always differ in a listed row, so the floor applies to the share of windows without any other difference.
 */
import { Command } from 'commander';
import { recordAgreement, reliableSeeds } from './agreement.ts';
import { parseCount } from './arguments.ts';
import { drawnScenario } from './drawn-scenario.ts';
import { listedRows } from './listed.ts';
import { Bench, differingRows } from './measure.ts';
import { startOwnCluster } from './own-cluster.ts';
import { recordedSeeds } from './records.ts';

const options = new Command('npm run differential:agreement --')
  .description('Compares simulated failovers with the recorded real ones. Exits with 1 if too few agree.')
  .option('--windows <count>', 'the comparisons of each scenario', parseCount, 4)
  .option('--seed <number>', 'the first seed of the simulation', parseCount, 1)
  .option('--floor <percent>', 'the lowest rate that passes', parseCount, 70)
  .option('--record', 'measure all drawn scenarios and choose the regression tests again; then run npm run docs')
  .parse()
  .opts<{ windows: number; seed: number; floor: number; record?: true }>();

const tested = options.record ? [] : reliableSeeds();
const seeds = recordedSeeds().filter((seed) => !tested.includes(seed));
const agreed: Record<number, number> = {};
let passed = 0;
for (let windows = 1; windows <= options.windows; windows += 1) {
  for (const seed of seeds) {
    const scenario = drawnScenario(seed);
    const first = options.seed + (windows - 1) * scenario.rounds;
    await using bench = new Bench((layout, round) => startOwnCluster(layout, first + round));
    const listed = listedRows(scenario);
    const rows = differingRows(scenario, await bench.measure(scenario, { ignored: options.record ? [] : listed }));
    const unlisted = rows.filter((row) => !listed.includes(row));
    agreed[seed] = (agreed[seed] ?? 0) + (rows.length === 0 ? 1 : 0);
    if (unlisted.length === 0) passed += 1;
    else process.stdout.write(`scenario ${seed}, with seeds from ${first}, differs in: ${unlisted.join('; ')}\n`);
  }
  if (options.record) recordAgreement({ windows, agreed });
}
const compared = seeds.length * options.windows;
const percent = (100 * passed) / compared;
process.stdout.write(
  `${passed} of ${compared} windows (${percent.toFixed(0)}%) agree in all rows that are not listed. The floor is ${options.floor}%.\n`,
);
process.exit(percent >= options.floor ? 0 : 1);
