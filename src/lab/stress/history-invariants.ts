/**
 * Invariants about the objects of a workload. A feed shows each change, because a wrong state often lasts only a
 * moment.
 */

import { registryPrefix } from '../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import { History, punctualNodes, unbrokenNodes, untouchedNodes, type Violation } from '../checks/core/history.ts';
import { type HistoryClaim, historyChecks } from '../checks/core/history-checks.ts';
import type { WorkloadInvariant } from './core/workload-invariant.ts';
import { Workload } from './workload.ts';

const failoverMs = 6_000;

export class HistoryInvariants {
  /** The uids of the pods that the workload deletes without a grace period. */
  readonly forced = new Set<string>();
  readonly #workload: Workload;
  /** The violations that a fault of a node would excuse, each once. */
  readonly #suspected = new Map<string, readonly [WorkloadInvariant, Exclude<Violation, string>]>();

  /** By default, the checks see the objects whose names begin with the prefix of the workload. */
  constructor(workload: Workload, claims: readonly HistoryClaim[], scope = `default/${workload.prefix}-`) {
    this.#workload = workload;
    const history = new History(scope);
    const { nodeGraceMs } = workload.cluster.inspection.options.timing;
    const checks = claims.map(
      (claim) => [workload.invariant(claim), historyChecks[claim](this.forced, nodeGraceMs)] as const,
    );
    workload.follow(registryPrefix, (change) => {
      const entry = history.add(change, workload.cluster.nowMs());
      if (entry === null) return;
      for (const [invariant, check] of checks) {
        const violation = check(entry);
        if (typeof violation === 'string') invariant.note(`${violation}, at revision ${change.revision}`);
        else if (violation !== null) this.#suspected.set(violation.text, [invariant, violation]);
      }
    });
  }

  /** Waits for all changes so far. */
  async judge(): Promise<void> {
    await this.#workload.catchUp();
    const nodes = this.#workload.cluster.nodes();
    const problems = this.#workload.faults;
    const { nodeGraceMs, evictionSeconds } = this.#workload.cluster.inspection.options.timing;
    // With less time, a kubelet may not find a working API server before its pods are evicted.
    const isPatient = nodeGraceMs + evictionSeconds * 1_000 >= failoverMs;
    // On real threads, a change arrives some time after its commit.
    const hasTrueTimes = this.#workload.isSimulated && problems?.every(({ fault }) => fault !== 'driftClock');
    const spared = {
      untouched: untouchedNodes(isPatient ? nodes : [], problems),
      unbroken: unbrokenNodes(nodes, problems),
      punctual: punctualNodes(nodes, problems),
      timed: new Set(hasTrueTimes ? nodes : []),
    };
    for (const [invariant, { text, node, ifNodeIs }] of this.#suspected.values())
      if (spared[ifNodeIs].has(node)) invariant.note(text);
  }
}
