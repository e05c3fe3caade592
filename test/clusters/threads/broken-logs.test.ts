/** Each protocol tells the client of a log that it is incomplete. A followed log ends normally, as in kube-apiserver. */
import { once } from 'node:events';
import { connect } from 'node:http2';
import { get } from 'node:https';
import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import type { Cluster } from '../../../src/index.ts';
import { withPods } from '../../support/cases/broken-logs.ts';

/** Resolves when each protocol has received the head of the response, with how each one ends. */
async function read(cluster: Cluster, pod: string, follow: boolean): Promise<readonly Promise<unknown>[]> {
  const { url, token, authority: ca } = cluster.access;
  const headers = { authorization: `Bearer ${token}` };
  const path = `/api/v1/namespaces/default/pods/${pod}/log?follow=${follow}`;
  const session = connect(url, { ca }).on('error', () => {});
  onTestFinished(() => session.destroy());
  const endOf = (stream: Readable) => finished(stream.resume()).catch((error) => error.code);
  const [response] = await once(get(url + path, { ca, headers }), 'response');
  const stream = session.request({ ':path': path, ...headers });
  const ends = [endOf(response), endOf(stream)];
  await once(stream, 'response');
  const socket = new WebSocket(url + path, { ca, headers });
  await once(socket, 'open');
  return [...ends, once(socket, 'close').then(([code]) => code)];
}

const normal = [undefined, undefined, 1000];

test('a followed log ends normally with its pod, its node and its cluster', async () => {
  await using cluster = await withPods(3, {});
  for (const [pod, end] of [
    ['node-0', () => cluster.api.delete('pod/node-0')],
    ['node-1', () => cluster.kill('node-1')],
    ['node-2', () => cluster.stop()],
  ] as const) {
    const ends = await read(cluster, pod, true);
    await end();
    expect(await Promise.all(ends), pod).toEqual(normal);
  }
});

test('another log ends with an error if its node dies', async () => {
  await using cluster = await withPods(1, {});
  await cluster.pause('node-0');
  const ends = await read(cluster, 'node-0', false);
  await cluster.kill('node-0');
  expect(await Promise.all(ends)).toEqual(['ECONNRESET', 'ERR_HTTP2_STREAM_ERROR', 1011]);
});
