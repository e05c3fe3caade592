/** The part of an API server's state that admission plugins need. They take it as their first argument. */

import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import type { AccessEnvironment } from '../access/environment.ts';
import type { AuditNotes } from './audit-notes.ts';
import type { Policies } from './policies/policies.ts';
import type { AdmissionWebhooks } from './webhooks/admission-webhooks.ts';

export interface AdmissionEnvironment extends AccessEnvironment {
  readonly policies: Policies;
  readonly webhooks: AdmissionWebhooks;
  readonly auditNotes: AuditNotes;
  /** Throws StatusError if a new FaultPlan cannot be run. The cluster provides it, because it defines the plans. */
  readonly admitFaultPlan: (object: AnyObject) => void;
}
