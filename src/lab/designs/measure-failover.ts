/** Experiments that measure what happens in clusters when the leading master fails. */

import { checkAgainstTable } from '../../cluster/options/check-options.ts';
import { mastersOf } from '../../cluster/options/core/control-plane.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { timingOf } from '../../cluster/options/timing.ts';
import { checkArguments } from '../common/argument-checks.ts';
import { runWork } from '../engine/run-trial.ts';
import { countText } from '../reports/core/format.ts';
import type { Recording } from '../reports/core/picture/recording.ts';
import { traitsOf } from './core/experiment.ts';
import type { FailoverRound, FailoverSetup } from './core/failover-round.ts';
import { noRegions, regionsProblem } from './core/regions.ts';
import { FailoverReport } from './failover-report.ts';
import { type Layout, memberNames, placeMembers } from './layout.ts';
import { measureRound } from './measure-round.ts';
import { type ComparisonOptions, type FailoverOptions, failoverOptions, type Setup } from './options.ts';
import { openService } from './traffic.ts';

/**
 * Makes the leading master fail repeatedly, in clusters with different numbers of masters. Resolves with the times of
 * each phase.
 * @example console.log((await measureFailover({ masters: [3, 5], faults: ['kill'] })).text);
 */
export async function measureFailover(given: FailoverOptions = {}): Promise<FailoverReport> {
  checkArguments({ options: [given, failoverOptions] });
  const { masters = [1, 3, 5], cluster = {}, ...options } = given;
  if (cluster.controlPlane && !given.masters) return measureSetups([{ name: 'controlPlane', cluster }], options);
  const setups = masters.map((count) => ({
    name: countText(count, 'master'),
    cluster: { ...cluster, masters: count },
  }));
  return measureSetups(setups, options);
}

/** Simulated setups with the same seed get the same random numbers. */
export async function measureSetups(setups: readonly Setup[], options: ComparisonOptions): Promise<FailoverReport> {
  const { faults = ['kill', 'pause', 'partition'], rounds = 10, onProgress, signal } = options;
  // Checks all setups before the first one is measured.
  const layouts = setups.map((setup) => [setup.name, layoutOf(setup)] as const);
  const measured = [] as FailoverRound[];
  const recordings = new Map<string, Recording>();
  for (const [name, layout] of layouts) {
    await runWork(layout.cluster, async (cluster) => {
      await placeMembers(cluster, layout);
      await openService(cluster);
      for (const fault of faults) {
        for (let round = 1; round <= rounds; round += 1) {
          if (signal?.aborted === true) return;
          const earlier = measured.slice(measured.length - round + 1);
          const { recording, ...times } = await measureRound(cluster, fault, earlier);
          if (recording !== null) recordings.set(`${fault} ${name}`, recording);
          const last = { setup: name, ...times };
          measured.push(last);
          onProgress?.({ done: measured.length, rounds: setups.length * faults.length * rounds, last });
        }
      }
    });
  }
  const traits = new Map(layouts.map(([name, layout]) => [name, traitsOf(layout)]));
  return new FailoverReport(setups.map(describe), measured, { setups: traits, faults: [], load: [], recordings });
}

function layoutOf({ cluster: given, links = [], regions = noRegions }: Setup): Layout {
  const cluster = { nodes: 2, ...checkAgainstTable(given) };
  if (cluster.nodes === 0)
    throw new ClusterOptionsError('at least one node is needed, for the Service that is measured');
  const problem = regionsProblem(regions, memberNames(mastersOf(cluster).length, cluster.nodes).flat());
  if (problem !== null) throw new ClusterOptionsError(problem);
  return { cluster, regions, links };
}

function describe({ name, cluster }: Setup): FailoverSetup {
  const timing = timingOf(cluster.profile ?? 'fast', cluster.timing ?? {});
  if (typeof timing === 'string') throw new ClusterOptionsError(timing);
  const { tickMs, raft, roleLeaseSeconds } = timing;
  const timings = { electionTimeoutMs: raft.electionTicks * tickMs, roleLeaseMs: roleLeaseSeconds * 1_000 };
  return { name, profile: cluster.profile ?? 'fast', timings, isLone: mastersOf(cluster).length === 1 };
}
