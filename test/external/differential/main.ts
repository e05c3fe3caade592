/** npm run differential: compares Threemaster with the real kube-apiserver. Exits with 1 for an unlisted difference. */
import { Command, InvalidArgumentError, Option } from 'commander';
import { Random } from '../../../src/base/random.ts';
import { areas } from './areas.ts';
import { signature, summary } from './compare.ts';
import { Comparison, type Finding } from './comparison.ts';
import { reduce } from './reduce.ts';
import { type Case, describeRequest } from './request.ts';
import { sideBySide } from './side-by-side.ts';

interface Options {
  readonly assets: string;
  readonly from: number;
  readonly seed?: readonly number[];
  readonly requests: number;
  readonly seconds: number;
  readonly area: readonly string[];
  readonly only: string;
  readonly flag: readonly string[];
  readonly tries: number;
}

const batchRequests = 2_500;
const progressInterval = 5_000;
const areaNames = areas.map(({ name }) => name);
const options = new Command('npm run differential --')
  .description('Sends the same generated requests to kube-apiserver and to Threemaster, and prints the differences.')
  .addOption(new Option('--assets <folder>', 'the real programs').env('PEER_ASSETS').makeOptionMandatory())
  .option('--from <seed>', 'the first seed', wholeNumber, 1)
  .option('--seed <seeds...>', 'only these seeds', (text, seeds: number[] = []) => [...seeds, wholeNumber(text)])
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
const seeds: number[] = [];
let unrepeated = 0;
while (comparison.compared < options.requests && performance.now() < endMs) {
  const batch = nextBatch();
  if (batch.size === 0) break;
  const before = comparison.compared;
  const findings = await sideBySide([...batch.values()], (requests) => comparison.run(requests));
  for (const [index, seed] of [...batch.keys()].entries()) {
    for (const finding of findings[index] ?? []) await report(seed, finding);
  }
  if (before % progressInterval > comparison.compared % progressInterval) console.log(progress());
}

for (const [title, count] of comparison.exempted) console.log(`listed, ${count} times: ${title}`);
console.log(progress());
console.log(`${counts.size} unlisted differences, and ${unrepeated} that did not repeat`);
process.exitCode = counts.size === 0 ? 0 : 1;

/** Returns the cases of the next seeds. */
function nextBatch(): Map<number, Case> {
  const batch = new Map<number, Case>();
  let room = Math.min(batchRequests, options.requests - comparison.compared);
  while (room > 0) {
    const seed = options.seed === undefined ? options.from + seeds.length : options.seed[seeds.length];
    if (seed === undefined) break;
    const requests = generate(seed);
    seeds.push(seed);
    batch.set(seed, requests);
    room -= Math.max(requests.length, 1);
  }
  return batch;
}

function progress(): string {
  const range = `the seeds ${seeds[0]} to ${seeds.at(-1)}`;
  return `${comparison.compared} requests of ${range} in ${Math.round(performance.now() / 1_000)} s`;
}

async function caseGenerator(): Promise<(seed: number) => Case> {
  const generators: ((random: Random) => Case)[] = [];
  for (const area of areas.filter(({ name }) => options.area.includes(name))) {
    generators.push(...new Array(area.weight).fill(await area.prepare(comparison.real, new RegExp(options.only))));
  }
  return (caseSeed) => new Random(caseSeed, 'area').pick(generators)(new Random(caseSeed));
}

/**
 * Prints the first finding of each signature. The real server's admission has caches that lag, so it must show again,
 * alone.
 */
async function report(seed: number, { requests, difference }: Finding): Promise<void> {
  const wanted = signature(difference);
  let smallest = counts.has(wanted) ? undefined : await comparison.find(requests, wanted);
  if (!counts.has(wanted) && smallest === undefined) {
    unrepeated += 1;
    const { request, place, real, ours, responses } = difference;
    const values = JSON.stringify([place, real, ours, summary(responses.real), summary(responses.ours)]);
    console.log(`did not repeat, seed ${seed}: ${request.method} ${request.path} ${values}`);
  } else counts.set(wanted, (counts.get(wanted) ?? 0) + 1);
  if (smallest === undefined) return;
  const shows = async (smaller: Case): Promise<boolean> => {
    const finding = await comparison.find(smaller, wanted);
    smallest = finding ?? smallest;
    return finding !== undefined;
  };
  if (options.tries > 0) await shows(smallest.effective);
  await reduce(smallest.requests, shows, options.tries);
  const { place, real, ours, responses } = smallest.difference;
  const shown = options.tries === 0 ? smallest.effective : smallest.requests;
  console.log(`seed ${seed}: ${place}\n  real: ${JSON.stringify(real)}\n  ours: ${JSON.stringify(ours)}`);
  const replies = [responses.real, responses.ours].map(summary);
  if (place !== 'code' && place !== '.message') console.log(`  answers: ${replies.join('\n       and ')}`);
  if (smallest.before !== undefined) console.log(`  the object before: ${JSON.stringify(smallest.before)}`);
  console.log(`${shown.map(describeRequest).join('\n')}\n`);
}

function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('expected a whole number');
  return Number(text);
}
