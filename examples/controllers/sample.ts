/** Does what the sample-controller of Kubernetes does: keeps a Deployment for each Foo, and reports its replicas. */
import { type Deployment, defineController, type KubernetesObject } from 'threemaster';

export interface Foo extends KubernetesObject {
  spec: { deploymentName: string; replicas: number };
  status?: { availableReplicas: number };
}

function deploymentFor({ metadata, spec }: Foo) {
  const labels = { app: 'nginx', controller: metadata.name };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: spec.deploymentName },
    spec: {
      replicas: spec.replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: 'nginx', image: 'nginx' }] } },
    },
  };
}

export default defineController<{ foos: Foo; deployments: Deployment }>(import.meta.url, {
  name: 'sample-controller',
  kind: 'foos',
  owns: ['deployments'],
  async reconcile(foo, { api, cache }) {
    const { deploymentName, replicas } = foo.spec;
    let deployment = cache.get('deployments', deploymentName);
    deployment ??= await api.create<Deployment>(deploymentFor(foo));
    if (!deployment.metadata.ownerReferences?.some(({ uid }) => uid === foo.metadata.uid))
      throw new Error(`the Deployment ${deploymentName} exists, but does not belong to this Foo`);

    if (deployment.spec.replicas !== replicas)
      deployment = await api.update({ ...deployment, spec: { ...deployment.spec, replicas } });
    await api.updateStatus(foo, { availableReplicas: deployment.status?.availableReplicas ?? 0 });
    api.recordEvent('Normal', 'Synced', 'the Deployment is up to date');
  },
});
