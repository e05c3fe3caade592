/**
 * Registers a cluster of this process under its name, so that `threemaster list`, `status` and the other commands find
 * it.
 */
import { copyFile, rm } from 'node:fs/promises';
import { filter } from 'rxjs';
import type { Cluster } from '../cluster/cluster.ts';
import { addToFile } from '../platform/data-directory/kubeconfig-file.ts';
import { ownProcess } from '../platform/data-directory/process-identity.ts';
import { serveControl } from './control-server.ts';
import type { Home, Running } from './home.ts';
import type { SavedOptions } from './saved-options.ts';

export interface Registration {
  readonly pid: number;
  /** Resolves when `threemaster stop` is called. */
  readonly askedToStop: Promise<void>;
  /** Closes the control address and waits for the last write of the record. The cluster must have ended. */
  close(): Promise<void>;
}

/** Registers a running cluster. The folder for its name must exist and be locked. */
export async function register(
  home: Home,
  name: string,
  options: SavedOptions,
  cluster: Cluster,
): Promise<Registration> {
  let askForEnd = (): void => {};
  const askedToStop = new Promise<void>((done) => {
    askForEnd = done;
  });
  let update = async (): Promise<void> => {};
  const control = await serveControl(cluster, { onStop: askForEnd, onNodesChanged: () => update() });
  try {
    if (options.kubernetes === false) await rm(home.kubeconfigPath(name), { force: true });
    else await copyFile(cluster.kubeconfigPath, home.kubeconfigPath(name));
    if (options.kubeconfigFile !== null) await addToFile(options.kubeconfigFile, cluster.access.config);
    const running = {
      process: ownProcess(),
      controlUrl: control.url,
      controlToken: control.token,
      ...addressesOf(cluster),
      ...(options.kubernetes !== false && { token: cluster.access.token }),
      temporaryFolder: options.dataDirectory === null ? cluster.inspection.folder : null,
    };
    await home.write(name, { options: withCurrentMembers(options, cluster), running });
    let written = Promise.resolve();
    const changed = cluster.events$.pipe(filter(({ type }) => type === 'masterAdded' || type === 'masterRemoved'));
    update = () => {
      const record = { options: withCurrentMembers(options, cluster), running };
      written = written.then(() => home.write(name, record)).catch(() => {});
      return written;
    };
    changed.subscribe(() => void update());
    const close = async (): Promise<void> => {
      control.close();
      await written;
    };
    return { pid: running.process.pid, askedToStop, close };
  } catch (error) {
    control.close();
    throw error;
  }
}

/** Returns the addresses of what the cluster serves. */
export function addressesOf(cluster: Cluster): Required<Pick<Running, 'url' | 'registry' | 'etcd'>> {
  const { kubernetes, serveEtcd } = cluster.inspection.options;
  const { url = null, registry = null } = kubernetes ? cluster.access : {};
  return { url, registry, etcd: serveEtcd ? cluster.access.etcd : null };
}

/** Updates the masters and the number of nodes, which can have changed since the start. */
export function withCurrentMembers(options: SavedOptions, cluster: Cluster): SavedOptions {
  const { inspection } = cluster;
  const masters = cluster.masters().map((name) => inspection.roster.optionsOf(name));
  const counted = { ...options, masters: masters.length, nodes: inspection.ungroupedNodes() };
  return options.controlPlane === undefined ? counted : { ...counted, controlPlane: masters };
}
