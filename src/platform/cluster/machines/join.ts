/** Clusters of several machines. Each machine has masters and nodes of its own, and all share one etcd. */
import { fields, secret, text } from '../../../base/argument-checks.ts';
import type { RunningCluster } from '../../../cluster/lifecycle/running-cluster.ts';
import { startCluster } from '../../../cluster/lifecycle/start-cluster.ts';
import { type ClusterOptions, ClusterOptionsError, checkAgainstTable } from '../../../cluster/options/options.ts';
import { requireOption } from '../../../cluster/options/options-error.ts';
import { balancerPath } from '../../../cluster/topology/names.ts';
import { certificateKeyOf, sharedOf } from '../../data-directory/identity.ts';
import { invitingObjects } from './invitation.ts';
import { formatJoinToken, makeJoinToken, parseJoinToken } from './join-token.ts';
import { readInvitation } from './read-invitation.ts';

/** What the first machine decides for all. */
export const clusterWideOptions = [
  'name',
  'profile',
  'etcd',
  'adminToken',
  'port',
  'learners',
  'serveEtcd',
  'serveFaultPlans',
  'simulated',
  'cutDamagedLog',
] as const;

export interface JoinOptions extends Omit<ClusterOptions, (typeof clusterWideOptions)[number]> {
  /** The URL of the API at any machine of the cluster: `https://10.0.0.1:6443`. */
  readonly server: string;
  /** What `cluster.joinToken()` or `threemaster token` has printed at a machine of the cluster. */
  readonly token: string;
  /** Default: the address from which this machine reaches `server`. */
  readonly bind?: string;
}

const tokenMs = 24 * 60 * 60 * 1_000;

/** Starts masters and nodes of this machine in the cluster that has made the token. */
export async function joinCluster(options: JoinOptions): Promise<RunningCluster> {
  requireOption('', secret(fields({ server: text('the URL of the API'), token: text('a join token') })), options);
  const { server, token, ...own } = options;
  checkAgainstTable(own);
  const { ownAddress, ...invitation } = await readInvitation(server, parseJoinToken(token));
  const { name, profile, etcd } = invitation;
  return startCluster({ ...own, name, profile, etcd, bind: own.bind ?? ownAddress }, invitation);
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
