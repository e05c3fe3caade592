/**
 * Lets a built-in stress workload check some invariants of `checks/core/history-checks.ts` on its objects. It follows
 * every change in the store, because a wrong state often lasts only a moment. A violation that a fault might explain is
 * judged at the end, when all faults are known.
 */

import { registryPrefix } from '../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import { unknownFaults } from '../checks/core/exemptions.ts';
import { canCause, type ExcusableViolation, History } from '../checks/core/history.ts';
import { type HistoryClaim, historyChecks } from '../checks/core/history-checks.ts';
import type { WorkloadInvariant } from './core/workload-invariant.ts';
import type { Workload } from './workload.ts';

export class HistoryInvariants {
  /** The uids of the pods that the workload deletes without a grace period. */
  readonly forced = new Set<string>();
  readonly #workload: Workload;
  /** The checks that no change has concerned so far. */
  readonly #idle: Set<WorkloadInvariant>;
  /** The violations that a fault might exempt, each once. */
  readonly #suspected = new Map<string, readonly [WorkloadInvariant, ExcusableViolation, atMs: number]>();

  /** By default, the checks see the objects whose names begin with the prefix of the workload. */
  constructor(workload: Workload, claims: readonly HistoryClaim[], scope = `default/${workload.prefix}-`) {
    this.#workload = workload;
    const history = new History(scope);
    const facts = { ...workload.cluster.inspection.options.timing, forced: this.forced };
    const checks = claims.map((claim) => {
      const { concerns, begin } = historyChecks[claim];
      return { invariant: workload.invariant(claim), concerns, check: begin(facts) };
    });
    this.#idle = new Set(checks.map(({ invariant }) => invariant));
    workload.follow(registryPrefix, ({ key, value, revision }) => {
      const entry = history.add(key, () => value && JSON.parse(value), workload.cluster.nowMs());
      if (entry === null) return;
      for (const { invariant, concerns, check } of checks) {
        if (this.#idle.has(invariant) && concerns(entry)) this.#idle.delete(invariant);
        const violation = check(entry);
        if (typeof violation === 'string') invariant.note(`${violation}, at revision ${revision}`);
        else if (violation !== null) this.#suspect(invariant, violation, entry.atMs, revision);
      }
    });
  }

  /** Later changes of an object can repeat its violation. A delayed write is a single change, so each one is judged. */
  #suspect(invariant: WorkloadInvariant, violation: ExcusableViolation, atMs: number, revision: number): void {
    const text = violation.isThroughout ? `${violation.text}, at revision ${revision}` : violation.text;
    if (!this.#suspected.has(text)) this.#suspected.set(text, [invariant, { ...violation, text }, atMs]);
  }

  /** Waits for all changes so far. */
  async judge(): Promise<void> {
    await this.#workload.catchUp();
    for (const invariant of this.#idle) invariant.skipAll('no change in this run concerned it');
    for (const suspected of this.#suspected.values()) this.#judgeSuspected(...suspected);
  }

  #judgeSuspected(invariant: WorkloadInvariant, violation: ExcusableViolation, atMs: number): void {
    const { exemptions, isSimulated } = this.#workload;
    const { text, node, effects } = violation;
    const exemption = exemptions.of(effects, { nodes: [node] }).find(canCause(violation, atMs));
    if (exemption !== undefined) invariant.skip(exemption.reason);
    else if (!exemptions.areKnown) invariant.doubt ??= `${text}; ${unknownFaults}`;
    else if (!isSimulated && effects.includes('wrongClockRate'))
      invariant.doubt ??= `${text}; on real threads, the time of a change is not known exactly, so try a simulation`;
    else invariant.note(text, { atMs });
  }
}
