/**
 * Chooses the master that fails in a round of `measureFailover`. A role is the leadership of the store, the controllers
 * or the scheduler, and the choice makes each role fail over about equally often.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import { poll } from '../common/attempt.ts';
import { handOver } from '../common/hand-over.ts';
import { type FailoverRole, type FailoverRound, failoverRoles, roundsOf } from './core/failover-round.ts';

const handOverMs = 10_000;

/**
 * Takes the leader of the role that has moved least often. If that master has a vote, it first becomes the leader of
 * the store, too. Resolves with its name and all roles that it leads.
 */
export async function chooseVictim(
  cluster: Cluster,
  earlier: readonly FailoverRound[],
): Promise<{ readonly victim: string; readonly moved: readonly FailoverRole[] }> {
  const { roster, options, status } = cluster.inspection;
  const readLeaders = async () => ({ store: (await cluster.leader()).name, ...(await status.holders()) });
  const before = await readLeaders();
  const byNeed = (['controllers', 'scheduler', 'store'] as const).toSorted(
    (one, other) => roundsOf(one, earlier).length - roundsOf(other, earlier).length,
  );
  const [victim = before.store] = byNeed.flatMap((role) => before[role] ?? []);
  if (victim !== before.store && options.etcd === null && roster.voters().includes(victim)) {
    await poll(cluster, () => handOver(cluster, victim), Boolean, handOverMs);
    await cluster.ready();
  }
  const leaders = await readLeaders();
  return { victim, moved: failoverRoles.filter((role) => leaders[role] === victim) };
}
