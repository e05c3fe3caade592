/** How the envelopes of a simulation describe what its pods do. No actor gets them: they are only for inspectors. */
import { type Envelope, operation } from './delivery/envelope.ts';

export interface Traffic {
  /**
   * A `request` of HTTP/1.1, to etcd or to PostgreSQL is an ask, and its `response` a reply. The others are tells: a
   * later part of a `body`, the `bytes` of another protocol, the end of a `connection`, and a `note` about what happens
   * within a pod.
   */
  readonly type: 'request' | 'response' | 'body' | 'bytes' | 'connection' | 'note';
  /** Such as `POST /charges`, `etcd Put seats/7`, `201`, `ECONNRESET` or `log`. */
  readonly head: string;
  /** What triggers call it, if that is not its head. */
  readonly name?: string;
  /** Without secrets. It is computed on demand, because most runs have no trace. */
  readonly payload?: () => unknown;
  /** True if a partition keeps it back. */
  readonly isHeld?: boolean;
}

export function trafficOf(envelope: Envelope): Traffic | undefined {
  const [code] = envelope;
  const body = code === operation.ask ? envelope[6] : code === operation.tell ? envelope[4] : envelope[2];
  return body instanceof TrafficBody ? body.traffic : undefined;
}

/** A class, so that no payload of an actor can pass for it. */
export class TrafficBody {
  readonly type: string;
  readonly traffic: Traffic;

  constructor(traffic: Traffic) {
    this.type = traffic.type;
    this.traffic = traffic;
  }
}
