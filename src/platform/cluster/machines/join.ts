/** Clusters of several machines. Each machine has masters and nodes of its own, and all share one etcd. */
import { fields, secret, text } from '../../../base/argument-checks.ts';
import type { Platform } from '../../../cluster/lifecycle/platform.ts';
import type { RunningCluster } from '../../../cluster/lifecycle/running-cluster.ts';
import { startCluster } from '../../../cluster/lifecycle/start-cluster.ts';
import type { JoinOptions } from '../../../cluster/options/join-options.ts';
import { ClusterOptionsError, checkAgainstTable } from '../../../cluster/options/options.ts';
import { requireOption } from '../../../cluster/options/options-error.ts';
import { balancerPath } from '../../../cluster/topology/names.ts';
import { certificateKeyOf, sharedOf } from '../../data-directory/identity.ts';
import { openThreadBackend } from '../thread-backend.ts';
import { invitingObjects } from './invitation.ts';
import { formatJoinToken, makeJoinToken, parseJoinToken } from './join-token.ts';
import { readInvitation } from './read-invitation.ts';

const tokenMs = 24 * 60 * 60 * 1_000;

/** Starts masters and nodes of this machine in the cluster that has made the token. */
export async function joinCluster(platform: Platform, options: JoinOptions): Promise<RunningCluster> {
  requireOption('', secret(fields({ server: text('the URL of the API'), token: text('a join token') })), options);
  const { server, token, ...own } = options;
  checkAgainstTable(own);
  const { ownAddress, ...invitation } = await readInvitation(server, parseJoinToken(token));
  const { name, profile, etcd } = invitation;
  return startCluster(
    platform,
    { ...own, name, profile, etcd, bind: own.bind ?? ownAddress },
    { openThreadBackend: (checked) => openThreadBackend(checked, invitation) },
  );
}

/** Makes a token with which other machines can join for a day. */
export async function makeToken({ parts, api }: RunningCluster): Promise<string> {
  const { options, identity } = parts;
  const { bind, etcd, name, profile } = options;
  if (bind === null || etcd === null || identity === null) {
    throw new ClusterOptionsError(
      'other machines can join only a cluster whose data are in an etcd, and which they can reach: start it with --etcd-servers and --bind, or with the options `etcd` and `bind`',
    );
  }
  const { authority, authorityKey } = identity.certificates;
  const token = makeJoinToken(authority, certificateKeyOf(identity));
  const { endpoints, credentials, prefix } = etcd;
  const invitation = { name, profile, etcd: { endpoints, ...credentials, prefix }, identity: sharedOf(identity) };
  const url = `https://${bind}:${identity.ports[balancerPath]}`;
  for (const object of invitingObjects(invitation, token, authorityKey, Date.now() + tokenMs, url)) {
    await api.apply(JSON.stringify(object));
  }
  return formatJoinToken(token);
}
