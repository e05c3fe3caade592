/**
 * Up to version 0.8.0, a `hostPath` was a path of the machine. The first start of such a data directory records the
 * paths that its objects name, and these stay shared with the nodes, so that pods still find their files.
 */
import { isJsonObject } from '../../kubernetes/api/json/json.ts';
import type { DataFolder } from '../topology/data-folder.ts';
import type { RunningCluster } from './running-cluster.ts';

const resourcesWithVolumes = [
  'persistentvolumes',
  'pods',
  'replicationcontrollers',
  'replicasets',
  'deployments',
  'statefulsets',
  'daemonsets',
  'jobs',
  'cronjobs',
];

/** Must be called before a node is designed. */
export async function keepFormerHostPaths(
  cluster: RunningCluster,
  { formerHostPaths }: DataFolder,
  untilServing: () => Promise<unknown>,
): Promise<void> {
  if (formerHostPaths === undefined) return;
  if (formerHostPaths.existing() === null) {
    await untilServing();
    await formerHostPaths.save(await namedHostPaths(cluster));
  }
  for (const path of formerHostPaths.existing() ?? [])
    cluster.parts.options.progress(
      `hostPath ${path} stays a path of this machine, as in the version that first used it`,
    );
}

async function namedHostPaths({ api }: RunningCluster): Promise<readonly string[]> {
  const paths = new Set<string>();
  for (const resource of resourcesWithVolumes)
    for (const object of await api.list(resource, { namespace: '' }))
      for (const path of hostPathsIn(object)) paths.add(path);
  return [...paths];
}

/** A local volume counts too, unless the cluster has provisioned it, in which case its path is only a name. */
function hostPathsIn({ spec, metadata }: { readonly spec?: unknown; readonly metadata: object }): readonly string[] {
  const isProvisioned = 'pv.kubernetes.io/provisioned-by' in Object(Reflect.get(metadata, 'annotations'));
  const below = (value: unknown): readonly string[] => {
    if (Array.isArray(value)) return value.flatMap(below);
    if (!isJsonObject(value)) return [];
    const source = value['hostPath'] ?? (isProvisioned ? undefined : value['local']);
    return isJsonObject(source) && typeof source['path'] === 'string'
      ? [source['path']]
      : Object.values(value).flatMap(below);
  };
  return below(spec);
}
