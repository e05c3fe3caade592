/**
 * The key prefixes under which resources are stored, such as `/registry/pods/` or `/registry/apps/deployments/`.
 * `storagePrefix` is Threemaster's layout, and `kubernetesPrefix` is kube-apiserver's, for clusters on a real etcd.
 */
import type { GroupResource } from '../../../../kubernetes/api/group-version.ts';

export type StoragePrefix = (info: GroupResource) => string;

export const registryPrefix = '/registry/';

/** Returns the prefix of all keys of a resource. */
export function storagePrefix(info: GroupResource): string {
  return info.group === '' ? `${registryPrefix}${info.resource}/` : `${registryPrefix}${info.group}/${info.resource}/`;
}

/** Resources whose keys have another name in Kubernetes. */
const otherNames: ReadonlyMap<string, string> = new Map([
  ['/replicationcontrollers', 'controllers'],
  ['/endpoints', 'services/endpoints'],
  ['/nodes', 'minions'],
  ['/services', 'services/specs'],
  ['networking.k8s.io/ingresses', 'ingress'],
]);
/**
 * The built-in groups whose keys contain the group. Those of custom resources do, too. Metrics are not stored, but
 * their prefix must differ from that of pods.
 */
const groupsInKeys: ReadonlySet<string> = new Set(['apiextensions.k8s.io', 'apiregistration.k8s.io', 'metrics.k8s.io']);

/**
 * Returns the prefix that kube-apiserver uses for a built-in resource. Models pkg/kubeapiserver
 * default_storage_factory_builder.go.
 */
export function kubernetesPrefix({ group, resource }: GroupResource): string {
  if (groupsInKeys.has(group)) return `${registryPrefix}${group}/${resource}/`;
  return `${registryPrefix}${otherNames.get(`${group}/${resource}`) ?? resource}/`;
}
