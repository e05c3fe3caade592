/**
 * The type of the rules with which `DeletionAudit` decides whether a component had a reason to delete an object. A
 * component may delete only the kinds for which it has a rule.
 */
import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import type { Skipped } from './claim.ts';
import type { Lifetime } from './lifetime.ts';

export interface DeletionRule {
  readonly component: string;
  /** `*` stands for all kinds. */
  readonly kind: string;
  /** Why the deletion is wrong if `hasReason` fails. It follows "although" in the text of the violation. */
  readonly objection: string;
  readonly hasReason: (lifetime: Lifetime<never>) => boolean | Skipped;
}

export const wrongClock: Skipped = { skipped: 'a clock was wrong, and the deletion depends on the time' };

export function rule<T extends KubeObject>(
  component: string,
  kind: string,
  objection: string,
  hasReason: (lifetime: Lifetime<T>) => boolean | Skipped,
): DeletionRule {
  return { component, kind, objection, hasReason };
}
