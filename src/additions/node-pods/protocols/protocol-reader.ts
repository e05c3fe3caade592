/**
 * The interface of the readers that decode the TCP traffic of simulated pods, such as that of PostgreSQL, Redis or
 * etcd, into messages for traces and for the triggers of fault plans. Each connection has a reader of its own.
 */
import type { Traffic } from '../../../runtime/host/traffic.ts';

/** The replies on a stream belong to its requests, in their order. */
export interface StreamTraffic {
  readonly stream: number;
  readonly traffic: Traffic;
}

export interface ProtocolReader {
  /**
   * True if a request depends on the earlier ones of its connection, as within a transaction. The tracer then numbers
   * the connection, and its lines in a trace name it.
   */
  readonly hasSessions?: boolean;
  /** Returns the messages that a write completes. */
  read(bytes: Buffer, isFromClient: boolean): readonly StreamTraffic[];
}
