/**
 * In a simulation with the container runtime `worker`, the programs of pods cannot use the machine's threads, sockets
 * and name server. This file defines the simulated ports that replace them. A port is an actor's interface to I/O.
 */
import type { OpenPort } from '../../runtime/actor/port.ts';
import type { GrpcEvent } from '../../runtime/ports/grpc-port.ts';
import type { ListenerEvent } from './listener-port.ts';
import type { NameAnswer, NameServerEvent, Question } from './name-server-port.ts';
import type { PodFaults, RealPod } from './pod-faults.ts';
import type { ProgramsArgs, ProgramsEvent } from './programs-port.ts';
import type { SocketAddress } from './routes.ts';

export interface SimulatedPods {
  readonly openPrograms: OpenPort<ProgramsEvent, ProgramsArgs | null>;
  readonly openListener: OpenPort<ListenerEvent>;
  readonly openEtcd: OpenPort<GrpcEvent, { readonly host: string }>;
  readonly openNames: OpenPort<NameServerEvent>;
  readonly starts: ProcessStarts;
  /** Has the versions of the machine's servers that pods have used, by their names. */
  readonly servers: { readonly versions: Readonly<Record<string, string>> };
  /** Returns the pods that run a program. */
  running(): readonly RealPod[];
  setFaults(faults: PodFaults): void;
  /** Takes a call of a client of the test. It is plain data, so that a fork can repeat it. */
  fromClient(client: SocketClient, command: SocketCommand): void;
  /** Gets the events of the clients' sockets. */
  toClient: (client: SocketClient, event: SocketEvent) => void;
  /** Returns the number for a new client. */
  nextClient(): number;
  /** Must be called before each event of the simulation. */
  deliver(): void;
  close(): void;
}

/** A container runs, and can be ready, while its process is still loading its code. */
export interface ProcessStarts {
  /** While it is true, processes need no time to start. */
  areInstant: boolean;
  /** Returns the time until all processes that are starting now have started. */
  remainingMs(): number;
}

/** Connects a client to the network, and returns the function for its calls. */
export type ClientSockets = (receive: (event: SocketEvent) => void) => (command: SocketCommand) => void;

export interface SocketClient {
  readonly number: number;
  /** Its name in fault plans and traces. */
  readonly name: string;
}

/** A call of a process to its network stack. The process numbers its sockets from 1. */
export type SocketCommand = { readonly socket: number } /** `alpn` stands in for the handshake of TLS. */ & (
  | { readonly type: 'connect'; readonly to: SocketAddress; readonly alpn: string | false }
  | { readonly type: 'write'; readonly bytes: Uint8Array }
  /** The process has consumed this many bytes, so the other side may send as many more. */
  | { readonly type: 'read'; readonly length: number }
  | { readonly type: 'shutdown' | 'close' | 'reset' }
  | ({ readonly type: 'keepAlive' } & KeepAlive)
  /** Sets `TCP_USER_TIMEOUT` of tcp(7). 0 turns it off. */
  | { readonly type: 'userTimeout'; readonly timeoutMs: number }
  | { readonly type: 'query'; readonly question: Question }
  | { readonly type: 'datagram'; readonly fromPort: number; readonly to: SocketAddress; readonly bytes: Uint8Array }
);

export interface KeepAlive {
  /** 0 turns the probes off. */
  readonly idleMs: number;
  readonly intervalMs: number;
  readonly probes: number;
}

export interface SocketEnds {
  readonly local: SocketAddress;
  readonly remote: SocketAddress;
}

export type SocketEvent = { readonly socket: number } & SocketEventBody;

export type SocketEventBody =
  | { readonly type: 'connected'; readonly ends: SocketEnds }
  /** For a listener. The new socket has the negative number `accepted`. */
  | { readonly type: 'accepted'; readonly accepted: number; readonly ends: SocketEnds; readonly alpn: string | false }
  | { readonly type: 'data'; readonly bytes: Uint8Array }
  /** The other side has consumed this many bytes. */
  | { readonly type: 'window'; readonly length: number }
  | { readonly type: 'end' }
  /** `code` is one of the operating system, such as ECONNRESET. */
  | { readonly type: 'failed'; readonly code: string }
  | { readonly type: 'answer'; readonly answer: NameAnswer }
  | { readonly type: 'datagram'; readonly from: SocketAddress; readonly bytes: Uint8Array };
