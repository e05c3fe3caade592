/** Requests to this machine reach it directly. */
import { once } from 'node:events';
import http, { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { directFetch } from '../../../src/platform/system/direct-fetch.ts';

afterEach(() => vi.restoreAllMocks());

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const echo: RequestListener = (request, response) => {
  const { method, headers } = request;
  void text(request).then((body) => response.end(`${method} ${headers.authorization} ${body}`));
};
const asked = { method: 'POST', headers: { Authorization: 'secret' }, body: 'order' };

test('neither fetch nor the global agent is used, which NODE_USE_ENV_PROXY leads to a proxy', async () => {
  const spies = [vi.spyOn(globalThis, 'fetch'), vi.spyOn(http.globalAgent as never, 'addRequest')];
  expect(await (await directFetch(await serve(echo), asked)).text()).toBe('POST secret order');
  for (const spy of spies) expect(spy).not.toHaveBeenCalled();
});

test('another host is left to fetch', async () => {
  vi.spyOn(globalThis, 'fetch').mockResolvedValue(new Response('far'));
  expect(await (await directFetch('http://127.0.0.1.example/')).text()).toBe('far');
});

test.each([
  [307, 'POST undefined order'],
  [303, 'GET undefined '],
])('after the redirect %i, another server gets no token', async (status, seen) => {
  const location = await serve(echo);
  const first = await serve((_request, response) => response.writeHead(status, { location }).end());
  expect(await (await directFetch(first, asked)).text()).toBe(seen);
});

test('a redirect loop terminates', async () => {
  const url = await serve((_request, response) => response.writeHead(302, { location: '/' }).end());
  await expect(directFetch(url)).rejects.toThrow('stopped after 20 redirects');
});

test('a request that is aborted rejects with the reason', async () => {
  const controller = new AbortController();
  const url = await serve(() => controller.abort(new Error('too late')));
  await expect(directFetch(url, { signal: controller.signal })).rejects.toThrow('too late');
});
