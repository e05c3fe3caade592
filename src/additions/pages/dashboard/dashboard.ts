/**
 * Opens the dashboard of a real-time cluster: a web page that shows the running cluster and can inject faults. The
 * server is loaded only when a dashboard is first opened.
 */
import { X509Certificate } from 'node:crypto';
import type { Dashboard, DashboardOptions } from '../../../cluster/api/dashboard.ts';
import type { RunningCluster } from '../../../cluster/lifecycle/running-cluster.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { listenHost } from '../../../cluster/topology/names.ts';

const open = new WeakMap<RunningCluster, Promise<Dashboard>>();

/**
 * Resolves with the dashboard of the cluster. There is only one until it is closed. Rejects with ClusterOptionsError.
 */
export async function openDashboard(cluster: RunningCluster, { port = 0 }: DashboardOptions): Promise<Dashboard> {
  const there = open.get(cluster);
  if (there !== undefined) {
    const dashboard = await there;
    if (port === 0 || port === dashboard.port) return dashboard;
    throw new ClusterOptionsError(`the dashboard is already running on port ${dashboard.port}`);
  }
  const opening = start(cluster, port);
  open.set(cluster, opening);
  opening.catch(() => open.delete(cluster));
  return opening;
}

async function start(cluster: RunningCluster, askedPort: number): Promise<Dashboard> {
  const { identity } = cluster.parts;
  if (identity === null)
    throw new ClusterOptionsError(
      'a simulated cluster has no dashboard: its virtual clock only advances while your code awaits it; record a Timeline instead',
    );
  const { serveDashboard } = await import('./server.ts');
  const { port, token, close } = await serveDashboard(cluster, identity.certificates, askedPort);
  const end = async (): Promise<void> => {
    if (isOver.closed) return;
    isOver.unsubscribe();
    open.delete(cluster);
    close();
  };
  const isOver = cluster.reports.events$.subscribe({ complete: () => void end() });
  return {
    url: `https://${listenHost}:${port}/?token=${token}`,
    port,
    fingerprint: new X509Certificate(identity.certificates.server).fingerprint256,
    close: end,
    [Symbol.asyncDispose]: end,
  };
}
