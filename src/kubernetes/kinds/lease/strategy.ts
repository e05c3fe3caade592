/** The rules for creating and changing Leases. Models kubernetes pkg/apis/coordination/validation. */

import { forbiddenField, invalid } from '../../api/field-error.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { checkedNonNegative } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { checkedElection } from './election.ts';

/** Lease: the current holder of a role, and the time until which it holds the role. */
export interface Lease extends KubeObject {
  readonly spec?: {
    readonly holderIdentity?: string;
    readonly leaseDurationSeconds?: number;
    readonly acquireTime?: string;
    readonly renewTime?: string;
    readonly leaseTransitions?: number;
    readonly strategy?: string;
    readonly preferredHolder?: string;
  };
}

export const leaseStrategy: RestStrategy<Lease> = {
  allowsCreateOnUpdate: true,
  needsVersion: true,
  allowsAnyFinalizer: true,
  validate({ spec }) {
    const errors = checkedNonNegative('spec.leaseTransitions', spec?.leaseTransitions);
    const durationSeconds = spec?.leaseDurationSeconds;
    if (durationSeconds !== undefined && durationSeconds <= 0) {
      errors.push(invalid('spec.leaseDurationSeconds', durationSeconds, 'must be greater than 0'));
    }
    if (spec?.strategy !== undefined) errors.push(...checkedElection(spec.strategy));
    if ((spec?.preferredHolder ?? '') !== '' && (spec?.strategy ?? '') === '') {
      errors.push(forbiddenField('spec.preferredHolder', 'may only be specified if `strategy` is defined'));
    }
    return errors;
  },
};
