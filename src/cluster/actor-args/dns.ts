/** The start arguments of the actor that is the cluster's DNS server. ../topology/machine.ts builds them. */

import type { NameServerAddress } from '../../kubernetes/ports/programs-port.ts';
import type { ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import type { BalancerRef } from '../../kubernetes/protocol/balancer.ts';

/** `port` is the port that pods are told to use. It was chosen shortly before the start, when it was free. */
export interface DnsArgs extends NameServerAddress {
  readonly apiServers: readonly ApiServerRef[];
  /** The balancer knows when an API server takes writes. Without it, the name server publishes no Service. */
  readonly balancer?: BalancerRef;
  /** The address that leads to etcd's API. Absent unless the cluster serves it. */
  readonly etcdAddress?: string;
}
