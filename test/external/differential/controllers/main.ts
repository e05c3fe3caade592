/** npm run differential:controllers: compares the controllers with kube-controller-manager. Exits with 1 for a difference. */

import { Command, Option } from 'commander';
import { Random } from '../../../../src/base/random.ts';
import { ScenarioRun, startControlPlanes } from './control-planes.ts';
import { refusals } from './events.ts';
import { budgets, namespaces, owners, quotas, services } from './others.ts';
import { Place } from './scenario.ts';
import { daemonSets, deployments, jobs, replicaSets, statefulSets } from './workloads.ts';

interface Options {
  readonly assets: string;
  readonly from: number;
  readonly scenarios: number;
  readonly parallel: number;
  readonly only: string;
}

const generators = Object.entries({
  deployments,
  replicaSets,
  statefulSets,
  daemonSets,
  jobs,
  owners,
  namespaces,
  services,
  quotas,
  budgets,
  refusals,
});
const shownMax = 8;

const options = new Command('npm run differential:controllers --')
  .description(
    'Runs the same generated scenarios with kube-controller-manager and with Threemaster, and prints the differences.',
  )
  .addOption(new Option('--assets <folder>', 'the real programs').env('PEER_ASSETS').makeOptionMandatory())
  .option('--from <seed>', 'the first seed', Number, 1)
  .option('--scenarios <count>', 'the number of scenarios', Number, 20)
  .option('--parallel <count>', 'how many run at the same time', Number, 5)
  .option('--only <pattern>', `a regular expression for: ${generators.map(([name]) => name).join(', ')}`, '')
  .parse()
  .opts<Options>();

await using comparison = await startControlPlanes(options.assets);
const allSeeds = Array.from({ length: options.scenarios * generators.length }, (_, index) => options.from + index);
const seeds = allSeeds.filter((seed) => new RegExp(options.only).test(generator(seed)[0])).slice(0, options.scenarios);
const waiting = seeds.values();
let [stepCount, failures] = [0, 0];
await Promise.all(
  Array.from({ length: options.parallel }, async () => {
    for (const seed of waiting) await compare(seed);
  }),
);
console.log(`${seeds.length} scenarios with ${stepCount} steps; ${failures} with differences`);
process.exitCode = failures === 0 && seeds.length > 0 ? 0 : 1;

function generator(seed: number): (typeof generators)[number] {
  return generators[seed % generators.length] as (typeof generators)[number];
}

async function compare(seed: number): Promise<void> {
  const [name, generate] = generator(seed);
  const place = new Place(`seed-${seed}`);
  const { steps, differences } = await new ScenarioRun(comparison, place, generate(new Random(seed), place)).run();
  stepCount += steps.length;
  if (differences.length === 0) return;
  failures += 1;
  console.log(`seed ${seed} (${name}):\n${steps.map(({ title }) => `  ${title}`).join('\n')}`);
  for (const { place: where, real, ours } of differences.slice(0, shownMax)) {
    console.log(`${where}\n  real: ${JSON.stringify(real)}\n  ours: ${JSON.stringify(ours)}`);
  }
}
