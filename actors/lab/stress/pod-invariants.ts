/** Claims about the pods of a workload. A feed shows each change, because a wrong state often lasts only a moment. */
import type { Subscription } from 'rxjs';
import { registryPrefix } from '../../../src/control-plane/apiserver/objects/storage/storage-prefix.ts';
import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';
import type { FinalPodCheck, PodCheck } from '../../../src/tools/lab/stress/pod-checks.ts';
import { type Finding, unknownFinding } from '../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../src/tools/lab/stress/workload-invariant.ts';
import type { WorkloadContext } from './context.ts';

export class PodInvariants {
  readonly #context: WorkloadContext;
  readonly #invariants: readonly (readonly [WorkloadInvariant, PodCheck | FinalPodCheck])[];
  readonly #feed: Subscription;
  #lostFeed: string | null = null;

  /** `checks` has a check for each claim. They see the pods whose names begin with the prefix of the workload. */
  constructor(context: WorkloadContext, checks: Readonly<Record<string, PodCheck | FinalPodCheck>>) {
    this.#context = context;
    this.#invariants = Object.entries(checks).map(([text, check]) => [context.invariant(text), check]);
    this.#feed = context.keys$(`${registryPrefix}pods/default/${context.prefix}-`).subscribe({
      next: ({ type, value, previous, revision }) => {
        const object = JSON.parse(value ?? previous ?? '{}') as Pod;
        for (const [claim, check] of this.#invariants) {
          if (typeof check === 'function') claim.note(check({ type, object, revision }));
          else check.take({ type, object, revision });
        }
      },
      error: (error: unknown) => {
        this.#lostFeed = String(error);
      },
    });
  }

  /** Waits for all changes so far, and ends the feed. */
  async findings(): Promise<readonly Finding[]> {
    const { name } = this.#context;
    const reached = await this.#context.read(() => this.#context.feedsCaughtUp());
    this.#feed.unsubscribe();
    const doubt = this.#lostFeed ?? (reached === null ? 'the store does not answer' : null);
    return this.#invariants.map(([claim, check]) => {
      if (doubt === null && typeof check !== 'function') for (const text of check.violations()) claim.note(text);
      const finding = claim.finding();
      return doubt === null || finding.outcome === 'violated' ? finding : unknownFinding(name, claim.text, doubt);
    });
  }
}
