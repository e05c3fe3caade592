/** The state that is shared by all ports (the I/O interfaces of actors) that run the pods of one simulated cluster. */
import type { Random } from '../../../base/random.ts';
import type { PodFaults } from '../../../kubernetes/ports/pod-faults.ts';
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import type { NetworkHost } from '../network/network.ts';
import type { PodSimulation } from '../simulated-nodejs/event-loop.ts';
import type { NodeRoutes } from './node-routes.ts';
import type { PodTracer } from './pod-tracer.ts';
import type { PodVolumes } from './pod-volumes.ts';
import type { ServerPods } from './server-pods.ts';
import type { StartTimes } from './start-times.ts';

export interface PodWorld {
  readonly simulation: PodSimulation;
  readonly random: Random;
  readonly tracer: PodTracer;
  readonly volumes: PodVolumes;
  readonly starts: StartTimes;
  readonly servers: ServerPods;
  readonly faults: PodFaults;
  /** Clients of a test use the routes that have changed last, because a node behind a partition has old ones. */
  latestRoutes: NodeRoutes | undefined;
  /** Returns the gateways in the order in which a connection to the API tries them. */
  gatewaysFor(client: NetworkHost): readonly SocketAddress[];
}
