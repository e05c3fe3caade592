/**
 * The start arguments of a master's `controllers` actor, which takes part in the leader election like
 * kube-controller-manager, and of the child actor that it spawns for each controller. ../topology/masters.ts builds
 * them.
 */

import type { ShortcutSettings } from '../../base/shortcuts.ts';
import type { ControllerSettings } from '../../control-plane/controllers/registry.ts';
import type { DeathWatchProtocol } from '../../kubernetes/election/death-watch.ts';
import type { LeaderSettings } from '../../kubernetes/election/leader-settings.ts';
import type { Authority, CertificateArgs } from '../../kubernetes/ports/certificate-port.ts';
import type { ApiServerRef, Credentials, Fence } from '../../kubernetes/protocol/apiserver.ts';
import type { ActorPath, Protocol } from '../../runtime/actor/protocol.ts';
import type { StoreRef } from '../../store/protocol/store.ts';

export interface ControllersArgs extends LeaderSettings {
  /** Paths of API servers. The server of the same master comes first. */
  readonly servers: readonly ApiServerRef[];
  /** Paths of store replicas. The replica of the same master comes first. */
  readonly replicas: readonly StoreRef[];
  /** The name of this master in elections: the name of the member. */
  readonly candidate: string;
  readonly roleLeaseSeconds: number;
  /** The controllers that run while this master leads. Their names are in src/control-plane/controllers/registry.ts. */
  readonly controllers: readonly string[];
  /** Each controller runs on a thread of its own, which has its path as its name. */
  readonly hasDedicatedThreads?: boolean;
  readonly settings: ControllerSettings;
  /** The certificate authority that signs certificates. */
  readonly authority: Authority;
}

/** The arguments of one controller's actor. It starts when its master has been elected. */
export interface ControllerArgs extends CertificateArgs, ShortcutSettings {
  /** A name in src/control-plane/controllers/registry.ts. */
  readonly controller: string;
  readonly servers: readonly ApiServerRef[];
  readonly settings: ControllerSettings;
  /** The fencing token of the leadership, which every write carries. */
  readonly fence: Fence;
  /** The actor that is informed if a write shows that the leadership was lost. */
  readonly parent: ActorPath<ControllersProtocol>;
}

export interface ControllersProtocol extends Protocol {
  readonly tells: {
    /** From a controller's actor to its parent: a write was refused, because another master leads. */
    readonly fenceLost: { readonly controller: string };
  };
  readonly streams: DeathWatchProtocol['streams'];
}

/** The credentials for the writes of controllers. */
export const controllersCredentials: Credentials = {
  type: 'component',
  user: 'system:kube-controller-manager',
  groups: ['system:masters'],
};

/** The store key of the controllers' election. */
export const controllersElection = '/threemaster/elections/controllers';
