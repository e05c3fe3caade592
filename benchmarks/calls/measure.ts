/** Runs a scene, and measures the CPU time of its steps. Linux only, because that of other processes is in /proc. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { processorUsOf } from '../h2load.ts';
import { childrenCpuMs } from '../postgres.ts';
import { processorMsOf } from '../statistics.ts';
import { type Mode, namesOf, type Scene, type Site } from './scene.ts';

export const factor = 10;
/** The first round also compiles the code, so the least time of each step counts. */
const rounds = 2;

export interface Growth {
  readonly smallMs: number;
  readonly largeMs: number;
}

/** Returns the times by the `calls` of each step. */
export async function measureGrowth(scene: Scene, mode: Mode): Promise<ReadonlyMap<string, Growth>> {
  const small = new Map<string, number>();
  const large = new Map<string, number>();
  for (let round = 0; round < rounds; round += 1) {
    await runScene(scene, mode, scene.size, small);
    await runScene(scene, mode, factor * scene.size, large);
  }
  return new Map([...small].map(([calls, smallMs]) => [calls, { smallMs, largeMs: large.get(calls) ?? Number.NaN }]));
}

async function runScene(scene: Scene, mode: Mode, size: number, leastMs: Map<string, number>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'threemaster-bench-'));
  try {
    await using site = scene.open({ mode, size, names: namesOf(size), folder });
    for (const [calls, run, only = mode] of scene.steps) {
      if (only !== mode) continue;
      const beforeMs = othersMs(site);
      const ownMs = await processorMsOf(async () => run(site)).catch((cause: unknown) => {
        throw new Error(`${calls ?? 'a preparation'} failed with ${size} ${scene.unit} (${mode})`, { cause });
      });
      const spentMs = ownMs + othersMs(site) - beforeMs;
      if (calls !== null) leastMs.set(calls, Math.min(spentMs, leastMs.get(calls) ?? spentMs));
    }
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

function othersMs(site: Site): number {
  return childrenCpuMs() + processorUsOf(site) / 1_000;
}
