/** The name by which fault rules know an etcd that has the data of the cluster. */
export const etcdMember = 'etcd';
