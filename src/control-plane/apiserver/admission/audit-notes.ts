/**
 * Collects the audit annotations of policies and webhooks. Without an audit log, each annotation becomes a line in
 * the log of the API server.
 */

import type { Json } from '../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../kubernetes/api/json/json-text.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { AuditLog } from '../objects/audit/audit-log.ts';
import type { AdmissionAttributes } from './attributes.ts';

export class AuditNotes {
  readonly #audit: AuditLog | null;
  #effects: Effect[] = [];

  constructor(audit: AuditLog | null = null) {
    this.#audit = audit;
  }

  add({ operation, served, namespace, name, user, request }: AdmissionAttributes, key: string, value: Json): void {
    const { resource } = served.info;
    const text = typeof value === 'string' ? value : jsonText(value);
    if (this.#audit !== null && request !== undefined) {
      this.#audit.annotate(request, key, text);
      return;
    }
    const fields = { operation, resource, namespace, name, user: user.name, key, value: text };
    this.#effects.push({ type: 'log', level: 'info', message: 'audit annotation', fields });
  }

  /** Returns the log lines for the annotations that were added since the last call. */
  takeEffects(): readonly Effect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
