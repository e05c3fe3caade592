/** Objects with the types of @kubernetes/client-node can be written and read without changes. */
import assert from 'node:assert/strict';
import type { V1ConfigMap, V1Deployment, V1Pod } from '@kubernetes/client-node';
import { Cluster } from 'threemaster';

const cluster = await Cluster.start({ masters: 1, nodes: 1 });
try {
  const map: V1ConfigMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'one' }, data: { a: '1' } };
  const created: V1ConfigMap = await cluster.api.create(map);
  const updated: V1ConfigMap = await cluster.api.update({ ...created, data: { a: '2' } });
  assert.equal(updated.data?.['a'], '2');

  const labels = { app: 'web' };
  const containers = [{ name: 'web', image: 'web' }];
  const web: V1Deployment = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
  };
  await cluster.api.create(web);
  const ready = await cluster.waitFor<V1Deployment>('deployment/web', ({ status }) => status?.readyReplicas === 1);
  assert.equal(ready.spec?.replicas, 1);
  const [applied] = await cluster.apply([web, map]);
  assert.equal(applied?.object.metadata.name, 'web');
  const [pod] = await cluster.api.list<V1Pod>('pods');
  assert.equal(pod?.status?.phase, 'Running');
} finally {
  await cluster.stop();
}
