/**
 * Sends typical requests to a cluster that is thrown away afterwards. The first requests of a process cost twice as
 * much as later ones, and a test would see only those.
 */
import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { cpus } from 'node:os';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import type { Access } from '../../cluster/folder/access.ts';
import { collectionOf, installation, lives, type WarmUpRequest, watchedPaths } from './warm-up-requests.ts';

/** Each batch has a CRD of its own, and about 130 requests. V8 has optimized most of their code after these batches. */
export const batches = 20;
const livesPerBatch = 10;
/** A processor counts as free if the machine's processors were idle for three quarters of this time in all. */
const lookMs = 50;

/** Resolves with true when a processor is free, or with false when `signal` is aborted. */
export async function untilProcessorIsFree(signal: AbortSignal): Promise<boolean> {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  while (!signal.aborted) {
    const before = idleMs();
    await delay(lookMs, undefined, { signal }).catch(() => {});
    if (!signal.aborted && idleMs() - before >= 0.75 * lookMs) return true;
  }
  return false;
}

/** Sends one batch, unless `signal` is aborted first. Rejects if a request fails. */
export async function sendBatch({ url, authority, token }: Access, batch: number, signal: AbortSignal): Promise<void> {
  const session = connect(url, { ca: authority }).on('error', () => {});
  const send = async (request: WarmUpRequest, tolerated?: number): Promise<boolean> => {
    const stream = open(session, token, request);
    const [[{ ':status': status }], answer] = await Promise.all([once(stream, 'response'), text(stream)]);
    if (status >= 300 && status !== tolerated) throw new Error(`${request.method} ${request.path}: ${answer}`);
    return status < 300;
  };
  try {
    for (const request of installation(batch)) await send(request);
    while (!signal.aborted && !(await send({ method: 'GET', path: collectionOf(batch) }, 404))) await delay(1);
    for (const path of watchedPaths(batch)) {
      const events = open(session, token, { method: 'GET', path });
      events.on('error', () => {}).resume();
    }
    for (let index = 0; index < livesPerBatch && !signal.aborted; index += 1) {
      for (const request of lives(batch, index)) await send(request);
    }
  } finally {
    session.destroy();
  }
}

function open(session: ClientHttp2Session, token: string, request: WarmUpRequest): ClientHttp2Stream {
  const { method, path, contentType = 'application/json', body } = request;
  const headers = { ':method': method, ':path': path, authorization: `Bearer ${token}`, 'content-type': contentType };
  const stream = session.request({ ...headers, accept: 'application/json, */*' }, { endStream: body === undefined });
  return body === undefined ? stream : stream.end(body instanceof Uint8Array ? body : JSON.stringify(body));
}
