/** What the simulated ports of one cluster share. */
import type { Random } from '../../base/random.ts';
import type { SocketAddress } from '../../kubernetes/ports/routes.ts';
import type { Station } from '../../node/network/simulated/network.ts';
import type { PodFaults } from '../../runtime/ports/pod-faults.ts';
import type { Kernel } from '../nodejs/simulated-pods/event-loop.ts';
import type { Announcer } from './announcer.ts';
import type { NodeRoutes } from './node-routes.ts';
import type { PodVolumes } from './pod-volumes.ts';

export interface PodWorld {
  readonly kernel: Kernel;
  readonly random: Random;
  readonly wallMs: () => number;
  readonly announcer: Announcer;
  readonly volumes: PodVolumes;
  readonly faults: PodFaults;
  /** Clients of a test use the routes that have changed last, because a node behind a partition has old ones. */
  latestRoutes: NodeRoutes | undefined;
  /** Returns the gateways in the order in which a connection to the API tries them. */
  gatewaysFor(client: Station): readonly SocketAddress[];
}
