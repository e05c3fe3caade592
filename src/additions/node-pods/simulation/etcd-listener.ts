/**
 * Implements the Grpc port (the I/O interface through which a master's actor serves the etcd API) in a simulation. It
 * runs the same server as a real-time cluster does, but on the simulated network and without TLS.
 */
import { createServer, type Server } from 'node:net';
import { adminGroup, etcdAdminName, etcdPodUser } from '../../../base/etcd-service.ts';
import { addressOfEnd } from '../../../kubernetes/ports/pod-faults.ts';
import {
  type ConnectionHandlers,
  GrpcServer,
  type ListenCommand,
  type Peer,
} from '../../../platform/io/etcd/grpc-server.ts';
import type { GrpcCommand, GrpcEvent } from '../../../runtime/ports/grpc-port.ts';
import { startsHttp2 } from '../protocols/http2/frame-reader.ts';
import { EventLoop, type LoopOptions } from '../simulated-nodejs/event-loop.ts';

export class EtcdListener {
  readonly loop: EventLoop;
  readonly #options: LoopOptions;
  readonly #server: GrpcServer;

  constructor(options: LoopOptions, emit: (event: GrpcEvent) => void) {
    this.#options = options;
    this.loop = new EventLoop(options);
    // Within the loop, the global timers are simulated.
    this.#server = new GrpcServer({ timers: globalThis, listen: (...args) => this.#listen(...args) }, (event) => {
      // The buffers of Node.js are views of a shared pool.
      const own = 'bytes' in event ? { ...event, bytes: new Uint8Array(event.bytes) } : event;
      options.simulation.defer(() => emit(own));
    });
  }

  handle(command: GrpcCommand): void {
    this.loop.post(() => this.#server.handle(command));
  }

  close(): void {
    this.loop.end();
  }

  #listen({ host, port }: ListenCommand, { session, page, report }: ConnectionHandlers): Server {
    const server = createServer((socket) => {
      const sniff = (): void => {
        const first: Buffer | null = socket.read(3);
        if (first === null) return;
        socket.off('readable', sniff).unshift(first);
        if (startsHttp2(first)) session(socket, this.#peerAt(socket.remoteAddress));
        else page(socket);
      };
      socket.on('error', () => {}).on('readable', sniff);
    });
    return server.listen(port, () => report({ type: 'listening', host, port }));
  }

  /** Returns the subject of the certificate that this client would have on threads. */
  #peerAt(address = ''): Peer {
    const client = this.#options.simulation.network.hosts.get(address.replace('::ffff:', ''));
    if (addressOfEnd(client?.end ?? '') === null) return { commonName: etcdAdminName, groups: [adminGroup] };
    return { commonName: etcdPodUser.name, groups: [etcdPodUser.group] };
  }
}
