/**
 * Allocates pod IP addresses from a node's podCIDR, except the first (network), the second (gateway) and the last
 * (broadcast). Allocation is round-robin, so a released address stays unused for as long as possible.
 */

export class AddressPool {
  readonly #first: number;
  readonly #count: number;
  /** The pods that have the addresses, by uid. Only the pod that has an address can give it back. */
  readonly #owners = new Map<number, string>();
  #next = 0;

  /** `cidr` is such as `10.244.3.0/24`. A Node can also have an IPv6 range or a tiny one, whose pool is empty. */
  constructor(cidr: string) {
    const [base = '', bits = ''] = cidr.split('/');
    const size = 2 ** (32 - Number(bits));
    const start = numberOf(base);
    const isUsable = Number.isInteger(start) && size >= 4;
    this.#first = isUsable ? start - (start % size) + 2 : 0;
    this.#count = isUsable ? size - 3 : 0;
  }

  /** Returns a free address for a pod, or null when all are taken. */
  allocate(uid: string): string | null {
    for (let step = 0; step < this.#count; step += 1) {
      const offset = (this.#next + step) % this.#count;
      if (this.#owners.has(offset)) continue;
      this.#owners.set(offset, uid);
      this.#next = (offset + 1) % this.#count;
      return textOf(this.#first + offset);
    }
    return null;
  }

  /** Marks the address of a running pod as taken. An address that another pod has, or outside the range, is ignored. */
  reserve(address: string, uid: string): void {
    const offset = numberOf(address) - this.#first;
    if (offset >= 0 && offset < this.#count && !this.#owners.has(offset)) this.#owners.set(offset, uid);
  }

  release(address: string, uid: string): void {
    const offset = numberOf(address) - this.#first;
    if (this.#owners.get(offset) === uid) this.#owners.delete(offset);
  }
}

function numberOf(address: string): number {
  return address.split('.').reduce((value, part) => value * 256 + Number(part), 0);
}

function textOf(value: number): string {
  return [24, 16, 8, 0].map((shift) => Math.floor(value / 2 ** shift) % 256).join('.');
}
