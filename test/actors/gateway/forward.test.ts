/**
 * A request to the port of a pod, from the view of the gateway: first a session is opened, then the listener talks to
 * the port.
 */
import { expect, test } from 'vitest';
import { Connections } from '../../../actors/gateway/connections.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { translateForward } from '../../../src/control-plane/apiserver/requests/gateway/translate-forward.ts';
import type { HttpRequest } from '../../../src/kubernetes/ports/listener-port.ts';
import type { ApiSessionItem } from '../../../src/kubernetes/protocol/apiserver.ts';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import { Exchanges } from '../../../src/runtime/actor/exchanges.ts';
import { ReplyBudget } from '../../../src/runtime/actor/reply-budget.ts';

const exchange = 7;
const exchanges = new Exchanges();
const budget = new ReplyBudget(() => ({ type: 'stop' }));
const prefix = '/api/v1/namespaces/default/pods/https:web:8443/proxy';

function itemOf(id: number, body: ApiSessionItem): readonly Effect[] {
  return exchanges.take({ type: 'item', id, body });
}

function requestOf(method: string, target: string): HttpRequest {
  return { method, target, headers: { host: 'api' }, body: new Uint8Array(0), certificate: null };
}

function commandsOf(effects: readonly Effect[]): readonly unknown[] {
  return effects.flatMap((effect) => (effect.type === 'io' ? [effect.command] : []));
}

function connected(): { readonly connections: Connections; readonly id: number; readonly effects: readonly Effect[] } {
  const connections = new Connections('master-0/apiserver', 'gateway/1/', exchanges, budget);
  const [asked] = connections.forward(exchange, requestOf('POST', `${prefix}/a?b`));
  const id = asked?.type === 'subscribe' ? asked.id : 0;
  return { connections, id, effects: itemOf(id, { type: 'accepted' }) };
}

test.each([
  ['GET', 'get'],
  ['HEAD', 'get'],
  ['POST', 'create'],
  ['PUT', 'update'],
  ['PATCH', 'patch'],
  ['DELETE', 'delete'],
])('%s requires the permission to %s', (method, verb) => {
  const translation = translateForward(requestOf(method, `${prefix}/x`));
  expect(translation).toMatchObject({ request: { verb, subresource: 'proxy', name: 'https:web:8443', body: null } });
});

test('a root without a slash is redirected, and an unknown method is rejected', () => {
  expect(translateForward(requestOf('GET', `${prefix}?x`))).toMatchObject({
    response: { status: 301, headers: { location: `${prefix}/?x` } },
  });
  expect(translateForward(requestOf('POST', prefix))).toMatchObject({ handshake: { target: '/' } });
  expect(translateForward(requestOf('BREW', `${prefix}/`))).toMatchObject({ response: { status: 405 } });
  const stranger = { ...requestOf('GET', prefix), isCertificateFalse: true };
  expect(translateForward(stranger)).toMatchObject({ response: { status: 401 } });
});

test('once the port is connected, the listener gets the request to forward, and both directions get credit', () => {
  const { id, effects } = connected();
  expect(commandsOf(effects)).toMatchObject([
    { type: 'switch', to: 'port', isSecure: true, target: '/a?b', prefix, headers: { host: 'api' } },
    { type: 'receive' },
  ]);
  expect(effects).toContainEqual({ type: 'credit', id, messages: 8 });
});

test("bytes flow both ways, and credit is returned once the port's output is sent", () => {
  const { connections, id } = connected();
  expect(connections.received(exchange, utf8('GET'))).toMatchObject([
    { type: 'ask', body: { type: 'sendInput', request: { isEnd: false } } },
    {},
  ]);
  const said = itemOf(id, { type: 'stdout', bytes: utf8('HTTP/1.1') });
  expect(commandsOf(said)).toMatchObject([{ type: 'write', exchange }]);
  expect(said.some(({ type }) => type === 'credit')).toBe(false);
  expect(connections.written(exchange)).toEqual([{ type: 'credit', id, messages: 1 }]);
});

test.each([
  [{ type: 'exited', exitCode: 0 }, undefined],
  [{ type: 'exited', exitCode: 137 }, 'the connection was reset'],
  [{ type: 'failed', code: 'startFailed', message: 'refused' }, 'refused'],
] as const)('the end %j of a connection', (item, failure) => {
  const { connections, id } = connected();
  const ended = itemOf(id, item);
  expect(commandsOf(ended)).toContainEqual(
    failure === undefined ? { type: 'end', exchange } : { type: 'end', exchange, failure },
  );
  expect(connections.closed(exchange)).toEqual([]);
});

test('a broken connection is reported, and a rejection becomes the response', () => {
  const { id } = connected();
  expect(commandsOf(exchanges.take({ type: 'ended', id, reason: 'peerFailed' }))).toMatchObject([
    { type: 'end', failure: expect.any(String) },
  ]);
  const others = new Connections('master-0/apiserver', 'gateway/1/', exchanges, budget);
  const [asked] = others.forward(exchange, requestOf('GET', `${prefix}/`));
  const response = { status: 403, contentType: 'application/json', bytes: utf8('{}'), warnings: [], headers: {} };
  const refused = itemOf(asked?.type === 'subscribe' ? asked.id : 0, { type: 'refused', response });
  expect(commandsOf(refused)).toMatchObject([{ type: 'respond', status: 403 }]);
  expect(utf8Text(response.bytes)).toBe('{}');
});
