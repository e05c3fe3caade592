/**
 * The built-in stress workload `handovers`. It transfers the leadership of the store from master to master. When the
 * faults have ended, each voter must be able to get it.
 */

import { Random } from '../../../base/random.ts';
import { ClusterOptionsError } from '../../../cluster/options/options-error.ts';
import type { Attempt } from '../../common/attempt.ts';
import { handOver } from '../../common/hand-over.ts';
import { Workload } from '../workload.ts';

const handedOverWithinMs = 10_000;

export class Handovers extends Workload {
  override async begin(): Promise<void> {
    if (this.cluster.inspection.options.etcd !== null)
      throw new ClusterOptionsError('the workload handovers needs masters with a store of their own: leave out etcd');
  }

  operate(_client: number, random: Random): Promise<Attempt<boolean>> {
    return this.measure(() => handOver(this.cluster, random.pick(this.cluster.inspection.roster.withPart('store'))));
  }

  override judge(): Promise<void> {
    const voters = this.cluster.inspection.roster.voters();
    const problemOf = async (): Promise<string | null> => {
      while (voters[0] !== undefined && (await handOver(this.cluster, voters[0]))) voters.shift();
      return voters.length === 0 ? null : `${voters[0]} does not become the leader`;
    };
    return this.eventually('the leader hands over to any voter', problemOf, handedOverWithinMs);
  }
}
