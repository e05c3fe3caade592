/**
 * Draws random API server faults for `fuzz`: refused writes, lagging caches, and watches that must relist. They are
 * what controllers, the scheduler and kubelets notice when a replicated control plane is in trouble, so a cluster with
 * one master can test them at a fraction of the cost.
 */

import type { Random } from '../../../base/random.ts';
import type { FaultStep } from '../../../cluster/faults/core/plan.ts';

const chance = 0.5;
const servers = 'every master';

/** Half of the faults come at the end of the load, where no later change repairs their damage. */
export function drawApiFaults(seconds: number, random: Random): readonly FaultStep[] {
  return [refusals, lag, relist].flatMap((draw) => {
    if (!random.chance(chance)) return [];
    const forMs = Math.min(random.pick([200, 500, 1_000]), Math.round(seconds * 500));
    const latestMs = Math.round(seconds * 1_000) - forMs;
    return draw(random.chance(chance) ? latestMs : random.integer(0, latestMs), forMs, random);
  });
}

function refusals(atMs: number, forMs: number, random: Random): readonly FaultStep[] {
  return [{ at: `${atMs}ms`, refuseWrites: servers, chance: random.pick([0.1, 0.3, 0.5]), for: `${forMs}ms` }];
}

function lag(atMs: number, forMs: number, random: Random): readonly FaultStep[] {
  return [{ at: `${atMs}ms`, delayWatches: servers, by: ['1ms', random.pick(['50ms', '400ms'])], for: `${forMs}ms` }];
}

/**
 * Returns faults that force a relist: the delayed events are lost when the API server is killed, and the compaction
 * keeps the new server from reading them from the store.
 */
export function relist(atMs: number, forMs: number): readonly FaultStep[] {
  const gapMs = Math.round(forMs * 0.8);
  return [
    { at: `${atMs}ms`, delayWatches: servers, by: `${forMs}ms`, for: `${gapMs}ms` },
    { at: `${atMs + gapMs - 20}ms`, compact: 'history' },
    { at: `${atMs + gapMs}ms`, kill: `${servers}/apiserver`, for: '20ms' },
  ];
}
