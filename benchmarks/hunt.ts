/**
 * Compares `hunt` with random seeds: how much processor time does each need until a run shows a known bug, or the bug
 * of an operator in examples/operators? A random run has one of `readyFaultPlans`. For a known bug it has all
 * workloads, for the ten seconds that `stress` takes by default. Both use this thread, with code that is compiled
 * already, and neither reduces its failure. HUNT_BUGS limits the bugs and operators. HUNT_ROUNDS sets the number of
 * hunts whose median counts. Random searches take much longer, so there are a quarter as many.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { build } from 'esbuild';
import { simulatedRoles } from '../actors/entries/simulation.ts';
import { bugNames, switchBugs } from '../src/base/bugs.ts';
import { Random } from '../src/base/random.ts';
import { readyFaultPlans } from '../src/cluster/faults/core/ready-plans.ts';
import type { Trial } from '../src/lab/engine/core/trial.ts';
import type { RecordedTrial } from '../src/lab/engine/recorded-trial.ts';
import { recordTrial } from '../src/lab/engine/recorded-trial.ts';
import { Fuzzer } from '../src/lab/fuzz/core/fuzzer.ts';
import { generatorFor } from '../src/lab/fuzz/setups.ts';
import { clusterWithNodes, paced } from '../src/lab/stress/catalog.ts';
import { replaceSimulatedRoles } from '../src/platform/cluster/load-simulated-roles.ts';
import { type Figure, median, processorMsOf } from './statistics.ts';

const operators = ['forgotten-child', 'missed-event', 'reused-name', 'stale-cache'];
const roundsUsual = 20;
const ratedRuns = 40;
/** A hunt is given up after this processor time. */
const huntMaxMs = 30_000;
/** A random search is given up when it has needed this many times as long as the hunt. */
const lead = 12;

/** Makes the next run of a search. */
type NextRun = () => Promise<RecordedTrial>;

interface Cost {
  readonly messages: number;
  readonly processorMs: number;
  readonly isFound: boolean;
}

export async function benchHunt(): Promise<Figure[]> {
  const isChosen = (name: string): boolean => process.env['HUNT_BUGS']?.split(',').includes(name) ?? true;
  // The searches must not know the bug, so it is switched on in the code of clusters without bugs.
  replaceSimulatedRoles(simulatedRoles);
  // These runs only compile the code.
  await randomRuns(null, new Random(0))();
  await hunting(null, new Random(0))();
  const figures: Figure[] = [];
  for (const bug of bugNames.filter(isChosen)) {
    switchBugs([bug]);
    figures.push(await compared(bug, null));
  }
  switchBugs([]);
  // The folder is in the repository, so that the operators find their packages.
  const folder = mkdtempSync(resolve('.run-'));
  try {
    for (const name of operators.filter(isChosen)) figures.push(await compared(name, await compiled(name, folder)));
  } finally {
    rmSync(folder, { recursive: true });
  }
  return figures;
}

/** Measures the runs of a hunt without a module for each second of CPU time: the first ones, and those after them. */
export async function benchHuntRate(): Promise<Figure[]> {
  const nextRun = hunting(null, new Random(1, 'rate'));
  const figures: Figure[] = [];
  for (const name of [`the first ${ratedRuns} runs`, `the next ${ratedRuns} runs`]) {
    let messages = 0;
    const processorMs = await processorMsOf(async () => {
      for (let run = 0; run < ratedRuns; run += 1) messages += (await nextRun()).coverage?.messages ?? 0;
    });
    const note = `${Math.round(messages / ratedRuns)} messages a run, ${Math.round((1_000 * processorMs) / messages)} µs each`;
    figures.push({ name, value: (1_000 * ratedRuns) / processorMs, unit: 'runs a second of CPU time', note });
  }
  return figures;
}

/** Node.js 20 cannot import TypeScript. Resolves with the path of the module. */
async function compiled(operator: string, folder: string): Promise<string> {
  const outfile = join(folder, `${operator}.mjs`);
  await build({ entryPoints: [`examples/operators/${operator}.ts`], outfile, format: 'esm' });
  return outfile;
}

async function compared(name: string, module: string | null): Promise<Figure> {
  const rounds = Number(process.env['HUNT_ROUNDS'] ?? roundsUsual);
  const randoms = (count: number): Random[] => Array.from({ length: count }, (_, index) => new Random(index + 1, name));
  const hunts = randoms(rounds).map((random) => hunting(module, random));
  const hunted = await medianCost(hunts, huntMaxMs);
  const searches = randoms(Math.ceil(rounds / 4)).map((random) => randomRuns(module, random));
  const drawn = await medianCost(searches, lead * hunted.processorMs);
  const note = `hunt: ${costText(hunted)}; random: ${costText(drawn)}`;
  return { name, value: (100 * hunted.processorMs) / drawn.processorMs, unit: '% of the processor time', note };
}

function hunting(module: string | null, random: Random): NextRun {
  const starting = generatorFor(module, [], random).then((generator) => new Fuzzer(generator));
  return async () => {
    const fuzzer = await starting;
    const trial = fuzzer.next();
    const result = await recordTrial({ trial, record: 'coverage' });
    fuzzer.learn(trial, result);
    return result;
  };
}

function randomRuns(module: string | null, random: Random): NextRun {
  return () => {
    const seed = random.integer(1, 2 ** 31);
    const { steps } = random.pick(Object.values(readyFaultPlans));
    const trial: Trial =
      module === null
        ? { seed, subject: 'workloads', module, options: { ...clusterWithNodes, workloads: paced() }, steps }
        : { seed, subject: 'controller', module, options: { cluster: clusterWithNodes }, steps };
    return recordTrial({ trial, record: 'coverage' });
  };
}

async function medianCost(searches: readonly NextRun[], limitMs: number): Promise<Cost> {
  const costs: Cost[] = [];
  for (const search of searches) costs.push(await costOf(search, limitMs));
  return {
    messages: median(costs.map(({ messages }) => messages)),
    processorMs: median(costs.map(({ processorMs }) => processorMs)),
    isFound: costs.filter(({ isFound }) => isFound).length > costs.length / 2,
  };
}

async function costOf(nextRun: NextRun, limitMs: number): Promise<Cost> {
  const cost = { messages: 0, processorMs: 0, isFound: false };
  while (!cost.isFound && cost.processorMs < limitMs) {
    const spentMs = await processorMsOf(async () => {
      const { coverage, verdict } = await nextRun();
      cost.messages += coverage?.messages ?? 0;
      cost.isFound = verdict.outcome === 'violated';
    });
    cost.processorMs += spentMs;
  }
  return cost;
}

function costText({ messages, processorMs, isFound }: Cost): string {
  const cost = `${Math.round(messages).toLocaleString('en')} messages, ${(processorMs / 1_000).toFixed(2)} s`;
  return isFound ? cost : `not found in ${cost}`;
}
