/**
 * Compares `hunt` with random seeds: how much does each need until a run shows a known bug? A random run has all
 * workloads for the ten seconds that `stress` takes by default, and one of `readyFaultPlans`. Both use this thread,
 * with code that is compiled already, and neither reduces its failure. The number of messages is the same on every
 * machine. HUNT_BUGS limits the bugs, and HUNT_ROUNDS sets the number of searches whose median counts (default: 1).
 */
import { runTest } from '../actors/lab/again/run-test.ts';
import { searchFor } from '../actors/lab/hunt/searches.ts';
import { tryOut } from '../actors/lab/hunt/try-out.ts';
import { paced, wholeCluster } from '../actors/lab/stress/paced.ts';
import { type BugName, bugNames, switchBugs } from '../src/base/bugs.ts';
import { Random } from '../src/base/random.ts';
import type { Disturbance } from '../src/runtime/host/faults.ts';
import type { SentMessage } from '../src/runtime/host/inspector.ts';
import { WayChanger } from '../src/tools/lab/again/way-changer.ts';
import { readyFaultPlans } from '../src/tools/lab/faults/ready-plans.ts';
import { type Figure, median } from './statistics.ts';

/** A search is given up after this number of messages: several random runs. */
const messagesMax = 400_000;

/** Makes the next run of a search. */
type NextRun = () => Promise<{ readonly messages: number; readonly isViolated: boolean }>;

interface Cost {
  readonly messages: number;
  readonly seconds: number;
  readonly isFound: boolean;
}

export async function benchHunt(): Promise<Figure[]> {
  const chosen = process.env['HUNT_BUGS']?.split(',');
  const rounds = Number(process.env['HUNT_ROUNDS'] ?? 1);
  // These runs only compile the code.
  await randomRuns(new Random(0))();
  await hunting(new Random(0))();
  const figures: Figure[] = [];
  for (const bug of bugNames.filter((name) => chosen?.includes(name) ?? true)) {
    const hunted = await medianCost(bug, hunting, rounds);
    const random = await medianCost(bug, randomRuns, rounds);
    const inTime = `${Math.round((100 * hunted.seconds) / random.seconds)} % of the processor time`;
    const note = `${inTime}; hunt: ${costText(hunted)}; random: ${costText(random)}`;
    figures.push({ name: bug, value: (100 * hunted.messages) / random.messages, unit: '% of the messages', note });
  }
  return figures;
}

function hunting(random: Random): NextRun {
  const searching = searchFor(null, [], random);
  return async () => {
    const search = await searching;
    const test = search.next();
    const tried = await tryOut(test);
    search.learn(test, tried);
    return { messages: tried.messages, isViolated: tried.violations.length > 0 };
  };
}

function randomRuns(random: Random): NextRun {
  return async () => {
    const seed = random.integer(1, 2 ** 31);
    const faults = { ...random.pick(Object.values(readyFaultPlans)), seed };
    const options = { ...wholeCluster, workloads: paced(), faults };
    const test = { seed, module: null, options, placed: null, changes: [], moments: [] };
    const way = new CountingWay(test, null);
    const { verdict } = await runTest(test, { inspector: way, way, onCluster: () => {} });
    return { messages: way.messages, isViolated: verdict.outcome === 'violated' };
  };
}

class CountingWay extends WayChanger {
  messages = 0;

  override sends(message: SentMessage, planned: Disturbance): Disturbance {
    this.messages = message.number;
    return super.sends(message, planned);
  }
}

async function medianCost(bug: BugName, search: (random: Random) => NextRun, rounds: number): Promise<Cost> {
  switchBugs([bug]);
  const costs: Cost[] = [];
  for (let round = 1; round <= rounds; round += 1) costs.push(await costOf(search(new Random(round, bug))));
  switchBugs([]);
  return {
    messages: median(costs.map(({ messages }) => messages)),
    seconds: median(costs.map(({ seconds }) => seconds)),
    isFound: costs.filter(({ isFound }) => isFound).length > rounds / 2,
  };
}

async function costOf(nextRun: NextRun): Promise<Cost> {
  const before = process.cpuUsage();
  let messages = 0;
  let isFound = false;
  while (!isFound && messages < messagesMax) {
    const run = await nextRun();
    messages += run.messages;
    isFound = run.isViolated;
  }
  const { user, system } = process.cpuUsage(before);
  return { messages, seconds: (user + system) / 1e6, isFound };
}

function costText({ messages, seconds, isFound }: Cost): string {
  const cost = `${Math.round(messages).toLocaleString('en')} messages, ${seconds.toFixed(1)} s`;
  return isFound ? cost : `not found in ${cost}`;
}
