/**
 * The gateway's upgraded HTTP connections for exec, attach and port forwarding. Each connection has a client, a wire,
 * which implements its framing protocol (src/kubernetes/http), and one or more sessions, which are streams from the API
 * server. The listener is the gateway's HTTPS server, and an exchange is the number of one HTTP request.
 *
 * Flow control works in both directions. A session receives credit for more output when its bytes have been written to
 * the client. Messages of the client are read only while little input waits for the program.
 */

import { ownBytes, utf8Text } from '../../src/base/bytes.ts';
import { errorResponse } from '../../src/control-plane/apiserver/objects/calls/handler-result.ts';
import { translateUpgrade } from '../../src/control-plane/apiserver/requests/gateway/translate.ts';
import { translateForward } from '../../src/control-plane/apiserver/requests/gateway/translate-forward.ts';
import { serviceUnavailable } from '../../src/kubernetes/api/status-errors.ts';
import type { ForwardHandshake } from '../../src/kubernetes/http/forwarding.ts';
import { PortWire } from '../../src/kubernetes/http/port-wire.ts';
import type { Handshake } from '../../src/kubernetes/http/upgrade.ts';
import type { SessionEnd, Wire, WireEvent } from '../../src/kubernetes/http/wire.ts';
import type { HttpRequest } from '../../src/kubernetes/ports/listener-port.ts';
import type {
  ApiResponse,
  ApiServerRef,
  ApiSessionItem,
  ResourceRequest,
} from '../../src/kubernetes/protocol/apiserver.ts';
import { sessionChunkBytesMax, sessionInputTimeoutMs } from '../../src/kubernetes/protocol/session.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Exchanges } from '../../src/runtime/actor/exchanges.ts';
import { askRequest, subscription, tell } from '../../src/runtime/actor/messages.ts';
import type { ReplyBudget } from '../../src/runtime/actor/reply-budget.ts';
import { end, http, respond } from './listener-effects.ts';
import { PassedUpgrades } from './passed-upgrades.ts';
import { StreamSockets } from './stream-sockets.ts';

/** The number of output chunks that a session may send before the client has read the first one. */
const outputCredit = 8;
/** The number of messages that the listener may read from a client in advance. */
const inputCredit = 4;
/** If more input than this waits for programs, no further messages are read from the client. */
const heldBytesMax = 256 * 1024;

interface Connection {
  readonly exchange: number;
  readonly request: ResourceRequest;
  readonly wire: Wire;
  /** The command for the listener when the session is accepted. */
  readonly handshake: Effect;
  isOpen: boolean;
  isEnding: boolean;
  /** The sessions by their numbers in the wire. */
  readonly sessions: Map<number, Session>;
  /** The unfinished writes of the listener. Each entry is the session whose output is written, or null. */
  readonly leaving: (number | null)[];
  heldBytes: number;
  /** The number of messages from the client for which the listener has not yet got its read credit back. */
  owedMessages: number;
}

interface Session {
  readonly connection: Connection;
  /** The id of the subscription. */
  readonly id: number;
  readonly sessionId: string;
  /** The session's number in the wire; null for the session that only checks whether a pod can be reached. */
  readonly number: number | null;
  isAccepted: boolean;
  readonly inputs: { readonly bytes: Uint8Array; readonly isEnd: boolean }[];
  /** The id of the open request with input, or 0. The next input is sent after this request has been answered. */
  asking: number;
}

const lost: SessionEnd = { type: 'failed', message: 'the connection to the container was lost' };

export class Connections {
  readonly #apiServer: ApiServerRef;
  /** The prefix of session ids, which makes them unique in the cluster. */
  readonly #prefix: string;
  readonly #exchanges: Exchanges;
  readonly #connections = new Map<number, Connection>();
  readonly #sessions = new Set<Session>();
  readonly #passed: PassedUpgrades;
  readonly #streams: StreamSockets;
  #sessionCount = 0;

  constructor(apiServer: ApiServerRef, prefix: string, exchanges: Exchanges, budget: ReplyBudget) {
    this.#apiServer = apiServer;
    this.#prefix = prefix;
    this.#exchanges = exchanges;
    this.#passed = new PassedUpgrades(apiServer, exchanges);
    this.#streams = new StreamSockets(apiServer, exchanges, budget);
  }

  has(exchange: number): boolean {
    return this.#connections.has(exchange);
  }

  /** Opens a session for a request to upgrade. The client receives a response when the session is accepted. */
  open(exchange: number, http: HttpRequest): readonly Effect[] {
    const translation = translateUpgrade(http);
    if (translation.type === 'refuse') return [respond(exchange, translation.response)];
    if (translation.type === 'stream') return this.#streams.open(exchange, translation.request, translation.upgrade);
    if (translation.type === 'elsewhere') return this.#passed.open(exchange, translation.request);
    const { request, upgrade } = translation;
    const handshake = handshakeOf(exchange, upgrade.handshake);
    const connection = this.#connect(exchange, request, upgrade.wire, handshake);
    const isForward = request.subresource === 'portforward';
    return this.#openSession(connection, isForward ? null : 0, null, 1);
  }

  /** Opens a session for a request to the port of a pod. The request is sent when the connection exists. */
  forward(exchange: number, http: HttpRequest): readonly Effect[] {
    const translation = translateForward(http);
    if (translation.type === 'refuse') return [respond(exchange, translation.response)];
    const { request, handshake } = translation;
    const connection = this.#connect(exchange, request, new PortWire(), handshakeOf(exchange, handshake));
    return this.#openSession(connection, 0, null, 1);
  }

  #connect(exchange: number, request: ResourceRequest, wire: Wire, handshake: Effect): Connection {
    const connection: Connection = {
      exchange,
      request,
      wire,
      handshake,
      isOpen: false,
      isEnding: false,
      sessions: new Map(),
      leaving: [],
      heldBytes: 0,
      owedMessages: 0,
    };
    this.#connections.set(exchange, connection);
    return connection;
  }

  received(exchange: number, bytes: Uint8Array): readonly Effect[] {
    const connection = this.#connections.get(exchange);
    if (connection === undefined) return this.#streams.received(exchange);
    if (!connection.isOpen || connection.isEnding) return [];
    connection.owedMessages += 1;
    return [...this.#handle(connection, connection.wire.receive(bytes)), ...allow(connection)];
  }

  written(exchange: number): readonly Effect[] {
    const connection = this.#connections.get(exchange);
    if (connection === undefined) return this.#streams.written(exchange);
    const number = connection.leaving.shift() ?? null;
    return number === null ? [] : creditOf(connection, number, 1);
  }

  /** Ends the sessions of a client that has disconnected. */
  closed(exchange: number): readonly Effect[] {
    const connection = this.#connections.get(exchange);
    if (connection === undefined) return [...this.#passed.closed(exchange), ...this.#streams.closed(exchange)];
    this.#connections.delete(exchange);
    return [...this.#sessions]
      .filter((session) => session.connection === connection)
      .flatMap((session) => this.#leave(session));
  }

  /** Ends all watches and logs. */
  endStreams(): readonly Effect[] {
    return this.#streams.endAll();
  }

  #item(session: Session, item: ApiSessionItem): readonly Effect[] {
    const { connection, number } = session;
    switch (item.type) {
      case 'accepted':
        return this.#accepted(session);
      case 'refused':
        return this.#refused(session, item.response);
      case 'stdout':
      case 'stderr':
        if (number !== null) connection.wire.output(number, item.type, ownBytes(item.bytes));
        return this.#flush(connection);
      case 'exited':
        return this.#finish(session, connection.request.subresource === 'attach' ? { ...item, exitCode: 0 } : item);
      case 'failed':
        return this.#finish(session, item);
      case 'elsewhere':
        // The pod runs on another machine. The listener connects the client to the API server there.
        this.#connections.delete(connection.exchange);
        return [
          ...this.#leave(session),
          http({ type: 'switch', exchange: connection.exchange, to: 'server', order: item.order }),
        ];
    }
  }

  #ended(session: Session): readonly Effect[] {
    if (session.isAccepted && session.number === null) return this.#leave(session);
    return session.isAccepted || session.connection.isOpen ? this.#finish(session, lost) : this.#refused(session, null);
  }

  /** Handles the response to an input. `isTaken` is false if the session does not accept input any more. */
  #onReply(session: Session, isTaken: boolean): readonly Effect[] {
    session.asking = 0;
    const { connection, number, inputs } = session;
    const taken = inputs.shift()?.bytes.length ?? 0;
    connection.heldBytes -= taken;
    if (!isTaken) dropInputs(session);
    if (number !== null) connection.wire.taken(number, taken);
    return [...this.#askNext(session), ...this.#flush(connection), ...allow(connection)];
  }

  #openSession(connection: Connection, number: number | null, port: number | null, credit: number): readonly Effect[] {
    this.#sessionCount += 1;
    const sessionId = `${this.#prefix}${this.#sessionCount}`;
    const request = { request: connection.request, sessionId, port };
    const subscribing = this.#exchanges.subscribe(subscription(this.#apiServer, 'session', request, credit), {
      item: (item) => this.#item(session, item),
      ended: () => this.#ended(session),
    });
    const session: Session = {
      connection,
      id: subscribing.id,
      sessionId,
      number,
      isAccepted: false,
      inputs: [],
      asking: 0,
    };
    this.#sessions.add(session);
    if (number !== null) connection.sessions.set(number, session);
    return [subscribing];
  }

  #accepted(session: Session): readonly Effect[] {
    const { connection } = session;
    session.isAccepted = true;
    if (connection.isOpen) return this.#askNext(session);
    connection.isOpen = true;
    const { exchange, wire, handshake } = connection;
    return [
      handshake,
      http({ type: 'receive', exchange, messages: inputCredit }),
      ...this.#handle(connection, wire.start()),
    ];
  }

  /** Responds to the client if the connection is not upgraded yet. Otherwise ends only this session. */
  #refused(session: Session, response: ApiResponse | null): readonly Effect[] {
    const { connection } = session;
    const { bytes = null } = response ?? {};
    if (connection.isOpen) return this.#finish(session, bytes === null ? lost : failureOf(bytes));
    this.#connections.delete(connection.exchange);
    return [
      ...this.#leave(session),
      respond(connection.exchange, response ?? errorResponse(serviceUnavailable('the API server is not running', 1))),
    ];
  }

  #handle(connection: Connection, events: readonly WireEvent[]): readonly Effect[] {
    const effects = events.flatMap((event) => this.#take(connection, event));
    return [...effects, ...this.#flush(connection)];
  }

  #take(connection: Connection, event: WireEvent): readonly Effect[] {
    switch (event.type) {
      case 'ready':
        return creditOf(connection, 0, outputCredit);
      case 'connect':
        return this.#openSession(connection, event.session, event.port, outputCredit + 1);
      case 'input':
        return this.#input(connection, event);
      case 'resize': {
        const session = connection.sessions.get(0);
        if (session === undefined) return [];
        const { columns, rows } = event;
        return [tell(this.#apiServer, 'resizeSession', { sessionId: session.sessionId, columns, rows })];
      }
      case 'closed': {
        const session = connection.sessions.get(event.session);
        return session === undefined ? [] : this.#leave(session);
      }
      case 'broken':
        return this.#end(connection);
    }
  }

  #input(connection: Connection, event: WireEvent & { readonly type: 'input' }): readonly Effect[] {
    const session = connection.sessions.get(event.session);
    if (session === undefined) {
      connection.wire.taken(event.session, event.bytes.length);
      return [];
    }
    const bytes = ownBytes(event.bytes);
    for (let at = 0; at < bytes.length || at === 0; at += sessionChunkBytesMax) {
      const chunk = bytes.subarray(at, at + sessionChunkBytesMax);
      const isEnd = event.isEnd && at + sessionChunkBytesMax >= bytes.length;
      if (chunk.length > 0 || isEnd) session.inputs.push({ bytes: chunk, isEnd });
    }
    connection.heldBytes += bytes.length;
    return this.#askNext(session);
  }

  #askNext(session: Session): readonly Effect[] {
    const next = session.inputs[0];
    if (next === undefined || session.asking !== 0 || !session.isAccepted) return [];
    const request = { sessionId: session.sessionId, ...next };
    const asking = this.#exchanges.ask(
      askRequest(this.#apiServer, 'sendInput', request, sessionInputTimeoutMs),
      (outcome) => this.#onReply(session, outcome.type === 'reply' && outcome.reply.type === 'done'),
    );
    session.asking = asking.id;
    return [asking];
  }

  #finish(session: Session, end: SessionEnd): readonly Effect[] {
    const { connection, number } = session;
    if (number !== null) connection.wire.finish(number, end);
    return [...this.#leave(session), ...this.#flush(connection), ...allow(connection)];
  }

  /** Removes a session, and cancels its subscription and its open request. */
  #leave(session: Session): readonly Effect[] {
    const { connection, id, asking, number } = session;
    this.#sessions.delete(session);
    this.#exchanges.close(id);
    if (number !== null) connection.sessions.delete(number);
    dropInputs(session);
    const cancelled: readonly Effect[] = this.#exchanges.close(asking) ? [{ type: 'cancelAsk', id: asking }] : [];
    return [...cancelled, { type: 'unsubscribe', id }];
  }

  #flush(connection: Connection): readonly Effect[] {
    const { wire, exchange, leaving } = connection;
    const effects: Effect[] = [];
    for (const { bytes, session } of wire.takeWrites()) {
      if (bytes.length === 0) {
        if (session !== null) effects.push(...creditOf(connection, session, 1));
        continue;
      }
      leaving.push(session);
      effects.push(http({ type: 'write', exchange, bytes }));
    }
    if (wire.isOver && connection.isOpen) effects.push(...this.#end(connection));
    return effects;
  }

  #end(connection: Connection): readonly Effect[] {
    if (connection.isEnding) return [];
    connection.isEnding = true;
    const { exchange, wire } = connection;
    const { failure = '' } = wire;
    return [end(exchange, failure === '' ? null : failure)];
  }
}

/** Lets the listener read more messages, unless too much input waits. */
function allow(connection: Connection): readonly Effect[] {
  const { owedMessages: messages, heldBytes, exchange, isEnding } = connection;
  if (messages === 0 || heldBytes > heldBytesMax || isEnding) return [];
  connection.owedMessages = 0;
  return [http({ type: 'receive', exchange, messages })];
}

function dropInputs(session: Session): void {
  for (const { bytes } of session.inputs.splice(0)) session.connection.heldBytes -= bytes.length;
}

function creditOf({ sessions }: Connection, number: number, messages: number): readonly Effect[] {
  const session = sessions.get(number);
  return session === undefined ? [] : [{ type: 'credit', id: session.id, messages }];
}

function handshakeOf(exchange: number, handshake: Handshake | ForwardHandshake): Effect {
  return http({ type: 'switch', exchange, ...handshake });
}

function failureOf(status: Uint8Array): SessionEnd {
  const { message = 'refused' } = JSON.parse(utf8Text(status)) as { readonly message?: string };
  return { type: 'failed', message };
}
