/** The bound ports of one network namespace, with the rules of bind(2), ip(7) and ipv6(7). */
import { assert } from '../../../base/assert.ts';
import type { RouteProtocol, SocketAddress } from '../../../kubernetes/ports/routes.ts';
import { canonical, isIpv6, isLoopback, isWildcard } from './ip-address.ts';

export interface BindRequest extends SocketAddress {
  readonly protocol: RouteProtocol;
  /** IPV6_V6ONLY. Without it, `::` also stands for all addresses of IPv4. */
  readonly isIpv6Only?: boolean;
  /** SO_REUSEPORT, or SO_REUSEADDR for UDP: the socket shares its port with others that have this option. */
  readonly isShared?: boolean;
  /** Set for the local end of an outgoing connection, which accepts nothing. */
  readonly isOutgoing?: boolean;
}

export type BindError = 'EADDRINUSE' | 'EADDRNOTAVAIL';

export interface Binding<Owner> extends BindRequest {
  readonly owner: Owner;
}

/** net.ipv4.ip_local_port_range */
const ephemeralPorts = { first: 32_768, last: 60_999 };

export class PortTable<Owner> {
  readonly #address: string;
  readonly #bindings = new Map<number, readonly Binding<Owner>[]>();
  #lastPort = ephemeralPorts.last;

  constructor(address: string) {
    this.#address = address;
  }

  /** The port 0 stands for a free one. */
  bind(request: BindRequest, owner: Owner): Binding<Owner> | BindError {
    const address = canonical(request.host);
    if (!isWildcard(address) && !isLoopback(address) && address !== this.#address) return 'EADDRNOTAVAIL';
    const port = request.port || this.ephemeralPort();
    const others = this.#bindings.get(port) ?? [];
    if (port === 0 || others.some((other) => conflict(other, request))) return 'EADDRINUSE';
    const binding = { ...request, port, owner };
    this.#bindings.set(port, [...others, binding]);
    return binding;
  }

  unbind(binding: Binding<Owner>): void {
    const all = this.#bindings.get(binding.port) ?? [];
    assert(all.includes(binding), 'only a bound port is released', { port: binding.port });
    if (all.length === 1) this.#bindings.delete(binding.port);
    else this.#bindings.set(binding.port, all.toSpliced(all.indexOf(binding), 1));
  }

  /** Returns the socket that gets a packet. Among those that share a port, the sender's port decides. */
  receiverOf(protocol: RouteProtocol, to: SocketAddress, fromPort: number): Binding<Owner> | undefined {
    const matching = (this.#bindings.get(to.port) ?? []).filter(
      (binding) => binding.protocol === protocol && binding.isOutgoing !== true && covers(binding, to.host),
    );
    return matching[fromPort % matching.length];
  }

  /** Returns the next port that is not bound, or 0 if there is none. */
  ephemeralPort(): number {
    for (let left = ephemeralPorts.last - ephemeralPorts.first; left >= 0; left -= 1) {
      this.#lastPort = this.#lastPort === ephemeralPorts.last ? ephemeralPorts.first : this.#lastPort + 1;
      if (!this.#bindings.has(this.#lastPort)) return this.#lastPort;
    }
    return 0;
  }
}

function covers({ host, isIpv6Only }: BindRequest, address: string): boolean {
  const bound = canonical(host);
  if (bound === '::') return isIpv6(address) || isIpv6Only !== true;
  return bound === '0.0.0.0' ? !isIpv6(address) : bound === address;
}

function conflict(left: BindRequest, right: BindRequest): boolean {
  if (left.protocol !== right.protocol || (left.isShared === true && right.isShared === true)) return false;
  return covers(left, canonical(right.host)) || covers(right, canonical(left.host));
}
