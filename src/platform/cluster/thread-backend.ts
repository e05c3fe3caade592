/**
 * The backend for clusters on real worker threads, as opposed to simulated ones. It prepares what a start needs from
 * the machine: the data folder, the identity (certificates, tokens and ports), the threads and the listening ports.
 * With an external etcd, it also records there which cluster owns the data (`EtcdClaim`), and locks out other processes
 * that would run the same masters (`EtcdLock`).
 */

import { randomInt } from 'node:crypto';
import { must } from '../../base/assert.ts';
import { Random } from '../../base/random.ts';
import type { Backend, MachineParts } from '../../cluster/lifecycle/backend.ts';
import type { RunningCluster } from '../../cluster/lifecycle/running-cluster.ts';
import type { CheckedOptions } from '../../cluster/options/options.ts';
import { ClusterOptionsError } from '../../cluster/options/options-error.ts';
import type { DataFolder } from '../../cluster/topology/data-folder.ts';
import { etcdUrls } from '../../cluster/topology/etcd-api.ts';
import { etcdOnlyAccess } from '../../cluster/topology/etcd-only-access.ts';
import type { ClusterIdentity } from '../../cluster/topology/identity.ts';
import { MemberList } from '../../cluster/topology/member-list.ts';
import { balancerPath, machineOf, ownThread, registryPath } from '../../cluster/topology/names.ts';
import type { StarvationClock } from '../../waiting/starvation-clock.ts';
import { persistentFolder, temporaryFolder } from '../data-directory/data-folder.ts';
import type { EtcdClaim } from '../data-directory/etcd-claim.ts';
import { openEtcdAccess } from '../data-directory/etcd-files.ts';
import type { EtcdLock } from '../data-directory/etcd-lock.ts';
import { explainFullDisk } from '../data-directory/full-disk.ts';
import { certificateKeyOf, readIdentityIn, saveIdentity } from '../data-directory/identity.ts';
import { checkLogs } from '../data-directory/log-checks.ts';
import { replicaFilesIn } from '../data-directory/replica-files.ts';
import { fullMessage, isNoSpace } from '../io/disk/no-space.ts';
import { machineResolver } from '../io/names/machine-resolver.ts';
import { writeCodeCaches } from '../threads/code-cache.ts';
import { authorityHashOf, checkFirst, checkJoined } from './machines/common-trust.ts';
import type { AcceptedJoinConfiguration } from './machines/read-join-configuration.ts';
import { openAccess } from './open-access.ts';
import { openIdentity } from './open-identity.ts';
import { WorkerFabric } from './worker-fabric.ts';

const seedsMax = 2 ** 47;

export interface MachineOptions {
  /** What this machine has read from the cluster that it joins. Absent on the machine that starts the cluster. */
  readonly joinConfiguration?: AcceptedJoinConfiguration;
  /**
   * Where to save the identity if there is no data directory. It is only used if other machines can join, which needs
   * the options `bind` and `etcd`.
   */
  readonly identityFolder?: string | null;
}

/**
 * Opens the data folder of a cluster, or of this machine's part of the cluster that it joins, and returns the backend.
 */
export async function openThreadBackend(options: CheckedOptions, given: MachineOptions = {}): Promise<Backend> {
  const { joinConfiguration, identityFolder = null } = given;
  const savedInFolder =
    options.dataDirectory ?? (options.bind === null || options.etcd === null ? null : identityFolder);
  const etcdClaim = await connectToEtcd(options);
  let etcdLock: EtcdLock | null = null;
  const opened = await openDataFolder(options, etcdClaim);
  const cleanUp = async (): Promise<void> => {
    await etcdLock?.release();
    await opened.cleanUp();
  };
  const folder = { ...opened, cleanUp };
  const machine = await machineNumber(options, folder, etcdClaim, joinConfiguration).catch(async (error: unknown) => {
    etcdClaim?.close();
    await cleanUp();
    throw error;
  });
  const seed = seedOf(options, folder);
  const listens = options.kubernetes || options.serveEtcd;
  let fabric: WorkerFabric | undefined;
  return {
    folder,
    seed,
    machine,
    isJoining: joinConfiguration !== undefined,
    async openFabric(bridge, events) {
      fabric = new WorkerFabric({
        clusterSeed: seed,
        bugs: options.bugs,
        ownThread,
        ownRoles: [bridge.role()],
        ...events,
      });
      return fabric;
    },
    async claim(roster) {
      if (!listens)
        return {
          identity: null,
          saveIdentity: async () => {},
          replicaFiles: replicaFilesIn(folder.path),
          blueprint: {},
        };
      etcdLock = await acquireEtcdLock(options, roster);
      const owner = etcdClaim?.owner ?? null;
      if (joinConfiguration === undefined && etcdLock !== null) {
        const savedIdentity = savedInFolder === null ? null : await readIdentityIn(savedInFolder);
        checkFirst(options, savedIdentity, owner, await etcdLock.others());
      }
      const hasOthers = (owner?.machines ?? 1) > 1;
      const identity = await openIdentity(options, folder, { savedInFolder, joinConfiguration, machine, hasOthers });
      await etcdClaim?.take({ ...folder, authority: authorityHashOf(identity), machine, address: options.bind });
      etcdClaim?.close();
      return machineParts(options, folder, identity, savedInFolder);
    },
    ...(listens && {
      serve: (cluster: RunningCluster, clock: StarvationClock) => serve(cluster, folder, clock),
    }),
    onReady() {
      writeCodeCaches();
      fabric?.watchForForgottenStop();
    },
    onFailure(error) {
      etcdClaim?.close();
      return isNoSpace(error) ? new ClusterOptionsError(fullMessage(folder.path)) : error;
    },
  };
}

/** Returns the number of this machine. Throws ClusterOptionsError if it cannot rejoin its cluster. */
async function machineNumber(
  { bind }: CheckedOptions,
  { roster }: DataFolder,
  etcdClaim: EtcdClaim | null,
  joinConfiguration: AcceptedJoinConfiguration | undefined,
): Promise<number> {
  if (etcdClaim === null || joinConfiguration === undefined) return 0;
  checkJoined(joinConfiguration.identity, etcdClaim.owner);
  return joinConfiguration.machine ?? (roster === null ? etcdClaim.machineAt(bind ?? '') : machineOf(roster));
}

async function machineParts(
  { bind, serveEtcd }: CheckedOptions,
  folder: DataFolder,
  identity: ClusterIdentity,
  savedInFolder: string | null,
): Promise<MachineParts> {
  const certificates = serveEtcd ? await import('../data-directory/certificates.ts') : undefined;
  const etcd = certificates && { etcdCertificates: await certificates.makeEtcdCertificates(identity.certificates) };
  const secret = bind === null ? {} : { machineSecret: certificateKeyOf(identity).toString('base64') };
  return {
    identity,
    async saveIdentity() {
      if (savedInFolder !== null) await saveIdentity(savedInFolder, identity).catch(explainFullDisk(savedInFolder));
    },
    replicaFiles: replicaFilesIn(folder.path),
    blueprint: { machineResolver: machineResolver(), ...secret, ...etcd },
  };
}

async function serve(cluster: RunningCluster, folder: DataFolder, clock: StarvationClock): Promise<void> {
  const { options, roster, listeners, launcher } = cluster.parts;
  const identity = must(cluster.parts.identity, 'a cluster on threads has an identity');
  const status = cluster.status.forStart(clock);
  await status.untilLeader();
  const others = [...(options.registry === null ? [] : [registryPath]), ...(options.kubernetes ? [balancerPath] : [])];
  await listeners.openAll(roster.members(), others, await status.maxWaitMs(), clock);
  const endpoints = (): readonly string[] => etcdUrls(cluster.parts);
  // The proxies that route to etcd's API need the listening ports, which are only known now.
  if (options.serveEtcd) await launcher.reconfigure('masters');
  const etcd = options.serveEtcd ? await openEtcdAccess(folder.path, identity, endpoints) : null;
  cluster.access = options.kubernetes
    ? { ...(await openAccess(options, folder.path, identity, cluster.api)), etcd }
    : etcdOnlyAccess(identity, etcd);
}

/**
 * Returns the seed for random names and uids. It differs for each start of the same cluster, so that no name or uid is
 * used twice.
 */
export function seedOf({ seed }: CheckedOptions, { starts }: DataFolder): number {
  if (seed === null) return randomInt(seedsMax);
  return starts === 1 ? seed : new Random(seed, 'start', starts).integer(0, seedsMax - 1);
}

/**
 * Connects to the external etcd, if the cluster has one. The module is imported late, because the gRPC library is
 * large.
 */
async function connectToEtcd({ etcd }: CheckedOptions): Promise<EtcdClaim | null> {
  if (etcd === null) return null;
  const { EtcdClaim: Claim } = await import('../data-directory/etcd-claim.ts');
  return new Claim(etcd);
}

/** Makes sure that no other process runs these masters on the same etcd. */
async function acquireEtcdLock({ etcd, progress }: CheckedOptions, roster: MemberList): Promise<EtcdLock | null> {
  if (etcd === null) return null;
  const { EtcdLock: Lock } = await import('../data-directory/etcd-lock.ts');
  const etcdLock = new Lock(etcd, must(roster.replicas()[0], 'a cluster has a master'));
  try {
    await etcdLock.take(progress);
  } catch (error) {
    await etcdLock.release();
    throw error;
  }
  return etcdLock;
}

/** Opens the data directory or a temporary folder. */
async function openDataFolder(options: CheckedOptions, etcdClaim: EtcdClaim | null): Promise<DataFolder> {
  const { dataDirectory, name, etcd } = options;
  try {
    const place = `the prefix ${etcd?.prefix} of the etcd at ${etcd?.endpoints.join(', ')}`;
    const elsewhere = etcdClaim === null ? null : { place, owner: await etcdClaim.examine() };
    return await (dataDirectory === null
      ? temporaryFolder(name, elsewhere)
      : persistentFolder(dataDirectory, {
          etcd: elsewhere,
          segmentBytesMax: options.store.segmentBytesMax,
          checkLogs: (stored) => checkLogs(dataDirectory, stored, options),
        }));
  } catch (error) {
    etcdClaim?.close();
    throw error;
  }
}
