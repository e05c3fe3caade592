/** The settings of an API server. They are plain data. */

import type { ShortcutSettings } from '../../../base/shortcuts.ts';
import type { CryptoArgs, TokenKey } from '../../../kubernetes/ports/crypto-port.ts';
import type { ClientCertificate } from '../../../kubernetes/ports/extensions-port.ts';
import type { ApiServerRef } from '../../../kubernetes/protocol/apiserver.ts';
import type { BalancerRef } from '../../../kubernetes/protocol/balancer.ts';
import type { StoreRef } from '../../../store/protocol/store.ts';
import type { FlagSettings } from './flag-settings.ts';

export interface ApiServerSettings extends CryptoArgs, ShortcutSettings {
  /** Store replicas in order of preference. The replica of the same master comes first. */
  readonly replicas: readonly StoreRef[];
  /** The only replica is a learner, to which no request is sent, because etcd would refuse it. */
  readonly hasOnlyLearner?: boolean;
  /** The time limits for the store. Default: `storeWriteTimeoutMs` and `barrierTimeoutMs`. */
  readonly writeTimeoutMs?: number;
  readonly readTimeoutMs?: number;
  /** The name of the master, for the identity Lease. Without it, there is no such Lease. */
  readonly hostname?: string;
  /** The other API servers, which remember writes of their own. */
  readonly peers?: readonly ApiServerRef[];
  /** The leader elections of the controllers and the scheduler. */
  readonly elections?: ElectionSettings;
  /** The names of the controllers that the cluster runs. */
  readonly controllers?: readonly string[];
  /** The store is a real etcd. Objects then have the keys of kube-apiserver, so that it can replace this API server. */
  readonly usesEtcd?: boolean;
  /** Accepts the writes of controllers and schedulers that have lost their leadership. */
  readonly ignoresLeaderFences?: boolean;
  /** Bearer tokens and their users. */
  readonly tokens: readonly TokenUser[];
  /** `host:port` of the API for clients, if it is known at the start. */
  readonly address: string;
  /** The path of the balancer, which knows the port that it has opened. Absent if there is no balancer. */
  readonly balancer?: BalancerRef;
  /**
   * The number of seconds that a pod stays on a node that is not ready or unreachable, unless the pod sets another
   * time. 300 in Kubernetes.
   */
  readonly tolerationSeconds: number;
  /** The key that signs the tokens of service accounts. */
  readonly tokenKey: TokenKey;
  /** The first two octets of the cluster IPs of new Services. Default: `10.96`. */
  readonly serviceNetwork?: string;
  /** The root certificate of the cluster in PEM; empty without TLS. */
  readonly rootCertificate: string;
  /** The certificate by which extension API servers recognize the API servers; absent without TLS. */
  readonly frontProxy?: FrontProxy;
  /**
   * True if pods run in Linux containers. Then the Pod Security Standards refuse RuntimeClasses that run programs
   * outside of them.
   */
  readonly hasLinuxContainers?: boolean;
  readonly flags?: FlagSettings;
  /** This machine in a cluster of several. Absent if the cluster has only this one. */
  readonly machine?: MachineSettings;
}

/** The store key of each leader election; null if the cluster does not run that component. */
interface ElectionSettings {
  readonly controllers: string | null;
  readonly scheduler: string | null;
}

export interface MachineSettings {
  /** The address at which the other machines reach this one. */
  readonly address: string;
  /** The port of the API, which is the same on all machines. */
  readonly port: number;
  /** The certificate for the API servers of the other machines. */
  readonly client: ClientCertificate;
}

/**
 * PEM strings. The API servers present the certificate to extension API servers. `authority` has signed this
 * certificate and no other.
 */
export interface FrontProxy extends ClientCertificate {
  readonly authority: string;
}

export interface TokenUser {
  readonly token: string;
  readonly user: string;
  readonly uid?: string;
  readonly groups: readonly string[];
}
