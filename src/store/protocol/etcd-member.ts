/** The name by which fault injection rules refer to an external etcd that stores the cluster's data. */
export const etcdMember = 'etcd';
