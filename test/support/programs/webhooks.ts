/** A webhook of an operator in simulation, as in the pages about webhooks. */
import assert from 'node:assert/strict';
import { Cluster, ClusterOptionsError, type WebhookInstallOptions } from 'threemaster';

await using cluster = await Cluster.start({ simulated: { seed: 1 }, nodes: 0 });
const url = 'https://127.0.0.1:9443/validate';
const withdraw = cluster.webhooks.handle(url, ({ apiVersion, kind, request }) => ({
  apiVersion,
  kind,
  response: { uid: request.uid, allowed: request.object.metadata.labels?.team !== undefined },
}));
await cluster.apply(`
  apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  metadata: { name: teams }
  webhooks:
    - name: teams.example.com
      clientConfig: { url: '${url}' }
      rules: [{ operations: [CREATE], apiGroups: [''], apiVersions: [v1], resources: [configmaps] }]
      sideEffects: None
      admissionReviewVersions: [v1]
`);
const create = (name: string, labels: Record<string, string>) =>
  cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels } });
await cluster.sleep(100);
await create('one', { team: 'web' });
await assert.rejects(create('two', {}), /admission webhook "teams.example.com" denied the request/);
withdraw();
await assert.rejects(create('three', { team: 'web' }), /connection refused/);

const options: WebhookInstallOptions = { host: '127.0.0.1', port: 9443 };
await assert.rejects(cluster.webhooks.install([], options), ClusterOptionsError);
