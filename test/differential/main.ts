/** npm run differential: compares Threemaster with the real kube-apiserver. Exits with 1 for an unlisted difference. */
import { Command, InvalidArgumentError, Option } from 'commander';
import { Random } from '../../src/base/random.ts';
import { areas } from './areas.ts';
import { signature, summary } from './compare.ts';
import { Comparison, type Finding } from './comparison.ts';
import { reduce } from './reduce.ts';
import { type Case, describeRequest } from './request.ts';

interface Options {
  readonly assets: string;
  readonly from: number;
  readonly seed?: number;
  readonly requests: number;
  readonly seconds: number;
  readonly area: readonly string[];
  readonly only: string;
  readonly flag: readonly string[];
  readonly tries: number;
}

const areaNames = areas.map(({ name }) => name);
const options = new Command('npm run differential --')
  .description('Sends the same generated requests to kube-apiserver and to Threemaster, and prints the differences.')
  .addOption(new Option('--assets <folder>', 'the real programs').env('PEER_ASSETS').makeOptionMandatory())
  .option('--from <seed>', 'the first seed', wholeNumber, 1)
  .option('--seed <seed>', 'only this seed', wholeNumber)
  .option('--requests <count>', 'ends after this many requests', wholeNumber, 10_000)
  .option('--seconds <count>', 'ends after this time', wholeNumber, 3_600)
  .addOption(new Option('--area <names...>', 'the generators').choices(areaNames).default(areaNames))
  .option('--only <pattern>', 'the resources, as a regular expression', '')
  .option('--flag <flag>', 'a further flag for both servers', (flag, flags: string[]) => [...flags, flag], [])
  .option('--tries <count>', 'the smaller cases to try for each difference', wholeNumber, 300)
  .parse()
  .opts<Options>();

await using comparison = await Comparison.start(options.assets, options.flag);
const generate = await caseGenerator();
const counts = new Map<string, number>();
const endMs = performance.now() + options.seconds * 1_000;
const firstSeed = options.seed ?? options.from;
let seed = firstSeed;
let unrepeated = 0;
do {
  for (const finding of await comparison.run(generate(seed))) await report(finding);
  seed += 1;
} while (options.seed === undefined && comparison.compared < options.requests && performance.now() < endMs);

for (const [title, count] of comparison.excused) console.log(`listed, ${count} times: ${title}`);
console.log(`${comparison.compared} requests of the seeds ${firstSeed} to ${seed - 1}`);
console.log(`${counts.size} unlisted differences, and ${unrepeated} that did not repeat`);
process.exitCode = counts.size === 0 ? 0 : 1;

async function caseGenerator(): Promise<(seed: number) => Case> {
  const generators: ((random: Random) => Case)[] = [];
  for (const area of areas.filter(({ name }) => options.area.includes(name))) {
    generators.push(...new Array(area.weight).fill(await area.prepare(comparison.real, new RegExp(options.only))));
  }
  return (caseSeed) => new Random(caseSeed, 'area').pick(generators)(new Random(caseSeed));
}

/** Prints the first finding of each signature. The caches of the real server lag, so it must show twice. */
async function report({ requests, difference }: Finding): Promise<void> {
  const wanted = signature(difference);
  let smallest = counts.has(wanted) ? undefined : await comparison.find(requests, wanted);
  if (!counts.has(wanted) && smallest === undefined) unrepeated += 1;
  else counts.set(wanted, (counts.get(wanted) ?? 0) + 1);
  if (smallest === undefined) return;
  const shows = async (smaller: Case): Promise<boolean> => {
    const finding = await comparison.find(smaller, wanted);
    smallest = finding ?? smallest;
    return finding !== undefined;
  };
  await reduce(smallest.requests, shows, options.tries);
  const { place, real, ours, responses } = smallest.difference;
  const shown = options.tries === 0 ? smallest.requests.slice(-1) : smallest.requests;
  console.log(`seed ${seed}: ${place}\n  real: ${JSON.stringify(real)}\n  ours: ${JSON.stringify(ours)}`);
  const answers = [responses.real, responses.ours].map(summary);
  if (place !== 'code' && place !== '.message') console.log(`  answers: ${answers.join('\n       and ')}`);
  console.log(`${shown.map(describeRequest).join('\n')}\n`);
}

function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('expected a whole number');
  return Number(text);
}
