/** Lets a machine that has joined start again from its saved identity, without a token and without other machines. */
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { readIdentityIn, sharedOf } from '../../data-directory/identity.ts';
import type { AcceptedJoinConfiguration } from './read-join-configuration.ts';

/**
 * Resolves with the join configuration that the machine with the identity in `folder` has accepted. Null if it has not
 * joined a cluster, or if the identity cannot be read, so that it has to join again.
 */
export async function savedJoinConfiguration(folder: string | null): Promise<AcceptedJoinConfiguration | null> {
  const identity = folder === null ? null : await readIdentityIn(folder).catch(() => null);
  if (identity?.joined === undefined || identity.machine === undefined) return null;
  const { joined, machine: certificate } = identity;
  return {
    ...joined,
    identity: sharedOf(identity),
    async certify([address]) {
      if (address === joined.ownAddress) return certificate;
      throw new ClusterOptionsError(
        `the certificate of this machine is for ${joined.ownAddress}, not ${address}. To get another one, run \`threemaster token\` on a running machine, and the \`join\` command that it prints on this one`,
      );
    },
  };
}
