/**
 * Checks that a starting machine of a multi-machine cluster has the same certificate authority (CA) and API port as the
 * other machines. The owner record in the shared etcd (data-directory/etcd-claim.ts) says which cluster uses that etcd,
 * and has the hash of its CA.
 */
import { type CheckedOptions, ClusterOptionsError } from '../../../cluster/options/options.ts';
import type { ClusterIdentity } from '../../../cluster/topology/identity.ts';
import { balancerPath } from '../../../cluster/topology/names.ts';
import type { EtcdClaim } from '../../data-directory/etcd-claim.ts';
import type { SharedIdentity } from '../../data-directory/identity.ts';
import { hashOfAuthority } from './join-token.ts';

type Owner = EtcdClaim['owner'];

const joinAgain = 'run `threemaster token` on a running machine, and the `join` command that it prints on this one';

/** Returns the hash of the cluster's CA, in the form that the owner record stores. */
export function authorityHashOf({ certificates }: ClusterIdentity | SharedIdentity): string {
  return hashOfAuthority(certificates.authority).toString('hex');
}

/** Throws ClusterOptionsError unless the etcd has the cluster that this machine has joined. */
export function checkJoined(identity: SharedIdentity, owner: Owner): void {
  if (owner === null) {
    throw new ClusterOptionsError(
      `the etcd no longer has the cluster that this machine has joined. Start a new cluster, then ${joinAgain}`,
    );
  }
  if (owner.authority === undefined || owner.authority === authorityHashOf(identity)) return;
  throw new ClusterOptionsError(`the cluster has got a new CA since this machine joined it: ${joinAgain}`);
}

/**
 * Checks the start of a machine that does not join another one, with the identity `saved`, or with a new one if that is
 * null. `others` describes the other processes that run the cluster. Throws ClusterOptionsError if they could not work
 * with this one.
 */
export function checkFirst(
  { port, progress }: CheckedOptions,
  saved: ClusterIdentity | null,
  owner: Owner,
  others: readonly string[],
): void {
  if (saved?.certificates.authorityKey === '') {
    throw new ClusterOptionsError(`this machine has joined its cluster with an earlier version: ${joinAgain}`);
  }
  if (owner === null) return;
  const running = `the cluster runs in ${others.join(' and ')}`;
  const hasAuthority = saved !== null && (owner.authority ?? authorityHashOf(saved)) === authorityHashOf(saved);
  if (!hasAuthority && others.length > 0) {
    throw new ClusterOptionsError(
      `${running}, and this machine does not have its CA. To bring this machine back, ${joinAgain}. In a program, use Cluster.join, and keep the CA in a dataDirectory`,
    );
  }
  if (!hasAuthority && (owner.machines ?? 1) > 1) {
    progress('the cluster gets a new CA, so its other machines have to join again with a new token');
  }
  const common = saved?.ports[balancerPath];
  if (others.length > 0 && port !== null && common !== undefined && port !== common) {
    throw new ClusterOptionsError(
      `${running}, and all its machines use port ${common}, not ${port}: leave out the port`,
    );
  }
}
