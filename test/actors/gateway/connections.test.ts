/** Upgraded connections of the gateway: how much each side can send, and the notifications when one side ends. */
import { expect, test } from 'vitest';
import { Connections } from '../../../actors/gateway/connections.ts';
import { concatBytes, utf8, utf8Text } from '../../../src/base/bytes.ts';
import { bearerHeaders } from '../../../src/kubernetes/http/upgrade.ts';
import type { HttpRequest } from '../../../src/kubernetes/ports/listener-port.ts';
import type { ApiSessionItem } from '../../../src/kubernetes/protocol/apiserver.ts';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import { Exchanges } from '../../../src/runtime/actor/exchanges.ts';
import { ReplyBudget } from '../../../src/runtime/actor/reply-budget.ts';

const exchange = 7;
const exchanges = new Exchanges();
const budget = new ReplyBudget(() => ({ type: 'stop' }));
const path = '/api/v1/namespaces/default/pods/web';

function itemOf(id: number, body: ApiSessionItem): readonly Effect[] {
  return exchanges.take({ type: 'item', id, body });
}

function requestOf(target: string, headers: Readonly<Record<string, string>>): HttpRequest {
  return { method: 'GET', target, headers, body: new Uint8Array(0), certificate: null };
}

const webSocket = { upgrade: 'websocket', 'sec-websocket-protocol': 'v5.channel.k8s.io, v4.channel.k8s.io' };

function commandsOf(effects: readonly Effect[]): readonly unknown[] {
  return effects.flatMap((effect) => (effect.type === 'io' ? [effect.command] : []));
}

function idOf(effects: readonly Effect[]): number {
  const found = effects.find(({ type }) => type === 'subscribe');
  return found?.type === 'subscribe' ? found.id : 0;
}

function opened(): { readonly connections: Connections; readonly id: number } {
  const connections = new Connections('master-0/apiserver', 'gateway/1/', exchanges, budget);
  const id = idOf(connections.open(exchange, requestOf(`${path}/exec?command=cat&stdin=true&stdout=true`, webSocket)));
  itemOf(id, { type: 'accepted' });
  connections.written(exchange);
  return { connections, id };
}

test('a connection is upgraded when its session is accepted, and output may come then', () => {
  const connections = new Connections('master-0/apiserver', 'gateway/1/', exchanges, budget);
  const request = requestOf(`${path}/exec?command=echo&command=hi&stdout=true`, webSocket);
  const asked = connections.open(exchange, request);
  expect(asked).toMatchObject([
    { type: 'subscribe', credit: 1, body: { request: { request: { repeated: { command: ['echo', 'hi'] } } } } },
  ]);
  const accepted = itemOf(idOf(asked), { type: 'accepted' });
  expect(commandsOf(accepted)).toMatchObject([
    { type: 'switch', to: 'websocket', subprotocol: 'v5.channel.k8s.io' },
    { type: 'receive' },
    { type: 'write' },
  ]);
  expect(accepted).toContainEqual({ type: 'credit', id: idOf(asked), messages: 8 });
});

test('a rejected session gets an HTTP response, immediately if the request cannot be upgraded', () => {
  const connections = new Connections('master-0/apiserver', 'gateway/1/', exchanges, budget);
  const id = idOf(connections.open(exchange, requestOf(`${path}/exec?command=true&stdout=true`, webSocket)));
  const response = { status: 404, contentType: 'application/json', bytes: utf8('{}'), warnings: [], headers: {} };
  expect(commandsOf(itemOf(id, { type: 'refused', response }))).toMatchObject([{ type: 'respond', status: 404 }]);
  expect(connections.has(exchange)).toBe(false);
  for (const [target, headers] of [
    [path, webSocket],
    [`${path}/exec`, { upgrade: 'h2c' }],
    [`${path}/exec`, { upgrade: 'SPDY/3.1', 'x-stream-protocol-version': 'v9.channel.k8s.io' }],
    [`${path}/portforward?ports=0`, webSocket],
  ] as const) {
    expect(commandsOf(connections.open(9, requestOf(target, headers)))).toMatchObject([
      { type: 'respond', status: 400 },
    ]);
  }
});

test('output credit is returned only after the bytes are sent', () => {
  const { connections, id } = opened();
  const said = itemOf(id, { type: 'stdout', bytes: utf8('hello') });
  expect(said.some(({ type }) => type === 'credit')).toBe(false);
  expect(connections.written(exchange)).toEqual([{ type: 'credit', id, messages: 1 }]);
});

test('reading from the client pauses until the program consumes its input', () => {
  const { connections } = opened();
  const message = concatBytes([Uint8Array.of(0), new Uint8Array(100_000)]);
  const allowed: boolean[] = [];
  let asked = 0;
  for (let count = 0; count < 4; count += 1) {
    const effects = connections.received(exchange, message);
    allowed.push(commandsOf(effects).length > 0);
    for (const effect of effects) if (effect.type === 'ask') asked = effect.id;
  }
  expect(allowed).toEqual([true, true, false, false]);
  let returned: readonly unknown[] = [];
  for (let taken = 0; taken < 16 && returned.length === 0; taken += 1) {
    const effects = exchanges.take({ type: 'reply', id: asked, body: { type: 'done' } });
    for (const effect of effects) if (effect.type === 'ask') asked = effect.id;
    returned = commandsOf(effects);
  }
  expect(returned).toEqual([{ type: 'receive', exchange, messages: 2 }]);
});

test('a lost session is reported on the error channel, and the connection closes', () => {
  const { id } = opened();
  const effects = commandsOf(exchanges.take({ type: 'ended', id, reason: 'peerFailed' })) as readonly {
    type: string;
    bytes?: Uint8Array;
  }[];
  expect(effects.map(({ type }) => type)).toEqual(['write', 'end']);
  expect(utf8Text(effects[0]?.bytes ?? new Uint8Array(0))).toContain('the connection to the container was lost');
});

test('a client disconnect cancels its sessions and asks', () => {
  const { connections, id } = opened();
  const asks = connections.received(exchange, Uint8Array.of(0, 1, 2));
  const ask = asks.find(({ type }) => type === 'ask');
  expect(connections.closed(exchange)).toEqual([
    { type: 'cancelAsk', id: ask?.type === 'ask' ? ask.id : 0 },
    { type: 'unsubscribe', id },
  ]);
  expect(connections.has(exchange)).toBe(false);
});

const head = { type: 'head', status: 200, contentType: 'application/json', headers: {} };

function textsOf(effects: readonly Effect[]): readonly string[] {
  return (commandsOf(effects) as readonly { bytes?: Uint8Array }[]).flatMap(({ bytes }) =>
    bytes ? utf8Text(bytes) : [],
  );
}

test.each(['/api/v1/pods', '/apis/example.com/v1/lamps'])(
  'a watch of %s sends each event as a text message',
  (list) => {
    const connections = new Connections('master-0/apiserver', 'gateway/1/', exchanges, budget);
    const id = idOf(connections.open(exchange, requestOf(`${list}?watch=true`, { upgrade: 'websocket' })));
    expect(commandsOf(exchanges.take({ type: 'item', id, body: head }))).toMatchObject([
      { type: 'switch', to: 'websocket', isText: true },
      { type: 'receive' },
    ]);
    const events = exchanges.take({ type: 'item', id, body: { type: 'chunk', bytes: utf8('{"a":1}\n{"b":2}\n') } });
    expect(textsOf(events)).toEqual(['{"a":1}\n', '{"b":2}\n']);
    expect(connections.written(exchange)).toEqual([]);
    expect(connections.written(exchange)).toEqual([{ type: 'credit', id, messages: 1 }]);
    expect(commandsOf(connections.received(exchange, utf8('ignored')))).toMatchObject([{ type: 'receive' }]);
    expect(commandsOf(connections.endStreams())).toEqual([{ type: 'end', exchange }]);
  },
);

test('logs and channels can be in base64', () => {
  const connections = new Connections('master-0/apiserver', 'gateway/1/', exchanges, budget);
  const open = (target: string, protocol: string): number =>
    idOf(connections.open(exchange, requestOf(path + target, { ...webSocket, 'sec-websocket-protocol': protocol })));
  const log = open('/log', 'base64.binary.k8s.io');
  exchanges.take({ type: 'item', id: log, body: head });
  expect(textsOf(exchanges.take({ type: 'item', id: log, body: { type: 'chunk', bytes: utf8('hi') } }))).toEqual([
    'aGk=',
  ]);
  connections.closed(exchange);
  const id = open('/exec?command=cat&stdin=true&stdout=true', 'v4.base64.channel.k8s.io, v5.channel.k8s.io');
  expect(commandsOf(itemOf(id, { type: 'accepted' }))[0]).toMatchObject({
    subprotocol: 'v4.base64.channel.k8s.io',
    isText: true,
  });
  expect(connections.received(exchange, utf8('0aGk='))[0]).toMatchObject({ body: { request: { bytes: utf8('hi') } } });
  expect(textsOf(itemOf(id, { type: 'stdout', bytes: utf8('hi') }))).toEqual(['1aGk=']);
});

test('a token among the subprotocols becomes a header', () => {
  expect(bearerHeaders('base64url.bearer.authorization.k8s.io.YT4-Yg, base64.binary.k8s.io')).toEqual({
    authorization: 'Bearer a>>b',
    'sec-websocket-protocol': 'base64.binary.k8s.io',
  });
  expect(bearerHeaders('v5.channel.k8s.io')).toEqual({});
});
