/**
 * Claims about the objects of a workload. A feed shows each change, because a wrong state often lasts only a moment.
 */
import { registryPrefix } from '../../../src/control-plane/apiserver/objects/storage/storage-prefix.ts';
import { History, unbrokenNodes, untouchedNodes, type Violation } from '../../../src/tools/lab/checks/history.ts';
import { type HistoryClaim, historyChecks } from '../../../src/tools/lab/checks/history-checks.ts';
import type { Finding } from '../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../src/tools/lab/stress/workload-invariant.ts';
import type { WorkloadContext } from './context.ts';

export class HistoryInvariants {
  /** The uids of the pods that the workload deletes without a grace period. */
  readonly forced = new Set<string>();
  readonly #context: WorkloadContext;
  readonly #invariants: WorkloadInvariant[] = [];
  /** The violations that a fault of a node would excuse, each once. */
  readonly #suspected = new Map<string, readonly [WorkloadInvariant, Exclude<Violation, string>]>();

  /** By default, the checks see the objects whose names begin with the prefix of the workload. */
  constructor(context: WorkloadContext, claims: readonly HistoryClaim[], scope = `default/${context.prefix}-`) {
    this.#context = context;
    const history = new History(scope);
    const checks = claims.map((claim) => [context.invariant(claim), historyChecks[claim](this.forced)] as const);
    this.#invariants = checks.map(([invariant]) => invariant);
    context.follow(registryPrefix, (change) => {
      const entry = history.add(change, context.cluster.nowMs());
      if (entry === null) return;
      for (const [invariant, check] of checks) {
        const violation = check(entry);
        if (typeof violation === 'string') invariant.note(`${violation}, at revision ${change.revision}`);
        else if (violation !== null) this.#suspected.set(violation.text, [invariant, violation]);
      }
    });
  }

  /** Waits for all changes so far. */
  async findings(): Promise<readonly Finding[]> {
    const doubt = await this.#context.feedsDoubt();
    const { cluster, faults } = this.#context;
    const spared = {
      untouched: untouchedNodes(cluster.nodes(), faults),
      unbroken: unbrokenNodes(cluster.nodes(), faults),
    };
    for (const [invariant, { text, node, ifNodeIs }] of this.#suspected.values())
      if (spared[ifNodeIs].has(node)) invariant.note(text);
    return this.#invariants.map((invariant) => invariant.finding(doubt));
  }
}
