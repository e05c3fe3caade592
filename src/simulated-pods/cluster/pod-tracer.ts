/**
 * Records the traffic and events of pods as numbered messages, for triggers, traces and replays. The bytes stay in the
 * simulated network, and the inspectors get an envelope that describes them.
 */

import { type Envelope, operation } from '../../runtime/host/delivery/envelope.ts';
import { undisturbed } from '../../runtime/host/faults/link-faults.ts';
import { type Traffic, TrafficBody } from '../../runtime/host/traffic.ts';
import type { Universe } from '../../runtime/sim/universe.ts';
import type { FileOperation } from '../os/disk/change.ts';
import type { Delivery, NetworkHost, TrafficObserver } from '../os/network/network.ts';
import { EtcdReader, type StreamTraffic } from '../protocols/etcd-reader.ts';
import { startsHttp2 } from '../protocols/http2/frame-reader.ts';
import { PostgresReader, startsPostgres } from '../protocols/postgres-reader.ts';
import { Secrets } from '../protocols/secrets.ts';
import { TrafficReader } from '../protocols/traffic-reader.ts';
import { withoutPasswords } from '../servers/postgres/sql-text.ts';

export type NoteHead = 'start' | 'signal' | 'exit' | 'log' | 'flush' | 'wait';
type DiskNoteHead = FileOperation['type'] | 'interrupted' | 'lost' | 'lostBeyondExt4';
type Read = (bytes: Buffer, sender: NetworkHost) => readonly StreamTraffic[];

const unchanged: Delivery = { isLost: false, delayMs: 0 };
const untraced: Read = () => [];

export class PodTracer {
  readonly #universe: Universe;
  readonly #secrets = new Secrets();
  #lastRequest = 0;

  constructor(universe: Universe) {
    this.#universe = universe;
    universe.messages.listeners.add(this.#secrets.learn);
  }

  readonly observe = (): TrafficObserver => {
    let read: Read | undefined;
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
        read ??= this.#readerFor(from, to, bytes);
        return together(
          read(bytes, from).map((each) => this.#record(from, to, { isHeld, ...each.traffic }, requestOf(each))),
        );
      },
      ended: (from, to, how) => {
        if (read === untraced) return;
        const head = how === 'close' && unanswered.size > 0 ? 'close without a reply' : how;
        this.#record(from, to, { type: 'connection', head }).arrived?.();
      },
    };
  };

  /** Records something that happens within a pod. Returns the time for which a fault holds it up. */
  note(pod: NetworkHost | undefined, head: NoteHead | DiskNoteHead, text: string): number {
    const traffic: Traffic = { type: 'note', head, payload: () => withoutPasswords(this.#secrets.redact(text)) };
    return pod === undefined ? 0 : this.#record(pod, pod, traffic).delayMs;
  }

  /** Chooses by the first write of a connection. The port of etcd's API also serves health checks over HTTP/1.1. */
  #readerFor(from: NetworkHost, to: NetworkHost, first: Buffer): Read {
    if (to.serves === 'etcd' && startsHttp2(first)) {
      const reader = new EtcdReader(this.#secrets);
      return (bytes, sender) => reader.read(bytes, sender === from);
    }
    if (startsPostgres(first)) {
      const reader = new PostgresReader(this.#secrets);
      // The hosts of a connection within a pod do not tell its two ends apart. Most of those are probes.
      return from === to ? untraced : (bytes, sender) => reader.read(bytes, sender === from);
    }
    const reader = new TrafficReader(this.#secrets);
    const isApiTraffic = from.serves === 'kubernetes' || to.serves === 'kubernetes';
    return (bytes) => {
      const traffic = reader.read(bytes, isApiTraffic);
      return traffic === null ? [] : [{ stream: 0, traffic }];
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
