/**
 * The descriptions of kinds and fields for OpenAPI documents. They are half a megabyte of text, and are read from a
 * file when a client first requests such a document.
 */

import { type Descriptions, noDescriptions } from '../../../../kubernetes/kinds/openapi/descriptions.ts';
import type { DocumentCommand, DocumentEvent } from '../../../../kubernetes/ports/document-port.ts';
import type { Effect } from '../../../../runtime/actor/effect.ts';
import { type Flow, waitFor } from '../../../../runtime/actor/flow.ts';

/** The name of the file, which scripts/build.ts creates. */
const documentName = 'descriptions.json';
const signal = 'descriptions';

export class OpenapiDescriptions {
  #descriptions: Descriptions | null = null;
  #state: 'unused' | 'wanted' | 'requested' = 'unused';

  /** Empty until `load` has returned. */
  get texts(): Descriptions {
    return this.#descriptions ?? noDescriptions;
  }

  /** Reads the file if necessary. Returns when its content is known or the file is missing. */
  *load(): Flow<void> {
    if (this.#state === 'unused') this.#state = 'wanted';
    while (this.#descriptions === null) yield* waitFor(signal);
  }

  /** Returns the command to read the file, after `load` has been called. */
  takeCommands(): readonly Effect[] {
    if (this.#state !== 'wanted') return [];
    this.#state = 'requested';
    const command: DocumentCommand = { type: 'read', name: documentName };
    return [{ type: 'io', port: 'documents', command }];
  }

  /** Takes the content of the file. Returns the signal that `load` waits for. */
  take({ text }: DocumentEvent): string {
    this.#descriptions = text === null ? noDescriptions : (JSON.parse(text) as Descriptions);
    return signal;
  }
}
