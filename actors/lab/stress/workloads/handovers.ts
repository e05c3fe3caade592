/** Moves the leadership of the store from master to master. When the faults have ended, each voter must get it. */

import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import type { Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import { partsOf } from '../../../cluster/cluster.ts';
import { ClusterOptionsError } from '../../../cluster/options/options-error.ts';
import { handOver } from '../../hand-over.ts';
import type { Workload, WorkloadContext } from '../context.ts';

const handedOverWithinMs = 10_000;

export class Handovers implements Workload {
  readonly #context: WorkloadContext;

  constructor(context: WorkloadContext) {
    this.#context = context;
    if (partsOf(context.cluster).options.etcd !== null)
      throw new ClusterOptionsError('the workload handovers needs masters with a store of their own: leave out etcd');
  }

  async operate(client: number): Promise<OutcomeKind> {
    const { cluster } = this.#context;
    const master = this.#context.randomOf(client).pick(cluster.masters());
    return (await this.#context.measure(() => handOver(cluster, master))).type;
  }

  async judge(): Promise<readonly Finding[]> {
    const { cluster } = this.#context;
    const { roster } = partsOf(cluster);
    const voters = roster.members().filter((master) => !roster.beganAsLearner(master));
    const faultOf = async (): Promise<string | null> => {
      while (voters[0] !== undefined && (await handOver(cluster, voters[0]))) voters.shift();
      return voters.length === 0 ? null : `${voters[0]} does not become the leader`;
    };
    return [await this.#context.eventually('the leader hands over to any voter', faultOf, handedOverWithinMs)];
  }
}
