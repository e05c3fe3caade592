/**
 * Measures what spawned actors cost, through the built package: requests beside Comlink and plain postMessage, and many
 * actors on threads and in simulation. Each measurement has its own process. `npm run bench -- actors`.
 */
import { execFileSync } from 'node:child_process';
import type { Crowd } from './actors/crowd.ts';
import type { Figure } from './statistics.ts';

const crowds: Readonly<Record<string, Crowd>> = {
  '10 on their own threads': { actors: 10 },
  '10,000 on 2 threads': { actors: 10_000, threads: 2, measuresIdle: true },
  '10,000 on 2 threads, 500 at once': { actors: 10_000, threads: 2, atOnce: 500 },
  '500 simulated': { actors: 500, isSimulated: true },
  '5,000 simulated': { actors: 5_000, isSimulated: true },
};

export async function benchActors(): Promise<Figure[]> {
  const ofCrowds = ([title, crowd]: [string, Crowd]): Figure[] =>
    measure(JSON.stringify(crowd)).map((figure) => ({ ...figure, name: `${title}: ${figure.name}` }));
  return [...measure(), ...Object.entries(crowds).flatMap(ofCrowds)];
}

function measure(...args: string[]): Figure[] {
  const command = ['benchmarks/actors/run.ts', ...args];
  return JSON.parse(execFileSync(process.execPath, command, { encoding: 'utf8' })) as Figure[];
}
