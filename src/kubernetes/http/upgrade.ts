/**
 * Negotiates HTTP upgrades (WebSocket or SPDY) for exec, attach, port-forward, logs and watches. It picks a protocol
 * that the client offers, and returns the handshake for the 101 response together with the codec for the upgraded
 * connection (its `Wire`, see wire.ts).
 */
import { decodeBase64, encodeBase64 } from '../../base/base64.ts';
import { emptyBytes, utf8, utf8Text } from '../../base/bytes.ts';
import type { Query } from '../api/request.ts';
import { badRequest } from '../api/status-errors.ts';
import { Base64Wire } from './base64-wire.ts';
import { ChannelCommandWire, ChannelForwardWire } from './channel-wire.ts';
import { flagOf, valuesOf } from './query.ts';
import { SpdyCommandWire, SpdyForwardWire } from './spdy-wire.ts';
import type { Wire } from './wire.ts';

export type Handshake =
  /** `subprotocol` is empty if the client offers none. */
  | { readonly to: 'websocket'; readonly subprotocol: string; readonly isText: boolean }
  /** The headers of the response with status 101. */
  | { readonly to: 'bytes'; readonly headers: Readonly<Record<string, string>> };

export interface Upgrade {
  readonly handshake: Handshake;
  readonly wire: Wire;
}

/** A WebSocket on which the client only reads. Its messages have no channels. */
export interface StreamUpgrade {
  readonly handshake: Handshake;
  /** The messages that are sent at once. */
  readonly greeting: readonly Uint8Array[];
  /** Splits a chunk of the stream into messages. */
  readonly messages: (chunk: Uint8Array) => readonly Uint8Array[];
}

const lineFeed = 0x0a;
const bearerPrefix = 'base64url.bearer.authorization.k8s.io.';
const commandProtocols = [
  'v5.channel.k8s.io',
  'v4.channel.k8s.io',
  'v3.channel.k8s.io',
  'v2.channel.k8s.io',
  'channel.k8s.io',
];
const base64Channels = ['v4.base64.channel.k8s.io', 'base64.channel.k8s.io'];
const forwardChannels = ['v4.channel.k8s.io', 'channel.k8s.io', ...base64Channels];
const forwardProtocol = 'portforward.k8s.io';
const tunnelProtocol = `SPDY/3.1+${forwardProtocol}`;

/**
 * Chooses the protocol for `subresource`: exec, attach or portforward. Headers have lower-case names. Throws
 * StatusError BadRequest.
 */
export function chooseUpgrade(headers: Readonly<Record<string, string>>, subresource: string, query: Query): Upgrade {
  const upgrade = (headers['upgrade'] ?? '').toLowerCase();
  const isForward = subresource === 'portforward';
  if (upgrade === 'websocket') {
    const offered = listOf(headers['sec-websocket-protocol']);
    return isForward ? forwardByWebSocket(offered, query) : commandByWebSocket(offered, query);
  }
  if (upgrade !== 'spdy/3.1') throw badRequest('Upgrade request required');
  const offered = listOf(headers['x-stream-protocol-version']);
  const supported = isForward ? [forwardProtocol] : commandProtocols;
  const chosen = supported.find((protocol) => offered.includes(protocol));
  if (chosen === undefined) {
    throw badRequest(`unable to upgrade: none of the protocols is supported; supported: ${supported.join(', ')}`);
  }
  const response = { connection: 'Upgrade', upgrade: 'SPDY/3.1', 'x-stream-protocol-version': chosen };
  const wire = isForward ? new SpdyForwardWire() : new SpdyCommandWire(versionOf(chosen), streamsOf(query));
  return { handshake: { to: 'bytes', headers: response }, wire };
}

/**
 * Chooses the protocol for a log. An empty message tells the client that there is a response. Throws StatusError
 * BadRequest. Models apimachinery pkg/util/httpstream/wsstream/stream.go.
 */
export function chooseLogUpgrade(headers: Readonly<Record<string, string>>): StreamUpgrade {
  const handshake = webSocket(
    chooseSubprotocol(offeredByWebSocket(headers), ['binary.k8s.io', 'base64.binary.k8s.io']),
  );
  return {
    handshake,
    greeting: [emptyBytes],
    messages: (chunk) => [handshake.isText ? utf8(encodeBase64(chunk)) : chunk],
  };
}

/**
 * Chooses the protocol for a watch. Each event is one text message, and any subprotocol is accepted. Throws StatusError
 * BadRequest. Models apiserver pkg/endpoints/handlers/watch.go HandleWS.
 */
export function chooseWatchUpgrade(headers: Readonly<Record<string, string>>): StreamUpgrade {
  const [subprotocol = ''] = offeredByWebSocket(headers);
  return { handshake: { to: 'websocket', subprotocol, isText: true }, greeting: [], messages: splitLines };
}

/**
 * Returns the headers to replace if a token is among the subprotocols of a WebSocket; browsers have no other way to
 * send one. Models apiserver pkg/authentication/request/websocket.
 */
export function bearerHeaders(protocols: string | undefined): Readonly<Record<string, string>> {
  const offered = listOf(protocols);
  const bearer = offered.find((protocol) => protocol.startsWith(bearerPrefix));
  if (bearer === undefined) return {};
  const token = decodeBase64(bearer.slice(bearerPrefix.length).replaceAll('-', '+').replaceAll('_', '/'));
  return {
    authorization: `Bearer ${utf8Text(token)}`,
    'sec-websocket-protocol': offered.filter((protocol) => !protocol.startsWith(bearerPrefix)).join(', '),
  };
}

function offeredByWebSocket(headers: Readonly<Record<string, string>>): readonly string[] {
  if ((headers['upgrade'] ?? '').toLowerCase() !== 'websocket') throw badRequest('no upgrade is possible');
  return listOf(headers['sec-websocket-protocol']);
}

function splitLines(chunk: Uint8Array): readonly Uint8Array[] {
  const lines: Uint8Array[] = [];
  for (let start = 0; start < chunk.length;) {
    const end = chunk.indexOf(lineFeed, start) + 1 || chunk.length;
    if (end - start > 1) lines.push(chunk.subarray(start, end));
    start = end;
  }
  return lines;
}

function commandByWebSocket(offered: readonly string[], query: Query): Upgrade {
  const chosen = chooseSubprotocol(offered, [...commandProtocols, ...base64Channels]);
  return overChannels(chosen, new ChannelCommandWire(versionOf(chosen), streamsOf(query)));
}

function forwardByWebSocket(offered: readonly string[], query: Query): Upgrade {
  if (offered.includes(tunnelProtocol)) return { handshake: webSocket(tunnelProtocol), wire: new SpdyForwardWire() };
  return overChannels(chooseSubprotocol(offered, forwardChannels), new ChannelForwardWire(portsOf(query)));
}

function overChannels(subprotocol: string, wire: Wire): Upgrade {
  const handshake = webSocket(subprotocol);
  return { handshake, wire: handshake.isText ? new Base64Wire(wire) : wire };
}

function webSocket(subprotocol: string): Extract<Handshake, { readonly to: 'websocket' }> {
  return { to: 'websocket', subprotocol, isText: subprotocol.includes('base64.') };
}

/**
 * Returns the first offered subprotocol that is supported; empty if the client offers none. Throws StatusError
 * BadRequest if it offers only unsupported ones.
 */
function chooseSubprotocol(offered: readonly string[], supported: readonly string[]): string {
  if (offered.length === 0) return '';
  const chosen = offered.find((protocol) => supported.includes(protocol));
  if (chosen === undefined) throw badRequest(`unable to upgrade: unsupported subprotocols ${offered.join(', ')}`);
  return chosen;
}

/**
 * Returns the ports of the query. One byte contains the channel of a message, and each port needs two channels, so the
 * number of ports is limited. Throws StatusError BadRequest.
 */
function portsOf(query: Query): readonly number[] {
  const ports = valuesOf(query, 'ports')
    .flatMap((text) => text.split(','))
    .map(Number);
  if (ports.length === 0) throw badRequest('query parameter "ports" is required');
  const isValid = ports.every((port) => Number.isInteger(port) && port > 0 && port < 65_536);
  if (!isValid || ports.length > 128) throw badRequest('query parameter "ports" must name ports from 1 to 65535');
  return ports;
}

function streamsOf(query: Query): { stdin: boolean; stdout: boolean; stderr: boolean; tty: boolean } {
  const tty = flagOf(query, 'tty');
  const stderr = flagOf(query, 'stderr') && !tty;
  return { stdin: flagOf(query, 'stdin'), stdout: flagOf(query, 'stdout'), stderr, tty };
}

function versionOf(protocol: string): number {
  return Number(/^v(\d)/.exec(protocol)?.[1] ?? 1);
}

function listOf(header: string | undefined): readonly string[] {
  return (header ?? '')
    .split(',')
    .map((text) => text.trim())
    .filter((text) => text !== '');
}
