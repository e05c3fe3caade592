/**
 * Allocates the IP addresses of LoadBalancer Services from the last 4,096 addresses of the Service network, for example
 * 10.96.240.1 to 10.96.255.254. A newly assigned address is not in the controller's cache yet, so the pool remembers
 * its Service until it is.
 */
import { assert } from '../../../base/assert.ts';
import { addressAt, balancerOffsetMin } from '../../../base/service-network.ts';

const firstOffset = balancerOffsetMin + 1;
const lastOffset = 255 * 256 + 254;

export class AddressPool {
  readonly #network: string;
  /** Keys of Services by addresses. */
  readonly #promised = new Map<string, string>();

  constructor(network: string) {
    this.#network = network;
  }

  has(address: string): boolean {
    const [, , third = 0, fourth = 0] = address.split('.').map(Number);
    const offset = third * 256 + fourth;
    // Another spelling of an address, as 10.96.240.01, would not be recognized as taken.
    return offset >= firstOffset && offset <= lastOffset && address === addressAt(this.#network, offset);
  }

  /**
   * Assigns `asked` or, if that is empty, the first free address to a Service. Returns undefined if the address is not
   * free. `isTaken` tells whether another Service has an address.
   */
  take(
    service: string,
    asked: string,
    isTaken: (address: string) => boolean,
    isWaiting: (service: string) => boolean,
  ): string | undefined {
    const isFree = (address: string): boolean => {
      const holder = this.#promised.get(address);
      return !isTaken(address) && (holder === undefined || holder === service || !isWaiting(holder));
    };
    const address = asked === '' ? this.#first(isFree) : asked;
    if (address === undefined || !isFree(address)) return undefined;
    assert(this.has(address), 'an address for a load balancer comes from the pool', { address });
    this.#promised.set(address, service);
    return address;
  }

  /** The caches show the owner of the address, so the pool can forget it. */
  forget(address: string): void {
    this.#promised.delete(address);
  }

  #first(isFree: (address: string) => boolean): string | undefined {
    for (let offset = firstOffset; offset <= lastOffset; offset += 1) {
      const address = addressAt(this.#network, offset);
      if (isFree(address)) return address;
    }
    return undefined;
  }
}
