/**
 * Starts this machine as part of an existing cluster, and makes the tokens with which other machines join. Each machine
 * has its own masters and nodes, and all share one etcd.
 */
import { fields, secret, text } from '../../../base/argument-checks.ts';
import type { Platform, Start } from '../../../cluster/lifecycle/platform.ts';
import type { RunningCluster } from '../../../cluster/lifecycle/running-cluster.ts';
import { startCluster } from '../../../cluster/lifecycle/start-cluster.ts';
import { checkAgainstTable } from '../../../cluster/options/check-options.ts';
import { clusterWideOptions, type JoinOptions } from '../../../cluster/options/join-options.ts';
import { type ClusterOptions, ClusterOptionsError } from '../../../cluster/options/options.ts';
import { requireOption } from '../../../cluster/options/options-error.ts';
import { balancerPath } from '../../../cluster/topology/names.ts';
import { wallClockMs } from '../../../waiting/real-timers.ts';
import { certificateKeyOf, sharedOf } from '../../data-directory/identity.ts';
import { openThreadBackend } from '../thread-backend.ts';
import { commonOptions, objectsForJoining } from './join-configuration.ts';
import { formatJoinToken, hashOfAuthority, makeJoinToken, parseJoinToken } from './join-token.ts';
import { type AcceptedJoinConfiguration, readJoinConfiguration } from './read-join-configuration.ts';
import { savedJoinConfiguration } from './saved-join-configuration.ts';

const tokenMs = 24 * 60 * 60 * 1_000;

/** Starts masters and nodes of this machine in the cluster that has made the token. */
export async function joinCluster(platform: Platform, options: JoinOptions): Promise<RunningCluster> {
  const start = await joiningStart(options);
  return startCluster(platform, start.options, start.variant);
}

/**
 * Returns the options and the backend with which this machine joins. `identityFolder` keeps its identity if it has no
 * data directory.
 */
export async function joiningStart(options: JoinOptions, identityFolder: string | null = null): Promise<Start> {
  requireOption('', secret(fields({ server: text('the URL of the API'), token: text('a join token') })), options);
  const { server, token: tokenText, ...own } = options;
  checkAgainstTable(own);
  const token = parseJoinToken(tokenText);
  const found = await savedJoinConfiguration(own.dataDirectory ?? identityFolder);
  const isOfCluster =
    found !== null && hashOfAuthority(found.identity.certificates.authority).equals(token.authorityHash);
  const saved = isOfCluster ? found : null;
  const joinConfiguration = await readJoinConfiguration(server, token).then(
    (read) => ({ ...read, machine: saved?.machine }),
    (error: unknown) => {
      // The command with which a machine has joined still works when its server is gone or its token has expired.
      if (saved === null || !(error instanceof ClusterOptionsError)) throw error;
      own.progress?.(`${error.message}; starting with the certificate that this machine has saved`);
      return saved;
    },
  );
  return startFromConfiguration(own, joinConfiguration, identityFolder);
}

/** Returns the start options for a machine that joined earlier and now restarts. Null if it has no saved identity. */
export async function rejoiningStart(
  options: ClusterOptions,
  identityFolder: string | null = null,
): Promise<Start | null> {
  const saved = await savedJoinConfiguration(options.dataDirectory ?? identityFolder);
  // The members of the etcd can have changed since.
  return saved && startFromConfiguration(options, { ...saved, etcd: options.etcd ?? saved.etcd }, identityFolder);
}

function startFromConfiguration(
  options: ClusterOptions,
  joinConfiguration: AcceptedJoinConfiguration,
  identityFolder: string | null,
): Start {
  const { name, profile, etcd, ownAddress } = joinConfiguration;
  const own = Object.entries(options).filter(([option]) => !clusterWideOptions.some((common) => common === option));
  const bind = options.bind ?? ownAddress;
  const runtime = options.runtime ?? joinConfiguration.runtime;
  return {
    options: { ...Object.fromEntries(own), name, profile, etcd, bind, ...(runtime && { runtime }) },
    variant: { openThreadBackend: (checked) => openThreadBackend(checked, { joinConfiguration, identityFolder }) },
  };
}

/** Makes a token with which other machines can join for a day. */
export async function makeToken({ parts, api }: RunningCluster): Promise<string> {
  const { options, identity } = parts;
  const { bind, etcd } = options;
  if (bind === null || etcd === null || identity === null) {
    throw new ClusterOptionsError(
      'other machines can only join a cluster that uses an external etcd and listens on a reachable address: start it with --etcd-servers and --bind, or with the options `etcd` and `bind`',
    );
  }
  const { authority, authorityKey } = identity.certificates;
  const token = makeJoinToken(authority, certificateKeyOf(identity));
  // A joined machine may have overridden the container runtime. New machines get the cluster's default instead.
  const runtime = identity.joined?.runtime ?? options.runtime;
  const joinConfiguration = { ...commonOptions(options), runtime, identity: sharedOf(identity) };
  const url = `https://${bind}:${identity.ports[balancerPath]}`;
  for (const object of objectsForJoining(joinConfiguration, token, authorityKey, wallClockMs() + tokenMs, url)) {
    await api.apply(JSON.stringify(object));
  }
  return formatJoinToken(token);
}
