/**
 * The view that one simulated process has of the simulated network. The process is the program of a pod, or a client in
 * a test.
 */

import type { SocketCommand, SocketEvent } from '../../../../kubernetes/ports/simulated-pods.ts';
import type { Http2SessionHandle, Http2StreamHandle } from '../../../../platform/nodejs/internals.ts';
import { inNextTurn } from '../../../../platform/nodejs/scopes/real-work.ts';
import type { SimulatedNetwork } from '../../../../platform/nodejs/scopes/scope.ts';
import type { PodNames } from '../../container/pod-names.ts';
import type { BindError, BindRequest } from '../../network/port-table.ts';
import { timePingsVirtually } from './http2-pings.ts';
import { NativeObjects } from './native-objects.ts';
import { NativeTimers } from './native-timers.ts';

export interface NetworkAccess {
  readonly send: (command: SocketCommand) => void;
  /** Keeps the event loop alive. Returns the function that releases it. */
  readonly hold: (resource: string) => () => void;
  readonly names: (network: ProcessNetwork) => PodNames;
  /** Absent for a client, which cannot listen. */
  readonly ports?: {
    bind(socket: number, request: BindRequest): number | BindError;
    unbind(socket: number): void;
  };
}

export interface Receiver {
  receive(event: SocketEvent): void;
  /** Is called when the process dies, and must run none of its code. */
  abandon?(): void;
}

export class ProcessNetwork implements SimulatedNetwork {
  readonly access: NetworkAccess;
  readonly receivers = new Map<number, Receiver>();
  readonly timers = new NativeTimers();
  readonly natives = new NativeObjects();
  /** True once it has a session of HTTP/2, which writes in a later turn of the real event loop. */
  usesHttp2 = false;
  readonly #singletons = new Map<unknown, unknown>();
  #lastSocket = 0;

  constructor(access: NetworkAccess) {
    this.access = access;
  }

  get names(): PodNames {
    return this.singleton('names', () => this.access.names(this));
  }

  nextSocket(): number {
    this.#lastSocket += 1;
    return this.#lastSocket;
  }

  /** Returns this process's instance of something that Node.js has once, such as the global agent. */
  singleton<Value>(key: unknown, create: () => Value): Value {
    if (!this.#singletons.has(key)) this.#singletons.set(key, create());
    return this.#singletons.get(key) as Value;
  }

  receive(event: SocketEvent): void {
    const receiver = this.receivers.get(event.socket);
    if (receiver !== undefined) receiver.receive(event);
    else if (event.type === 'accepted') this.access.send({ type: 'reset', socket: event.accepted });
  }

  adopt(type: string, resource: object): boolean {
    this.usesHttp2 ||= type === 'HTTP2SESSION';
    if (type === 'HTTP2SESSION') timePingsVirtually(resource as Http2SessionHandle);
    if (type === 'HTTP2STREAM') this.natives.addStream(resource as Http2StreamHandle);
    // The library has real timers in the scope of a client, but none in that of a pod.
    const isOwn = type === 'Timeout' && (this.access.ports !== undefined || this.timers.isSocketTimer(resource));
    if (isOwn) this.timers.adopt(resource);
    // Each request has dozens of ticks, and their stacks are only needed for real sockets.
    // The only native handle of TCP is the one for a second address, which is replaced at once.
    return isOwn || type === 'TickObject' || type === 'TCPWRAP';
  }

  abandon(): void {
    for (const receiver of this.receivers.values()) receiver.abandon?.();
    this.receivers.clear();
    this.timers.close();
    inNextTurn(() => this.natives.release());
  }
}
