/**
 * The admission check for FaultPlan objects in the Kubernetes API. It refuses an invalid plan when it is created, and
 * not only when it runs.
 */

import { invalidWhole } from '../../../../kubernetes/api/field-error.ts';
import { type AnyObject, nameOf } from '../../../../kubernetes/api/object-meta.ts';
import { invalidObject } from '../../../../kubernetes/api/status-errors.ts';
import { parseFaultPlan } from '../parse-plan.ts';
import { FaultPlanError } from '../plan-error.ts';

/** Throws StatusError Invalid if the plan cannot be run. */
export function admitFaultPlan(object: AnyObject): void {
  try {
    parseFaultPlan(object.spec);
  } catch (error: unknown) {
    if (!(error instanceof FaultPlanError)) throw error;
    const field = error.path === '' ? 'spec' : `spec.${error.path}`;
    const kind = { group: 'threemaster.dev', kind: 'FaultPlan' };
    throw invalidObject(kind, nameOf(object), [invalidWhole(field, `expected ${error.expected}, not ${error.came}`)]);
  }
}
