/**
 * Implements the Audit port, through which an API server appends events to its audit log. Each command opens the file
 * anew and appends to it. So several API servers can share a file, and a test can empty or remove it.
 */
import { appendFileSync } from 'node:fs';
import type { AuditCommand, AuditEvent } from '../../../kubernetes/ports/audit-port.ts';
import type { Port } from '../../../runtime/actor/port.ts';

export function openAuditFile(emit: (event: AuditEvent) => void): Port<AuditCommand> {
  return {
    handle: ({ file, text }) => {
      try {
        // Events can contain Secrets.
        appendFileSync(file, text, { mode: 0o600 });
      } catch (error: unknown) {
        emit({ type: 'failed', message: (error as Error).message });
      }
    },
    close: () => {},
  };
}
