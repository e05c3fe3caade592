/**
 * Describes the network traffic of simulated programs, such as HTTP requests and database queries, in the form of actor
 * messages. No actor receives these messages. They exist for inspectors (inspector.ts), so that traces can show the
 * traffic, and the triggers of faults can match it.
 */
import { type Envelope, operation } from './delivery/envelope.ts';

/** A connection whose protocol has sessions. The connections of each client are numbered from 1. */
export interface Connection {
  /** The name of the host that has opened it. */
  readonly client: string;
  readonly number: number;
}

/** A session is undefined if it has no traced connection, like a process of the server itself. */
export interface Blockers {
  /** The sessions that hold the lock, or are ahead in its queue. */
  readonly direct: readonly (Connection | undefined)[];
  /** If those wait too: the sessions at the end of the chain. */
  readonly roots: readonly (Connection | undefined)[];
}

export interface Traffic {
  /**
   * A `request` of HTTP/1.1, of gRPC or to a database is an ask, and its `response` a reply. The others are tells: a
   * later part of a `body`, the `bytes` of another protocol, the end of a `connection`, and a `note` about what happens
   * within a program.
   */
  readonly type: 'request' | 'response' | 'body' | 'bytes' | 'connection' | 'note';
  /** Such as `POST /charges`, `201`, `ECONNRESET` or `log`. */
  readonly head: string;
  /** What triggers call it, if that is not its head. Like the head it is redacted, because plans and reports get it. */
  readonly name?: string;
  /**
   * Its names before the redaction. A query has one for each statement. Triggers are compared with these too, and
   * nothing may show or save them.
   */
  readonly sentNames?: readonly string[];
  /** True if the payload consists of objects of the cluster's API. */
  readonly isOfApi?: boolean;
  /** The connection that carries it, or on whose behalf a server does what a note says. */
  readonly connection?: Connection | undefined;
  /** For a note about a wait for a lock. */
  readonly blockers?: Blockers;
  /** For the start of a container that runs a database, and no code of the user. */
  readonly isServer?: boolean;
  /** Without secrets. It is computed on demand, because most runs have no trace. */
  readonly payload?: () => unknown;
  /** True if a partition or a slow link keeps it back. */
  readonly isHeld?: boolean;
}

export function trafficOf(envelope: Envelope): Traffic | undefined {
  const [code] = envelope;
  const body = code === operation.ask ? envelope[6] : code === operation.tell ? envelope[4] : envelope[2];
  return body instanceof TrafficBody ? body.traffic : undefined;
}

/** The body of such a message. It is a class, so that no payload of an actor can be mistaken for it. */
export class TrafficBody {
  readonly type: string;
  readonly traffic: Traffic;

  constructor(traffic: Traffic) {
    this.type = traffic.type;
    this.traffic = traffic;
  }
}
