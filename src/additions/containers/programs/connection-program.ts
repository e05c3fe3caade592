/**
 * Represents a connection to a port of a pod as a program. Received data is its output, written data is its input, and
 * the end of the connection is its exit.
 */
import { connect, type Socket } from 'node:net';
import { machineHost } from '../../../kubernetes/ports/pod-faults.ts';
import { outputWindowBytes } from '../../../kubernetes/ports/programs-port.ts';
import { portTable } from '../../../platform/nodejs/sockets/port-mapping.ts';
import { isPrivatePort } from '../../../platform/nodejs/sockets/private-ports.ts';
import type { ProgramListener, RunningProgram } from './running-program.ts';

export class ConnectionProgram implements RunningProgram {
  readonly #socket: Socket;
  #outputBytes = 0;
  #isConnected = false;

  constructor(host: string, port: number, listener: ProgramListener) {
    // A real server must see a forwarded connection come from its own pod.
    const source = isPrivatePort({ host, port }) && { localAddress: host };
    // As in Kubernetes, this reaches a server that listens only on the loopback address of the pod.
    const hidden = portTable()?.listenerAt('tcp', 'loopback', { host, port }) ?? null;
    const to = hidden === null ? { host, port } : { host: machineHost, port: hidden };
    this.#socket = connect({ ...to, ...source, noDelay: true, allowHalfOpen: true });
    this.#socket.once('connect', () => {
      this.#isConnected = true;
      listener.started();
    });
    this.#socket.on('data', (bytes: Buffer) => {
      this.#outputBytes += bytes.length;
      if (this.#outputBytes >= outputWindowBytes) this.#socket.pause();
      listener.output('stdout', bytes);
    });
    // If the other side has ended, it gets no more input, either.
    this.#socket.once('end', () => this.#socket.end());
    let failure = '';
    this.#socket.on('error', (error) => (failure = error.message));
    this.#socket.once('close', () => {
      if (this.#isConnected) listener.exited(0, false);
      else listener.startFailed(failure === '' ? 'the connection was closed' : failure);
    });
  }

  write(bytes: Uint8Array, isEnd: boolean, taken: (isTaken: boolean) => void): void {
    if (this.#socket.destroyed || this.#socket.writableEnded) return taken(false);
    this.#socket.write(bytes, (error) => taken(error === null || error === undefined));
    if (isEnd) this.#socket.end();
    return undefined;
  }

  taken(bytes: number): void {
    this.#outputBytes -= bytes;
    if (this.#outputBytes < outputWindowBytes) this.#socket.resume();
  }

  signal(): void {
    this.#socket.destroy();
  }

  resize(): void {
    // Connections have no terminal size.
  }

  async usage(): Promise<null> {
    return null;
  }
}
