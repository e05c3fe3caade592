/**
 * The built-in stress workload `masters`. Adds and removes masters, several at a time. Plans cannot name a master that
 * is still joining, so the workload kills some of those itself. In the end, the members of the store must be the
 * masters of the cluster.
 */

import type { Random } from '../../../base/random.ts';
import { MembershipError } from '../../../cluster/membership/membership-error.ts';
import { replicaIdOf } from '../../../cluster/topology/names.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt } from '../../common/attempt.ts';
import { Workload } from '../workload.ts';

const grownMastersMax = 5;
const disturbChance = 0.25;

export class Masters extends Workload {
  readonly #invariant = this.invariant('each change of the masters is done completely, or is refused');
  readonly #removed = new Set<string>();

  async operate(_client: number, random: Random): Promise<Attempt<unknown>> {
    const { cluster } = this;
    const masters = cluster.masters();
    const disturbed = random.chance(disturbChance) ? this.#disturb(random) : null;
    const outcome = await this.measure(async () => {
      if (masters.length < 2 || (masters.length < grownMastersMax && random.chance(0.5))) return cluster.addMaster();
      const leader = (await cluster.storeStatuses()).find(({ role }) => role === 'leader')?.name;
      const name = random.pick([leader, undefined]) ?? random.pick(masters);
      await cluster.removeMaster(name);
      return this.#removed.add(name);
    });
    if (outcome.type === 'failed' && !(outcome.error instanceof MembershipError))
      this.#invariant.note(String(outcome.error));
    await disturbed;
    return outcome;
  }

  override async judge(): Promise<void> {
    this.#invariant.note(await this.settle(() => this.#membershipProblem()));
  }

  /** The master may have come or gone by the time of each call. */
  async #disturb(random: Random): Promise<void> {
    const { cluster } = this;
    await cluster.sleep(random.integer(0, 100));
    const changing = cluster.inspection.roster.replicas().filter((name) => !cluster.masters().includes(name));
    if (changing.length === 0) return;
    const name = random.pick(changing) + random.pick(['', '/store']);
    const isKilled = random.chance(0.6);
    await attempt(() => (isKilled ? cluster.kill(name) : cluster.pause(name)));
    await cluster.sleep(random.pick([20, 200, 1_500]));
    await attempt(() => (isKilled ? cluster.restart(name) : cluster.resume(name)));
  }

  async #membershipProblem(): Promise<string | null> {
    const { cluster } = this;
    const { faults, roster } = cluster.inspection;
    const leader = (await cluster.storeStatuses()).find(({ role }) => role === 'leader');
    if (leader === undefined) return 'the store has no leader';
    for (const name of this.#removed)
      if ((await attempt(async () => faults.target(name))).type === 'done') return `${name} stays`;
    const { voters, learners } = leader.membership;
    const isMember = (name: string): boolean =>
      voters.includes(replicaIdOf(name)) || (learners.includes(replicaIdOf(name)) && roster.beganAsLearner(name));
    const masters = roster.withPart('store');
    if (masters.every(isMember) && voters.length + learners.length === masters.length) return null;
    return `the store has the voters [${voters}] and the learners [${learners}] for ${masters.join(', ')}`;
  }
}
