/** Listens at the `hostPort`s of pods and forwards connections and datagrams to them. */
import type { Socket } from 'node:net';
import { type HostPortBinding, hostPortRefusal } from '../../../node/network/host-ports.ts';
import { reset } from '../../nodejs/sockets/resets.ts';
import type { Listener, ListenerOptions } from './listener.ts';
import { TcpListener } from './tcp-listener.ts';
import { UdpListener } from './udp-listener.ts';

export class HostPorts {
  /** The listeners by sandbox. This includes those that could not listen, because they also have open files. */
  readonly #listeners = new Map<string, Listener[]>();
  readonly #sockets = new Set<Socket>();

  /** Listens for a pod. If a required port is taken, it listens at none, and rejects with a message for users. */
  async open(sandbox: string, bindings: readonly HostPortBinding[]): Promise<void> {
    if (bindings.length === 0) return;
    const listeners: Listener[] = [];
    this.#listeners.set(sandbox, listeners);
    const refusals = await Promise.all(bindings.map((binding) => this.#listen(sandbox, listeners, binding)));
    const refusal = refusals.find((each) => each !== null);
    if (refusal === undefined) return;
    this.close(sandbox);
    throw new Error(refusal);
  }

  /** Stops listening for a pod. Its connections end with its programs, so that clients get the last replies. */
  close(sandbox: string): void {
    for (const listener of this.#listeners.get(sandbox) ?? []) listener.close();
    this.#listeners.delete(sandbox);
  }

  closeAll(): void {
    for (const sandbox of this.#listeners.keys()) this.close(sandbox);
    for (const socket of this.#sockets) reset(socket);
  }

  /** Resolves with the reason if a required port is not available, otherwise with null. */
  #listen(sandbox: string, listeners: Listener[], binding: HostPortBinding): Promise<string | null> {
    const { protocol, host, port, endpoint, isRequired } = binding;
    return new Promise((resolve) => {
      const options: ListenerOptions = {
        host,
        port,
        sockets: this.#sockets,
        tunnel: null,
        choose: () => [endpoint],
        listening: () => {
          // A server that is closed before it listens would begin to do so.
          if (this.#listeners.get(sandbox) !== listeners) listener.close();
          resolve(null);
        },
        failed: (code) => resolve(isRequired ? hostPortRefusal(binding, code) : null),
        troubled: () => {},
      };
      const listener: Listener = protocol === 'tcp' ? new TcpListener(options) : new UdpListener(options);
      listeners.push(listener);
    });
  }
}
