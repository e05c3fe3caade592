/**
 * Applies the network faults of plans to the clients that are at a site. Such a client is a part of the network, unlike
 * the program that observes the cluster, which reaches both sides of every partition.
 */
import type { Random } from '../../base/random.ts';
import type { ClientLinkFault } from '../../runtime/fabric/client-links.ts';
import { FaultPlane, type FaultRule } from '../../runtime/host/faults/link-faults.ts';
import type { FaultyClient, FaultyClients } from '../fabric/member-faults.ts';
import { clientsIn } from './core/site-clients.ts';

export class SiteLinks {
  readonly #clients: FaultyClients;
  readonly #rules: () => readonly FaultRule[];
  readonly #random: Random;
  readonly #faults = new Map<FaultyClient, ClientLinkFault>();
  #haveHit = false;

  /** `rules` is called for each message, because the rules of a member cover the actors that it hosts by then. */
  constructor(clients: FaultyClients, rules: () => readonly FaultRule[], random: Random) {
    this.#clients = clients;
    this.#rules = rules;
    this.#random = random;
  }

  /** True if the rules have delayed or dropped a message of a client so far. */
  get haveHit(): boolean {
    return this.#haveHit;
  }

  begin(): void {
    for (const client of this.#clients.values())
      if (client.site !== undefined) this.#faults.set(client, this.#faultOf(clientsIn(client.site)));
    for (const [client, fault] of this.#faults) client.links.begin(fault);
  }

  end(): void {
    for (const [client, fault] of this.#faults) client.links.end(fault);
  }

  #faultOf(end: string): ClientLinkFault {
    const plane = new FaultPlane(this.#random);
    return (server, isRequest) => {
      plane.setRules(this.#rules());
      const { copies, delayMs } = isRequest ? plane.judge(end, server, false) : plane.judge(server, end, false);
      this.#haveHit ||= copies === 0 || delayMs > 0;
      return copies === 0 ? Infinity : delayMs;
    };
  }
}
