/** Measures the Kubernetes API over HTTPS: requests a second, and the delay of watches. `npm run bench -- api`. */
import { Cluster } from '../actors/cluster/index.ts';
import { EtcdServers, hasEtcd } from '../test/threads/etcd-servers.ts';
import { type ApiAddress, generateLoad, hasLoadGenerator, type LoadResult } from './api-load.ts';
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
  if (!hasLoadGenerator()) return [];
  return (await generateLoad(address, ['api', 'watch'], seconds)).flatMap((line) => figuresOf(line, masters));
}

function figuresOf(line: LoadResult, masters: number): Figure[] {
  const { op, conc = 0, rps, p50_ms: p50 = 0, p99_ms: p99 = 0, errors = 0 } = line;
  if (op === undefined) return [];
  const size = `${masters} master${masters > 1 ? 's' : ''}`;
  const failures = errors > 0 ? `, ${errors} errors` : '';
  if (op.startsWith('watch')) {
    const note = `${size}, median; p99 ${p99} ms${failures}`;
    return [{ name: `${op}, ${line.watchers ?? 1} watchers, create to event`, value: p50, unit: 'ms', note }];
  }
  return [
    {
      name: `${op}, ${conc} connections`,
      value: rps ?? 0,
      unit: '/s',
      note: `${size}, p50 ${p50} p99 ${p99} ms${failures}`,
    },
  ];
}
