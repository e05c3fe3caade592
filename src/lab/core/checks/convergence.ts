/** Finds what a cluster still has to do, and tells what lasts from what passes. */

import { controllerOf, generationOf, type KubeObject, objectKey, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { autoscalerRule } from './autoscaler-rule.ts';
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
export interface Debt {
  readonly claim: keyof typeof convergenceClaims;
  /** Is the same as long as the same thing is missing. */
  readonly id: string;
  readonly text: string;
}

const rules: readonly (readonly [Debt['claim'], readonly Rule[]])[] = [
  ['pods', podRules],
  ['workloads', [...workloadRules, ...followerRules, autoscalerRule]],
  ['deletions', deletionRules],
];

/** These can refuse or change any write of a controller. */
const admissionKinds = ['ValidatingWebhookConfiguration', 'MutatingWebhookConfiguration']
  .concat('ValidatingAdmissionPolicyBinding', 'MutatingAdmissionPolicyBinding')
  .map((kind) => `admissionregistration.k8s.io/${kind}`);

/** Whether the rules for objects apply. */
export function canJudgeObjects(state: ClusterState): boolean {
  return admissionKinds.every((kind) => state.all(kind).length === 0);
}

/** `older` has the uids of the objects from before the run. They and their dependents are spared, except for nodes. */
export function objectDebts(state: ClusterState, older: ReadonlySet<string>): readonly Debt[] {
  const isSpared = (object: KubeObject): boolean => {
    const owner = state.withUid(controllerOf(object)?.uid);
    const uids = [uidOf(object), controllerOf(object)?.uid, owner && controllerOf(owner)?.uid];
    return object.kind !== 'Node' && uids.some((uid) => older.has(uid ?? ''));
  };
  const debtsOf = (claim: Debt['claim'], { kind, component, check }: Rule): readonly Debt[] =>
    (state.facts.components.has(component) ? state.all(kind) : []).flatMap((object) => {
      const fault = isSpared(object) ? null : check(object as never, state);
      const id = `${component} ${uidOf(object)} ${generationOf(object)}`;
      return fault === null ? [] : [{ claim, id, text: `${object.kind} ${objectKey(object)} ${fault}` }];
    });
  return rules.flatMap(([claim, group]) => group.flatMap((rule) => debtsOf(claim, rule)));
}

/** Remembers since when each debt has been there at every look. A cluster that others use always has new ones. */
export class Debts {
  #open = new Map<string, Debt & { readonly sinceMs: number }>();

  take(debts: readonly Debt[], nowMs: number): void {
    this.#open = new Map(
      debts.map((debt) => [debt.id, { sinceMs: this.#open.get(debt.id)?.sinceMs ?? nowMs, ...debt }]),
    );
  }

  since(atMs: number): readonly Debt[] {
    return [...this.#open.values()].filter(({ sinceMs }) => sinceMs <= atMs);
  }
}
