/**
 * The Audit port, through which an API server appends its audit events to a file. A port is an actor's interface to
 * I/O: the actor sends it commands and receives events from it.
 */
import type { Port } from '../../runtime/actor/port.ts';

export interface AuditCommand {
  readonly type: 'append';
  readonly file: string;
  /** Whole lines. */
  readonly text: string;
}

/** Lines were lost. */
export interface AuditEvent {
  readonly type: 'failed';
  readonly message: string;
}

/** A port for simulations, which have no files. */
export function openNoAudit(emit: (event: AuditEvent) => void): Port<AuditCommand> {
  return { handle: () => emit({ type: 'failed', message: 'a simulated cluster has no files' }), close: () => {} };
}
