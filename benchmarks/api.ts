/** Measures the Kubernetes API over HTTPS: requests a second, and the delay of watches. `npm run bench -- api`. */
import { Cluster } from '../src/index.ts';
import { EtcdServers, hasEtcd } from '../test/external/etcd/etcd-servers.ts';
import type { ApiAddress } from './api-client.ts';
import { measureRequests, measureWatches } from './api-load.ts';
import { startByCommand } from './command-cluster.ts';
import type { Figure } from './statistics.ts';

const seconds = 3;

/**
 * Runs the load generator against a new cluster. The requests go through its balancer, or directly to the API server of
 * one master.
 */
export async function benchApi(masters: number, through: 'balancer' | 'master-0/gateway'): Promise<Figure[]> {
  await using cluster = await Cluster.start({ masters, nodes: 0 });
  const { url, token, ports } = cluster.access;
  const server = new URL(url);
  server.port = String(ports[through]);
  return await measure({ url: server.href, token }, masters);
}

/** Does the same with three masters whose data are in an etcd of three members. */
export async function benchApiOnEtcd(): Promise<Figure[]> {
  if (!hasEtcd) throw new Error('etcd and etcdctl must be installed');
  await using etcd = await EtcdServers.start(3);
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, etcd: { endpoints: etcd.endpoints } });
  return await measure(cluster.access, 3);
}

/**
 * Does the same with a cluster that `threemaster start --detach` has started, because its process can have other
 * settings than this one.
 */
export async function benchApiOfCommand(masters: number): Promise<Figure[]> {
  await using cluster = await startByCommand(masters, 0);
  return await measure(cluster, masters);
}

async function measure(address: ApiAddress, masters: number): Promise<Figure[]> {
  const size = `${masters} master${masters > 1 ? 's' : ''}`;
  const figures: Figure[] = (await measureRequests(address, { seconds })).map((row) => ({
    name: `${row.operation}, ${row.connections} connections`,
    value: row.perSecond,
    unit: '/s',
    note: `${size}, p50 ${row.medianMs.toFixed(2)} p99 ${row.p99Ms.toFixed(2)} ms`,
  }));
  for (const watchers of [1, 20]) {
    const { medianMs, p99Ms } = await measureWatches(address, watchers);
    const note = `${size}, median; p99 ${p99Ms.toFixed(2)} ms`;
    figures.push({ name: `watch, ${watchers} watchers, create to event`, value: medianMs, unit: 'ms', note });
  }
  return figures;
}
