/** The host name, port and identities with which pods reach the cluster's store when the cluster serves etcd's API. */

/** The name is in the cluster's domain, but not below `svc`, so that no Service can have it. */
export const etcdHostname = 'etcd.cluster.local';
export const etcdPort = 2_379;

/** The subject of the client certificate that pods get. No role of the Kubernetes API is bound to it. */
export const etcdPodUser = { name: 'etcd-pod', group: 'threemaster:etcd-pods' } as const;
/**
 * A client whose certificate names this group can access the whole store. All others get the restricted view of a pod.
 */
export const adminGroup = 'system:masters';
/** The common name of the client certificate in `cluster.access.etcd`. */
export const etcdAdminName = 'etcd-client';
