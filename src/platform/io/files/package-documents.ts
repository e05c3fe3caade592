/**
 * Implements the Documents port, through which an actor reads large files that ship with this package, such as the
 * OpenAPI schemas. They are Brotli files (NAME.br) next to the bundles. Each is read synchronously on the actor's
 * thread when it is needed, which takes a few milliseconds.
 */
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import type { DocumentCommand, DocumentEvent } from '../../../kubernetes/ports/document-port.ts';
import type { Port } from '../../../runtime/actor/port.ts';

/** Opens the port. The documents are in the parent folder of the thread bundles. */
export function openPackageDocuments(emit: (event: DocumentEvent) => void): Port<DocumentCommand> {
  return {
    handle: ({ name }) => emit({ type: 'read', name, text: read(name) }),
    close: () => {},
  };
}

function read(name: string): string | null {
  try {
    return brotliDecompressSync(readFileSync(new URL(`../${name}.br`, import.meta.url))).toString('utf8');
  } catch (error: unknown) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}
