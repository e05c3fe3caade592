/**
 * Decides where the addresses of a pod lead. A thread has no network namespace, so the pod's containers record their
 * listeners in the cluster's port table, and a connection to the pod goes only to a listener that is recorded there:
 *
 *   a listener at       is on the machine at       and is reached through
 *   0.0.0.0 or ::       the pod's address          the pod's address, and its loopback addresses
 *   the pod's address   the pod's address          the pod's address
 *   127.0.0.1 or ::1    a free port of 127.0.0.1   the loopback addresses of this pod
 */
import { threadId } from 'node:worker_threads';
import { inUsualNotation } from '../../../kubernetes/ports/connection-rules.ts';
import type { ContainerStartup } from '../../../kubernetes/ports/container-thread.ts';
import { machineHost } from '../../../kubernetes/ports/pod-faults.ts';
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import type { Listener, PortTable, Protocol } from '../../../platform/system/port-table.ts';

type Startup = Pick<ContainerStartup, 'address' | 'hasOwnNetwork' | 'sharedPorts' | 'networks' | 'podPorts'>;

/** Returns whether the cluster itself serves at a loopback address of the machine, as its API does. */
export type IsOfCluster = (protocol: Protocol, to: SocketAddress) => boolean;

export class PodAddresses {
  readonly own: string;
  readonly #startup: Startup;
  readonly #table: PortTable;
  readonly #isOfCluster: IsOfCluster;

  constructor(startup: Startup, table: PortTable, isOfCluster: IsOfCluster) {
    this.own = startup.address;
    this.#startup = startup;
    this.#table = table;
    this.#isOfCluster = isOfCluster;
  }

  /** Returns what a listener at an address is, or null for an address that the pod does not have. */
  scopeOf(given: string): Listener['scope'] | null {
    const host = inUsualNotation(given) ?? given;
    if (isWildcard(host)) return 'everywhere';
    return this.#isLoopback(host) ? 'loopback' : host === this.own ? 'address' : null;
  }

  /** Returns whether a new listener would collide with one that the machine has at another port. */
  isTaken(protocol: Protocol, scope: Listener['scope'], port: number): boolean {
    const rivals = { everywhere: ['loopback'], loopback: ['loopback', 'everywhere'], address: [] } as const;
    return rivals[scope].some((rival) => this.#table.listenerAt(protocol, rival, { host: this.own, port }) !== null);
  }

  /** Records a listener. Returns the function that removes it. */
  add(protocol: Protocol, listener: Listener): () => void {
    const owner = { thread: threadId, parent: this.#startup.podPorts.nodeThread };
    return this.#table.addListener(protocol, this.own, listener, owner);
  }

  /** Returns where a packet goes, or null if nothing listens there. */
  destinationOf(protocol: Protocol, { host: given, port }: SocketAddress): SocketAddress | null {
    const host = inUsualNotation(given) ?? given;
    const at = (scope: Listener['scope']): number | null =>
      this.#table.listenerAt(protocol, scope, { host: this.own, port });
    if (isWildcard(host) || this.#isLoopback(host)) {
      const hidden = at('loopback');
      if (hidden !== null) return { host: machineHost, port: hidden };
      if (at('everywhere') !== null) return { host: this.own, port };
      if (this.#isOfCluster(protocol, { host, port })) return { host: given, port };
      if (!this.#startup.sharedPorts.includes(port)) return null;
      return { host: host === '::1' ? host : machineHost, port };
    }
    // A node has further listeners, such as node ports. A UDP socket with a free port is bound to all addresses.
    if (host !== this.own || !this.#startup.hasOwnNetwork || (protocol === 'udp' && at('loopback') === port))
      return { host: given, port };
    // On Linux, a server of the machine at 0.0.0.0 would also answer at the pod's address.
    return (at('everywhere') ?? at('address')) === null ? null : { host: given, port };
  }

  /** Returns the port of the pod for which a port of the machine's 127.0.0.1 stands, or null. */
  loopbackPortOf(protocol: Protocol, machinePort: number): number | null {
    return this.#table.loopbackPortOf(protocol, this.own, machinePort);
  }

  /** On Linux, the networks of the cluster are in 127.0.0.0/8, too. */
  #isLoopback(host: string): boolean {
    if (!host.startsWith('127.')) return /^[0:]+:0*1(?:%.*)?$/.test(host);
    const isOfCluster = host === this.own || this.#startup.networks.some((network) => host.startsWith(network));
    return host.startsWith('127.0.') || !isOfCluster;
  }
}

function isWildcard(host: string): boolean {
  return /^[0.:]+$/.test(host);
}
