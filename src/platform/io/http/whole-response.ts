/**
 * Reads the whole body of an HTTP response up to a size limit, for the clients of webhooks and extension API servers.
 */
import type { IncomingMessage } from 'node:http';

/** Calls one of the two functions. `failed` can be called more than once. */
export function readWhole(
  response: IncomingMessage,
  bytesMax: number,
  whole: (bytes: Uint8Array) => void,
  failed: (message: string) => void,
): void {
  const chunks: Buffer[] = [];
  let length = 0;
  response.on('data', (chunk: Buffer) => {
    chunks.push(chunk);
    length += chunk.length;
    if (length > bytesMax) failed(`the response has more than ${bytesMax} bytes`);
  });
  response.on('error', () => failed('unexpected EOF'));
  response.on('end', () => whole(new Uint8Array(Buffer.concat(chunks))));
}
