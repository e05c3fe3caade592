/**
 * Builds `cluster.access` for a cluster that serves etcd's API but not that of Kubernetes over the network. The
 * properties that belong to the Kubernetes API throw ClusterOptionsError.
 */
import type { Access } from '../access.ts';
import { ClusterOptionsError } from '../options/options-error.ts';
import { assertKubernetes, needsKubernetes } from '../options/without-kubernetes.ts';
import type { BlueprintOptions } from './blueprint.ts';
import { etcdUrls } from './etcd-api.ts';
import type { ClusterIdentity } from './identity.ts';

const noAddress =
  'a simulated cluster has no address or kubeconfig: use cluster.api, or start it without the option simulated';

/** Returns the access to a cluster without Kubernetes. */
export function etcdOnlyAccess({ certificates, ports }: ClusterIdentity, etcd: Access['etcd']): Access {
  return refusingOthers({ etcd, ports, authority: certificates.authority }, needsKubernetes);
}

/** Returns the access to a cluster without sockets of the machine. Throws unless it simulates etcd's API. */
export function simulatedAccess(cluster: Pick<BlueprintOptions, 'options' | 'roster' | 'identity'>): Access {
  if (!cluster.options.serveEtcd) {
    assertKubernetes(cluster.options, 'an address or a kubeconfig');
    throw new ClusterOptionsError(noAddress);
  }
  const etcd = {
    get endpoints() {
      return etcdUrls(cluster);
    },
    caFile: '',
    certFile: '',
    keyFile: '',
  };
  return refusingOthers({ etcd, ports: {}, authority: '' }, () => noAddress);
}

function refusingOthers(known: Pick<Access, 'etcd' | 'ports' | 'authority'>, reason: (name: string) => string): Access {
  const refuse = (name: string): never => {
    throw new ClusterOptionsError(reason(name));
  };
  const kubeconfigFor = async (): Promise<string> => refuse('kubeconfigFor');
  const access: Partial<Access> = { ...known, machineUrl: null, registry: null, kubeconfigFor };
  // They are not enumerable, so that the rest can be copied and printed.
  for (const name of ['url', 'token', 'kubeconfigPath', 'config'] satisfies (keyof Access)[])
    Object.defineProperty(access, name, { get: () => refuse(`access.${name}`) });
  return access as Access;
}
