/** Each protocol tells the client that follows a log whether it has ended or has broken off. */
import { once } from 'node:events';
import { connect } from 'node:http2';
import { get } from 'node:https';
import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import type { Cluster } from '../../../src/index.ts';
import { hello, withPods } from '../../support/cases/broken-logs.ts';

/** Resolves when each protocol has received the first line, with how each one ends. */
async function follow(cluster: Cluster, pod: string): Promise<readonly Promise<unknown>[]> {
  const { url, token, authority: ca } = cluster.access;
  const headers = { authorization: `Bearer ${token}` };
  const path = `/api/v1/namespaces/default/pods/${pod}/log?follow=true`;
  const session = connect(url, { ca }).on('error', () => {});
  onTestFinished(() => session.destroy());
  const [response] = await once(get(url + path, { ca, headers }), 'response');
  const ends: Promise<unknown>[] = [];
  for (const open of [() => response, () => session.request({ ':path': path, ...headers })]) {
    const stream: Readable = open();
    expect(String(await once(stream, 'data'))).toBe(hello);
    ends.push(finished(stream.resume()).catch((error) => error.code));
  }
  const socket = new WebSocket(url + path, { ca, headers });
  const texts: string[] = [];
  socket.on('message', (data) => texts.push(String(data)));
  await expect.poll(() => texts.join('')).toBe(hello);
  return [...ends, once(socket, 'close').then(([code]) => code)];
}

test('a log ends normally with its container, and with an error if its node dies', async () => {
  await using cluster = await withPods(2, {});
  const [whole, broken] = [await follow(cluster, 'node-0'), await follow(cluster, 'node-1')];
  await cluster.api.delete('pod/node-0');
  expect(await Promise.all(whole)).toEqual([undefined, undefined, 1000]);
  await cluster.kill('node-1');
  expect(await Promise.all(broken)).toEqual(['ECONNRESET', 'ERR_HTTP2_STREAM_ERROR', 1011]);
});
