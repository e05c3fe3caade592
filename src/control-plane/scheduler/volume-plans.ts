/**
 * Volumes that are planned for scheduled pods, until the API server shows the result: existing volumes for claims, and
 * claims whose volume is created on a node. Without these plans, two pods could use the same volume.
 * Models kubernetes pkg/scheduler/framework/plugins/volumebinding/assume_cache.go.
 */
import { assert } from '../../base/assert.ts';

/** The plan for the volumes of one pod. Claims are named `namespace/name`. */
export interface VolumePlan {
  readonly nodeName: string;
  /** Existing volumes, by the claim that they are planned for. */
  readonly matched: ReadonlyMap<string, string>;
  /** Claims whose volume has to be created for that node. */
  readonly provisioned: readonly string[];
}

export class VolumePlans {
  readonly #plans = new Map<string, VolumePlan>();
  /** The claim that each volume is planned for, by volume and by uid of each pod that uses the claim. */
  readonly #kept = new Map<string, Map<string, string>>();

  /** Returns the plan of a pod by its uid. */
  get(uid: string): VolumePlan | undefined {
    return this.#plans.get(uid);
  }

  /** Returns the claim that a volume is planned for. */
  claimOf(volumeName: string): string | undefined {
    return this.#kept.get(volumeName)?.values().next().value;
  }

  /** @internal */
  set(uid: string, plan: VolumePlan): void {
    this.delete(uid);
    this.#plans.set(uid, plan);
    for (const [claim, volume] of plan.matched) {
      const known = this.claimOf(volume);
      assert(known === undefined || known === claim, 'a volume is kept for one claim', { volume, known, claim });
      this.#kept.set(volume, (this.#kept.get(volume) ?? new Map<string, string>()).set(uid, claim));
    }
  }

  /** @internal */
  delete(uid: string): void {
    const plan = this.#plans.get(uid);
    if (plan === undefined) return;
    this.#plans.delete(uid);
    for (const volume of plan.matched.values()) {
      const pods = this.#kept.get(volume);
      pods?.delete(uid);
      if (pods?.size === 0) this.#kept.delete(volume);
    }
  }
}
