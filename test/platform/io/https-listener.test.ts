/** The HTTPS listener of a master, on a real socket of this machine. */
import { EventEmitter, once } from 'node:events';
import { connect } from 'node:http2';
import { Agent, request } from 'node:https';
import { buffer, text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { selfSigned } from '../../../src/additions/shell/stand-ins/self-signed.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import type { ListenerEvent } from '../../../src/kubernetes/ports/listener-port.ts';
import { openHttpsListener } from '../../../src/platform/io/http/https-listener.ts';
import { freePort } from '../../support/free-port.ts';

const host = '127.0.0.1';
const { cert: certificate, key } = selfSigned({ hostname: 'master', address: host });

test.each(['/api/v1/pods', '/api/v1/namespaces/a/pods/web/proxy/'])(
  'a keep-alive request for %s gets its response and does not delay shutdown',
  async (path) => {
    const port = await freePort();
    let tell = (_event: ListenerEvent): void => {};
    const listener = openHttpsListener((event) => tell(event as ListenerEvent));
    const untilOneOf = (...types: readonly ListenerEvent['type'][]): Promise<ListenerEvent> =>
      new Promise((resolve) => {
        tell = (event) => {
          if (types.includes(event.type)) resolve(event);
        };
      });
    const listening = untilOneOf('listening');
    listener.handle({ type: 'listen', host, port, certificate, key, authority: certificate, bodyBytesMax: 1_000 });
    await listening;
    const agent = new Agent({ keepAlive: true, rejectUnauthorized: false });
    const asked = request({ host, port, path, agent }).end();
    const answered = once(asked, 'response').then(([response]) => text(response));
    const { exchange } = (await untilOneOf('request', 'forward')) as { readonly exchange: number };
    const drained = untilOneOf('drained');
    listener.handle({ type: 'drain' });
    listener.handle({ type: 'respond', exchange, status: 200, headers: {}, body: utf8('answer') });
    expect(await answered).toBe('answer');
    await drained;
    agent.destroy();
    listener.close();
  },
);

test('a page of a pod that has not changed comes without a body, whatever encoding it names', async () => {
  const port = await freePort();
  const prefix = '/api/v1/namespaces/a/pods/web/proxy';
  const agent = new Agent({ rejectUnauthorized: false });
  const response = 'HTTP/1.1 304 Not Modified\r\ncontent-type: text/html\r\ncontent-encoding: gzip\r\n\r\n';
  const status = await new Promise((resolve, reject) => {
    const listener = openHttpsListener((event) => {
      const { type, exchange } = event as { readonly type: string; readonly exchange: number };
      if (type === 'listening') {
        const asked = request({ host, port, path: `${prefix}/`, agent }, ({ statusCode }) => {
          resolve(statusCode);
          listener.close();
        });
        asked.on('error', reject).end();
      } else if (type === 'forward') {
        const handshake = { to: 'port', isSecure: false, target: '/', prefix, headers: { host } };
        listener.handle({ type: 'switch', exchange, ...handshake });
        listener.handle({ type: 'receive', exchange, messages: 9 });
      } else if (type === 'received') listener.handle({ type: 'write', exchange, bytes: utf8(response) });
    });
    listener.handle({ type: 'listen', host, port, certificate, key, authority: certificate, bodyBytesMax: 1_000 });
  });
  expect(status).toBe(304);
});

test.each(['HTTP/1.1', 'HTTP/2'])('a URL can contain a long command, with %s', async (version) => {
  const port = await freePort();
  const path = `/api/v1/namespaces/a/pods/web/exec?command=echo&command=${'a'.repeat(60_000)}`;
  const length = await new Promise((resolve, reject) => {
    const listener = openHttpsListener((event) => {
      const told = event as ListenerEvent;
      if (told.type === 'request') {
        resolve(told.request.target.length);
        listener.close();
      }
      if (told.type !== 'listening') return;
      if (version === 'HTTP/1.1') {
        const asked = request({ host, port, path, agent: new Agent({ rejectUnauthorized: false }) });
        asked.on('error', () => {}).on('response', ({ statusCode }) => reject(new Error(`status ${statusCode}`)));
        asked.end();
      } else {
        const session = connect(`https://${host}:${port}`, { rejectUnauthorized: false });
        session.on('error', () => {});
        session.request({ ':path': path }).on('error', reject).end();
      }
    });
    listener.handle({ type: 'listen', host, port, certificate, key, authority: certificate, bodyBytesMax: 1_000 });
  });
  expect(length).toBe(path.length);
});

test('a large response over HTTP/1.1 arrives whole, and its connection stays open for 90 s', async () => {
  const port = await freePort();
  const body = Buffer.from(Uint32Array.from({ length: 700_001 }, (_, index) => index).buffer);
  const listening = new EventEmitter();
  const listener = openHttpsListener((event) => {
    const told = event as ListenerEvent;
    if (told.type === 'listening') listening.emit('listening');
    if (told.type === 'request')
      listener.handle({ type: 'respond', exchange: told.exchange, status: 200, headers: {}, body });
  });
  listener.handle({ type: 'listen', host, port, certificate, key, authority: certificate, bodyBytesMax: 1_000 });
  await once(listening, 'listening');
  const agent = new Agent({ keepAlive: true, maxSockets: 1, rejectUnauthorized: false });
  const read = async (method: string): Promise<Buffer> => {
    const [response] = await once(request({ host, port, method, agent }).end(), 'response');
    expect(response.headers['keep-alive']).toBe('timeout=90');
    return buffer(response);
  };
  const responses = await Promise.all(['GET', 'HEAD', 'GET'].map(read));
  agent.destroy();
  listener.close();
  expect(responses.map((response) => response.equals(body) || response.length)).toEqual([true, 0, true]);
});
