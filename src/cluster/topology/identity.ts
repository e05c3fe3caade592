/**
 * The identity of a cluster that listens on real ports: its certificates, tokens and port numbers. A data directory
 * saves it, so that clients can use the same kubeconfig after a restart.
 */

import type { FrontProxy } from '../../control-plane/apiserver/objects/settings.ts';
import { addressOfMaster } from '../../kubernetes/kinds/endpoints/server-addresses.ts';
import type { TokenKey } from '../../kubernetes/ports/crypto-port.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import type { CheckedOptions } from '../options/options.ts';
import type { ProfileName } from '../options/timing.ts';

/**
 * The addresses of masters for which a new serving certificate is valid. Certificates have no ranges of addresses, and
 * each address delays the start of a new cluster by about a millisecond.
 */
export const certifiedAddresses: readonly string[] = Array.from({ length: 16 }, (_, index) =>
  addressOfMaster(`master-${index}`),
);

/** PEM strings of the certificate authority and the serving certificate. */
export interface ClusterCertificates {
  readonly authority: string;
  readonly authorityKey: string;
  readonly server: string;
  readonly serverKey: string;
}

/** A certificate and its key, as PEM. */
export interface KeyedCertificate {
  readonly certificate: string;
  readonly key: string;
}

/** The certificates for etcd's API. They are made at each start. */
export interface EtcdCertificates {
  readonly authority: string;
  readonly server: KeyedCertificate;
  /** The client certificate that all pods share. */
  readonly pods: KeyedCertificate;
}

/** What a machine that has joined a cluster needs to start again. */
interface JoinedMachine {
  /** The number of the machine, and the address for which its certificate is valid. */
  readonly machine: number;
  readonly ownAddress: string;
  /** The options that the first machine has decided. */
  readonly name: string;
  readonly profile: ProfileName;
  readonly etcd: EtcdOptions;
  /** The runtime of the cluster. Absent in files of earlier versions. */
  readonly runtime?: CheckedOptions['runtime'] | undefined;
}

export interface ClusterIdentity {
  /** The key of the authority is empty on machines that have joined. */
  readonly certificates: ClusterCertificates;
  /** Encrypts what masters send each other through the API (base64). Absent: it follows from the authority's key. */
  readonly certificateKey?: string;
  readonly adminToken: string;
  readonly tokenKey: TokenKey;
  readonly frontProxy: FrontProxy;
  /** The client certificate for other machines of the cluster. Absent if the cluster has only this machine. */
  readonly machine?: KeyedCertificate;
  /** Absent on the machine that has started the cluster, and in files of earlier versions. */
  readonly joined?: JoinedMachine;
  /**
   * The ports by the paths of the actors that listen. Without a port, or with 0, an actor chooses a free one, which is
   * then saved here.
   */
  readonly ports: Record<string, number>;
}
