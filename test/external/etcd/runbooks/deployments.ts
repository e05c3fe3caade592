/** Three members of a real etcd, and three masters, with the few actions for which `etcdctl` has no command. */
import { join } from 'node:path';
import { must } from '../../../../src/base/assert.ts';
import { Cluster } from '../../../../src/index.ts';
import { restoreSnapshot } from '../../../../src/platform/recovery/restore-snapshot.ts';
import { EtcdServers } from '../etcd-servers.ts';

/** Members have numbers, in the order in which they were added. */
export interface Deployment {
  /** `etcdctl` and `curl` have the same flags for TLS. */
  tlsFlags(): readonly string[];
  endpoint(member: number): string;
  kill(member: number): Promise<unknown>;
  restart(member: number): Promise<unknown>;
  /** Stops all members, and starts these again from their data. */
  restartAll(members: readonly number[]): Promise<void>;
  /** Starts the member that `member add` has announced. Absent if the member starts by itself. */
  join?(peerUrl: string, announcement: string): Promise<void>;
  stop(): Promise<void>;
}

interface Setup {
  /** An empty folder. */
  readonly folder: string;
  readonly snapshot?: string;
}

export type Deploy = (setup: Setup) => Promise<Deployment>;

const quotaBytes = 4_000_000;

export const deployEtcd: Deploy = async ({ folder, ...data }) => {
  const servers = await EtcdServers.start(3, {
    parent: folder,
    flags: [`--quota-backend-bytes=${quotaBytes}`],
    ...data,
  });
  return {
    tlsFlags: () => [],
    endpoint: (member) => must(servers.endpoints[member], `member ${member}`),
    kill: (member) => servers.kill(member),
    restart: async (member) => servers.run(member),
    async restartAll(members) {
      for (const member of members) await servers.kill(member);
      for (const member of members) servers.run(member);
    },
    join: (peerUrl, announcement) =>
      servers.join(peerUrl, must(/ETCD_INITIAL_CLUSTER="(.*)"/.exec(announcement)?.[1], announcement)),
    stop: () => servers[Symbol.asyncDispose](),
  };
};

export const deployMasters: Deploy = async ({ folder, snapshot }) => {
  const dataDirectory = join(folder, 'data');
  if (snapshot !== undefined) await restoreSnapshot(snapshot, { dataDirectory, masters: 3 });
  // The times are the defaults of etcd.
  const timing = { heartbeatMs: 100, electionTimeoutMs: 1_000 };
  const start = (masters: number): Promise<Cluster> =>
    Cluster.start({
      dataDirectory,
      masters,
      timing,
      nodes: 0,
      controllers: [],
      serveEtcd: true,
      store: { quotaBytes },
    });
  let cluster = await start(3);
  const access = () => must(cluster.access.etcd, "the cluster serves etcd's API");
  return {
    tlsFlags: () => ['--cacert', access().caFile, '--cert', access().certFile, '--key', access().keyFile],
    endpoint: (member) => must(access().endpoints[cluster.masters().indexOf(`master-${member}`)], `member ${member}`),
    kill: (member) => cluster.kill(`master-${member}`),
    restart: (member) => cluster.restart(`master-${member}`),
    async restartAll(members) {
      await cluster.stop();
      cluster = await start(members.length);
    },
    stop: () => cluster.stop(),
  };
};
