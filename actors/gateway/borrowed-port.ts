/**
 * Tracks the cluster's public TCP port while the load balancer lends it to this gateway, the HTTPS front end of an API
 * server. A single master serves that port directly, to avoid a relay; see actors/balancer/port-loan.ts.
 */
import type { PortOffer } from '../../src/kubernetes/protocol/gateway.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { http } from './listener-effects.ts';

export class BorrowedPort {
  /** The actors that clients reach through the port. */
  readonly #backend: readonly string[];
  #lender: string | null = null;
  /** The request that waits until the port is open, and those that wait until it is closed. */
  readonly #offers: number[] = [];
  readonly #recalls: number[] = [];

  constructor(backend: readonly string[]) {
    this.#backend = backend;
  }

  borrow(request: number, { host, port, lender }: PortOffer): readonly Effect[] {
    this.#lender = lender;
    this.#offers.push(request);
    return [http({ type: 'borrow', host, port, lender, backend: this.#backend }), { type: 'watch', path: lender }];
  }

  borrowed(isListening: boolean): readonly Effect[] {
    return this.#offers.splice(0).map((request) => ({ type: 'reply', request, body: isListening }));
  }

  /**
   * Closes the port. The balancer is still watched afterwards, because connections that were accepted at its port stay
   * open, and must end when it does.
   */
  giveBack(request: number): readonly Effect[] {
    this.#recalls.push(request);
    return [http({ type: 'giveBack' })];
  }

  givenBack(): readonly Effect[] {
    return this.#recalls.splice(0).map((request) => ({ type: 'reply', request, body: null }));
  }

  /** To clients, the port belongs to the balancer, so their connections end with it. */
  lenderEnded(): readonly Effect[] {
    const path = this.#lender;
    this.#lender = null;
    return path === null ? [] : [http({ type: 'dropBorrowed' }), { type: 'unwatch', path }];
  }
}
