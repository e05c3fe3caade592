/**
 * Records the network traffic and the events of pods in a simulation as numbered messages, like the messages between
 * actors, so that fault triggers, traces and replays can refer to them. The bytes stay in the simulated network; the
 * observers of messages get an envelope that only describes them.
 */

import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import { type Envelope, operation } from '../../../runtime/host/delivery/envelope.ts';
import { undisturbed } from '../../../runtime/host/faults/link-faults.ts';
import { type Connection, type Traffic, TrafficBody } from '../../../runtime/host/traffic.ts';
import type { FileOperation } from '../../../runtime/sim/disk/change.ts';
import type { Universe } from '../../../runtime/sim/universe.ts';
import type { Delivery, NetworkHost, TrafficObserver } from '../network/network.ts';
import { EtcdReader } from '../protocols/etcd-reader.ts';
import { startsHttp2 } from '../protocols/http2/frame-reader.ts';
import type { ProtocolReader, StreamTraffic } from '../protocols/protocol-reader.ts';
import { Secrets } from '../protocols/secrets.ts';
import { TrafficReader } from '../protocols/traffic-reader.ts';
import { allServers } from '../servers/registry.ts';
import type { NoteContext } from '../servers/server.ts';

export type NoteHead = 'start' | 'load' | 'signal' | 'exit' | 'log' | 'flush' | 'wait' | 'probe' | 'exec';
type DiskNoteHead = FileOperation['type'] | 'interrupted' | 'lost' | 'lostBeyondExt4';

const unchanged: Delivery = { isLost: false, delayMs: 0 };
const untraced: ProtocolReader = { read: () => [] };

export class PodTracer {
  readonly #universe: Universe;
  readonly #secrets = new Secrets();
  /** The last connection with sessions from each address and port. */
  readonly #connections = new Map<string, Connection>();
  readonly #connectionCounts = new Map<string, number>();
  #lastRequest = 0;

  constructor(universe: Universe) {
    this.#universe = universe;
    universe.messages.listeners.add(this.#secrets.learn);
  }

  readonly observe = (address?: SocketAddress): TrafficObserver => {
    let reader: ProtocolReader | undefined;
    let client: NetworkHost | undefined;
    let connection: Connection | undefined;
    /** The numbers of the requests without a reply, by their streams. */
    const unanswered = new Map<number, number[]>();
    const requestOf = ({ stream, traffic: { type } }: StreamTraffic): number | undefined => {
      const waiting = unanswered.get(stream) ?? [];
      if (type === 'request') waiting.push(++this.#lastRequest);
      const request = type === 'response' ? waiting.shift() : this.#lastRequest;
      if (waiting.length > 0) unanswered.set(stream, waiting);
      else unanswered.delete(stream);
      return request;
    };
    return {
      wrote: (from, to, written, isHeld) => {
        this.#universe.trace.addNumber(this.#universe.nowMs);
        this.#universe.trace.addBytes(written);
        const bytes = Buffer.from(written.buffer, written.byteOffset, written.length);
        client ??= from;
        reader ??= this.#readerFor(from, to, bytes);
        if (reader.hasSessions) connection ??= this.#number(client, address);
        return together(
          reader
            .read(bytes, from === client)
            .map((each) => this.#record(from, to, { isHeld, connection, ...each.traffic }, requestOf(each))),
        );
      },
      ended: (from, to, how) => {
        if (reader === untraced) return;
        const head = how === 'close' && unanswered.size > 0 ? 'close without a reply' : how;
        this.#record(from, to, { type: 'connection', head, connection }).arrived?.();
      },
    };
  };

  /** Returns the connection that a server sees as coming from this address, unless traces leave it out. */
  readonly connectionFrom = ({ host, port }: SocketAddress): Connection | undefined =>
    this.#connections.get(`${host.replace(/^::ffff:/, '')} ${port}`);

  /** Records something that happens within a pod. Returns the time for which a fault holds it up. */
  note(pod: NetworkHost | undefined, head: NoteHead | DiskNoteHead, text: string, context?: NoteContext): number {
    // A start only names its node, at which the search aims faults.
    const payload = (): string => (head === 'start' ? text : withoutPasswords(this.#secrets.redact(text)));
    const traffic: Traffic = { type: 'note', head, sentNames: [`${head} ${text}`], payload, ...context };
    return pod === undefined ? 0 : this.#record(pod, pod, traffic).delayMs;
  }

  #number({ name }: NetworkHost, address: SocketAddress | undefined): Connection | undefined {
    if (name === null || address === undefined) return undefined;
    const connection = { client: name, number: (this.#connectionCounts.get(name) ?? 0) + 1 };
    this.#connectionCounts.set(name, connection.number);
    this.#connections.set(`${address.host} ${address.port}`, connection);
    return connection;
  }

  /** Chooses by the first write of a connection. The port of etcd's API also serves health checks over HTTP/1.1. */
  #readerFor(from: NetworkHost, to: NetworkHost, first: Buffer): ProtocolReader {
    if (to.serves === 'etcd' && startsHttp2(first)) return new EtcdReader(this.#secrets);
    for (const server of allServers) {
      const ofServer = server.readerFor(first, this.#secrets);
      // The hosts of a connection within a pod do not tell its two ends apart. Most of those are probes.
      if (ofServer !== null) return from === to ? untraced : ofServer;
    }
    const reader = new TrafficReader(this.#secrets);
    const isApiTraffic = from.serves === 'kubernetes' || to.serves === 'kubernetes';
    return {
      read(bytes) {
        const traffic = reader.read(bytes, isApiTraffic);
        return traffic === null ? [] : [{ stream: 0, traffic }];
      },
    };
  }

  #record({ name: from }: NetworkHost, { name: to }: NetworkHost, traffic: Traffic, request = 0): Delivery {
    if (from === null || to === null) return unchanged;
    const { messages } = this.#universe;
    const body = new TrafficBody(traffic);
    const envelope = envelopeOf(from, to, body, request);
    const { copies, delayMs } = messages.hostInspector(from).sends(to, from, to, envelope, undisturbed);
    const arrived = (): void => messages.hostInspector(to).handles?.(to, { type: 'tell', body } as never);
    return { isLost: copies === 0, delayMs, arrived };
  }
}

function withoutPasswords(text: string): string {
  return allServers.reduce((rest, server) => server.withoutPasswords(rest), text);
}

/** The messages of one write share their delivery. */
function together(deliveries: readonly Delivery[]): Delivery {
  if (deliveries.length <= 1) return deliveries[0] ?? unchanged;
  return {
    isLost: deliveries.some(({ isLost }) => isLost),
    delayMs: deliveries.reduce((most, { delayMs }) => Math.max(most, delayMs), 0),
    arrived: () => {
      for (const { arrived } of deliveries) arrived?.();
    },
  };
}

function envelopeOf(from: string, to: string, body: TrafficBody, request: number): Envelope {
  if (body.type === 'request') return [operation.ask, to, from, 0, request, Infinity, body];
  return body.type === 'response' ? [operation.reply, request, body] : [operation.tell, to, from, 0, body];
}
