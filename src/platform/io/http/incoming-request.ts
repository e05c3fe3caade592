/** Reads the headers and the body of a request, for all types of servers. */
import type { IncomingHttpHeaders } from 'node:http';
import type { Readable } from 'node:stream';
import { concatBytes } from '../../../base/bytes.ts';

/**
 * Returns the headers by lower-case names, without the pseudo-headers of HTTP/2. Repeated headers are joined by commas.
 */
export function headersOf({ headers }: { readonly headers: IncomingHttpHeaders }): Record<string, string> {
  const joined: Record<string, string> = {};
  for (const [name, value] of Object.entries(headers)) {
    if (value !== undefined && !name.startsWith(':')) joined[name] = Array.isArray(value) ? value.join(',') : value;
  }
  return joined;
}

/**
 * Collects a body. Calls one of the two functions, once. `tooLarge` is called while the client is still sending; the
 * rest must be ignored. If the client disconnects, neither is called.
 */
export function collectBody(
  request: Readable,
  bytesMax: number,
  whole: (body: Uint8Array) => void,
  tooLarge: () => void,
): void {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  request.on('data', (part: Buffer) => {
    bytes += part.length;
    if (bytes <= bytesMax) parts.push(part);
    else if (bytes - part.length <= bytesMax) tooLarge();
  });
  request.on('end', () => {
    if (bytes <= bytesMax) whole(parts.length === 1 ? (parts[0] as Uint8Array) : concatBytes(parts));
  });
}
