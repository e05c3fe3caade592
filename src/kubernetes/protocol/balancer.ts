/**
 * The messages to the load balancer, an actor that listens at the cluster's address and passes connections on to the
 * masters.
 */
import type { ActorPath, Protocol } from '../../runtime/actor/protocol.ts';
import type { ListenFailure } from './gateway.ts';

export interface BalancerAddress {
  readonly host: string;
  readonly port: number;
  /** The masters that receive new connections now. */
  readonly ready: readonly string[];
  /** The address of each master at this port. It is `host` for all, unless each one has its own. */
  readonly hosts: Readonly<Record<string, string>>;
}

export interface BalancerProtocol extends Protocol {
  readonly tells: object;
  readonly asks: {
    /** Is answered when the balancer listens and at least one master is ready, or when the balancer cannot listen. */
    readonly address: { readonly request: null; readonly reply: BalancerAddress | ListenFailure };
    /** With health checks: the master for a connection that needs no socket. Null if all are down. */
    readonly route: { readonly request: null; readonly reply: { readonly master: string | null } };
    /** With health checks: the masters that are up. */
    readonly backends: { readonly request: null; readonly reply: readonly string[] };
  };
  readonly streams: object;
}

/** The messages of the log entries about health checks. Their field `master` has the name. */
export const backendMessages = { up: 'an API server is up', down: 'an API server is down' } as const;

export type BalancerRef = ActorPath<BalancerProtocol>;
