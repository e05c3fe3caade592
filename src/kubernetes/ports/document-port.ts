/**
 * An API server uses the Documents port to read texts that are part of the package, but too large for the bundles of
 * threads, such as the OpenAPI descriptions. A port is an actor's interface to I/O: the actor sends it commands and
 * receives events from it.
 */
import type { Port } from '../../runtime/actor/port.ts';

export interface DocumentCommand {
  readonly type: 'read';
  readonly name: string;
}

export interface DocumentEvent {
  readonly type: 'read';
  readonly name: string;
  /** Null if there is no such text. */
  readonly text: string | null;
}

/** A port without documents, for simulations, which do not have the files of the package. */
export function openNoDocuments(emit: (event: DocumentEvent) => void): Port<DocumentCommand> {
  return { handle: ({ name }) => emit({ type: 'read', name, text: null }), close: () => {} };
}
