/** Scales a Foo, and deletes its Deployment. Run it with `threemaster lab fuzz`, or pass it to `exploreCrashes`. */
import assert from 'node:assert/strict';
import type { LabTest } from 'threemaster/lab';
import { crdOf } from './crds.ts';
import controller from './sample.ts';

export default {
  cluster: { nodes: 1 },
  controller,
  setup: (cluster) => cluster.apply(crdOf('Foo')),
  async scenario(cluster) {
    const spec = { deploymentName: 'web', replicas: 1 };
    await cluster.apply({ apiVersion: 'example.com/v1', kind: 'Foo', metadata: { name: 'example' }, spec });
    await cluster.waitFor('deployment/web', 'Available');
    await cluster.api.delete('deployment/web');
    await cluster.sleep(1_500);
    await cluster.api.patch('foo/example', { spec: { replicas: 2 } });
  },
  async check({ api }) {
    assert.equal((await api.get('deployment/web')).spec.replicas, 2, 'the Deployment was not scaled');
    assert.equal((await api.get('foo/example')).status?.availableReplicas, 2, 'the status is out of date');
  },
} satisfies LabTest;
