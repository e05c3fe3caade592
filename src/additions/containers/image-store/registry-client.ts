/**
 * Sends the HTTP requests of pulls and pushes to registries. It only does the I/O: the pure code in `../images` decides
 * what to request, and interprets the responses.
 */

import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { Readable, Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { ReadableStream } from 'node:stream/web';
import { directFetch } from '../../../platform/system/direct-fetch.ts';
import type { RegistryReply, RegistryRequest } from '../images/exchange.ts';
import { manifestBytesMax } from '../images/limits.ts';

const responseTimeoutMs = 30_000;
/** The minimum speed of an upload. */
const bodyBytesPerMsMin = 100;

/** Returns the timeout for a response. It increases with the size of the request's body. */
export function timeoutMsOf(body: Uint8Array | undefined): number {
  return responseTimeoutMs + Math.ceil((body?.length ?? 0) / bodyBytesPerMsMin);
}

/** Sends a request with a small response. Never rejects. */
export async function request(asked: RegistryRequest, signal: AbortSignal): Promise<RegistryReply> {
  return reportingErrors(asked, async () => {
    const response = await send(asked, AbortSignal.any([signal, AbortSignal.timeout(timeoutMsOf(asked.body))]));
    return responseOf(response);
  });
}

/**
 * Writes the body of a successful response to a file, up to `bytesMax`. With the flag `a` it is added at the end. If it
 * succeeds, resolves with null. Never rejects.
 */
export async function download(
  asked: RegistryRequest,
  file: string,
  bytesMax: number,
  signal: AbortSignal,
  flags: 'w' | 'a' = 'w',
): Promise<RegistryReply | null> {
  return reportingErrors(asked, async () => {
    const response = await send(asked, signal);
    if (response.status !== 200 || response.body === null) return responseOf(response);
    const body = Readable.fromWeb(response.body as ReadableStream<Uint8Array>);
    await pipeline(
      body,
      bounded(bytesMax, 'there is more in the layer'),
      createWriteStream(file, { flags, mode: 0o600 }),
      { signal },
    );
    return null;
  });
}

function send({ method, url, headers, body }: RegistryRequest, signal: AbortSignal): Promise<Response> {
  return directFetch(url, { method, headers: { ...headers }, signal, ...(body === undefined ? {} : { body }) });
}

async function responseOf(response: Response): Promise<RegistryReply> {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of (response.body ?? []) as AsyncIterable<Uint8Array>) {
    bytes += part.length;
    if (bytes > manifestBytesMax) throw new Error(`the response has more than ${manifestBytesMax} bytes`);
    parts.push(part);
  }
  const body = Buffer.concat(parts);
  const digest = `sha256:${createHash('sha256').update(body).digest('hex')}`;
  return { type: 'response', status: response.status, headers: Object.fromEntries(response.headers), body, digest };
}

async function reportingErrors<Reply>(
  { url }: RegistryRequest,
  work: () => Promise<Reply>,
): Promise<Reply | { readonly type: 'failed'; readonly message: string }> {
  try {
    return await work();
  } catch (error) {
    const { message, cause } = error as Error;
    const reason = cause instanceof Error ? cause.message : message;
    return { type: 'failed', message: `${url}: ${reason}` };
  }
}

/** Passes bytes on, up to `bytesMax`. The error begins with `problem`. */
export function bounded(bytesMax: number, problem: string): Transform {
  let bytes = 0;
  return new Transform({
    transform: (part: Uint8Array, _encoding, done) => {
      bytes += part.length;
      if (bytes > bytesMax) done(new Error(`${problem} than ${bytesMax} bytes`));
      else done(null, part);
    },
  });
}
