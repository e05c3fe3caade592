/**
 * With `TEST_ETCD=yes`, the tests of clusters on threads keep the data of each cluster in an etcd, under a prefix of its
 * own. With a URL, they use the etcd there. Tests about the store of the masters themselves then fail.
 */
import { randomUUID } from 'node:crypto';

const { TEST_ETCD: endpoint } = process.env;

if (endpoint !== undefined) {
  const { Cluster } = await import('../../../src/index.ts');
  const start = Cluster.start.bind(Cluster);
  Cluster.start = (options = {}) => {
    if (
      options.simulated !== undefined ||
      options.serveEtcd === true ||
      options.kubernetes === false ||
      options.etcd !== undefined
    )
      return start(options);
    // A cluster that starts again in its data directory finds its data again.
    const prefix = `/test/${options.dataDirectory ?? randomUUID()}`;
    return start({ ...options, etcd: { endpoints: [endpoint], prefix } });
  };
}
