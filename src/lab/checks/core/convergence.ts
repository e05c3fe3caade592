/**
 * The pure part of the convergence check (`../convergence-check.ts`). It applies the rules that find the work which a
 * cluster still has to do, and tracks which of that work stays pending and which is only transient.
 */

import { generationOf, type KubeObject, objectKey, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { autoscalerRule } from './autoscaler-rule.ts';
import type { Skipped } from './claim.ts';
import type { ClusterState, Rule } from './cluster-state.ts';
import { deletionRules, followerRules } from './object-rules.ts';
import { podRules } from './pod-rules.ts';
import { workloadRules } from './workload-rules.ts';

export const convergenceClaims = {
  progress: 'a connected majority of the masters serves',
  pods: 'each pod runs exactly if its node can run it',
  workloads: 'each workload has its pods, and its status says so',
  deletions: 'deletions end, and no dependent outlives its owner',
  leases: 'no key has a lease that is gone',
  caches: 'replicas, watch caches and informers catch up with the store',
} as const;

/** Something that is not yet as it must be. */
export interface PendingWork {
  readonly claim: keyof typeof convergenceClaims;
  /** Is the same as long as the same thing is missing. */
  readonly id: string;
  readonly text: string;
  /** The object that waits, and its key in the store. */
  readonly object?: KubeObject | undefined;
  readonly key?: string | undefined;
  /** Responsible for the next step: a component as rules name it, or the path of an actor. */
  readonly component?: string;
  readonly actor?: string;
}

const rules: readonly (readonly [PendingWork['claim'], Rule])[] = [
  ...podRules.map((rule) => ['pods', rule] as const),
  ...[...workloadRules, ...followerRules, autoscalerRule].map((rule) => ['workloads', rule] as const),
  ...deletionRules.map((rule) => ['deletions', rule] as const),
];

export interface ObjectWork {
  readonly pending: readonly PendingWork[];
  /** An entry for each object that a rule could not judge. */
  readonly skipped: readonly (Skipped & Pick<PendingWork, 'claim'>)[];
}

/** `blockerOf` returns what can keep any component from working on an object, or null. */
export function objectWork(state: ClusterState, blockerOf: (object: KubeObject) => Skipped | null): ObjectWork {
  const pending: PendingWork[] = [];
  const skipped: ObjectWork['skipped'][number][] = [];
  for (const [claim, { kind, component, check }] of rules) {
    for (const object of state.facts.components.has(component) ? state.all(kind) : []) {
      const problem = check(object as never, state);
      const result = typeof problem === 'string' ? (blockerOf(object) ?? problem) : problem;
      const id = `${component} ${uidOf(object)} ${generationOf(object)}`;
      if (typeof result === 'string')
        pending.push({ claim, id, object, component, text: `${object.kind} ${objectKey(object)} ${result}` });
      else if (result !== null) skipped.push({ claim, ...result });
    }
  }
  return { pending, skipped };
}

/** One change leads to about this many steps in a row, such as from a Deployment to the endpoints of its pods. */
const roundsMin = 6;
const busyAfterMs = 3_000;

/**
 * Tracks since when each item of work has been pending. A cluster that keeps getting work, from CronJobs or from
 * other clients, always has new work. So checks are grouped in rounds: a round ends when all items of its first check
 * are done.
 */
export class PendingWorkTracker {
  #open = new Map<string, PendingWork & { readonly sinceMs: number }>();
  #firstMs: number | null = null;
  #roundMs = -Infinity;
  #rounds = 0;
  #busyRounds = 0;
  #isBusy = false;

  /** The cluster has finished its pending work round after round, but new work keeps arriving. */
  get isBusy(): boolean {
    return this.#isBusy;
  }

  /** No work is pending, or a whole round has passed since the cluster counts as busy. */
  get areSettled(): boolean {
    return this.#open.size === 0 || this.#busyRounds > 1;
  }

  take(pending: readonly PendingWork[], nowMs: number): void {
    this.#open = new Map(
      pending.map((work) => [work.id, { sinceMs: this.#open.get(work.id)?.sinceMs ?? nowMs, ...work }]),
    );
    this.#firstMs ??= nowMs;
    if (this.since(this.#roundMs).length > 0) return;
    this.#roundMs = nowMs;
    this.#rounds += 1;
    if (this.#isBusy) this.#busyRounds += 1;
    this.#isBusy = this.#rounds >= roundsMin && nowMs - this.#firstMs >= busyAfterMs;
  }

  since(atMs: number): readonly PendingWork[] {
    return [...this.#open.values()].filter(({ sinceMs }) => sinceMs <= atMs);
  }
}
