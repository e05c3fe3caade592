/**
 * Warms up the JIT compiler of a spare envtest process, by sending typical requests to a cluster that is thrown away
 * afterwards. The first requests of a process cost twice as much as later ones, and a test would otherwise see only
 * those.
 */

import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { text } from 'node:stream/consumers';
import { must } from '../../../base/assert.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { Deadline, realTime } from '../../../waiting/deadline.ts';
import { waitUntil } from '../../../waiting/wait-until.ts';
import {
  cleanUp,
  collectionOf,
  installation,
  lifeCycleRequests,
  removal,
  type WarmUpRequest,
  watchedPaths,
} from './warm-up-requests.ts';
import { startWebhook } from './warm-up-webhook.ts';

/** Each batch has a CRD of its own, and about 120 requests. V8 has optimized most of their code after these batches. */
export const batches = 20;
const lifeCyclesPerBatch = 6;
/** Sends one batch, unless `signal` is aborted first. Rejects if a request fails. */
export async function sendBatch(cluster: Cluster, batch: number, signal: AbortSignal): Promise<void> {
  const { url, authority, token } = cluster.access;
  const webhook = await startWebhook(must(cluster.inspection.identity, 'a cluster with an address').certificates);
  const session = connect(url, { ca: authority }).on('error', () => {});
  const send = async (request: WarmUpRequest, tolerated = request.refusal): Promise<boolean> => {
    if (signal.aborted) return true;
    const stream = open(session, token, request);
    const [[{ ':status': status }], response] = await Promise.all([once(stream, 'response'), text(stream)]);
    if (status >= 300 && status !== tolerated) throw new Error(`${request.method} ${request.path}: ${response}`);
    return status < 300;
  };
  try {
    for (const request of installation(batch, webhook.clientConfig)) await send(request);
    await waitUntil(new Deadline(realTime, Infinity), () => send({ method: 'GET', path: collectionOf(batch) }, 404));
    for (const path of watchedPaths(batch)) {
      const events = open(session, token, { method: 'GET', path });
      events.on('error', () => {}).resume();
    }
    for (let index = 0; index < lifeCyclesPerBatch; index += 1) {
      for (const request of lifeCycleRequests(batch, index)) await send(request);
      await Promise.all(cleanUp(batch).map((request) => send(request)));
    }
    for (const request of removal(batch)) await send(request);
  } finally {
    session.destroy();
    webhook.close();
  }
}

function open(session: ClientHttp2Session, token: string, request: WarmUpRequest): ClientHttp2Stream {
  const { method, path, contentType = 'application/json', accept = 'application/json, */*', body } = request;
  const headers = { ':method': method, ':path': path, authorization: `Bearer ${token}`, 'content-type': contentType };
  const stream = session.request({ ...headers, accept }, { endStream: body === undefined });
  return body === undefined ? stream : stream.end(body instanceof Uint8Array ? body : JSON.stringify(body));
}
