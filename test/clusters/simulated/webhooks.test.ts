/**
 * Goal: a simulated cluster calls webhooks like a real one, and a seed reproduces the run. Method: functions replace
 * the servers. One of them is behind a Service.
 */
import { afterEach, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

type Tree = ReturnType<typeof JSON.parse>;

let cluster: Cluster | undefined;

afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

const manifest = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: hook }
spec:
  selector: { matchLabels: { app: hook } }
  template:
    metadata: { labels: { app: hook } }
    spec: { containers: [{ name: main, image: hook }] }
---
apiVersion: v1
kind: Service
metadata: { name: hook }
spec: { selector: { app: hook }, ports: [{ port: 443, targetPort: 8443 }] }
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: { name: hook }
webhooks:
  - name: hook.example.com
    clientConfig: { service: { name: hook, namespace: default, path: /label } }
    rules: [{ operations: [CREATE], apiGroups: [''], apiVersions: [v1], resources: [configmaps] }]
    sideEffects: None
    admissionReviewVersions: [v1]
`;

async function run(seed: number): Promise<string | null> {
  cluster = await Cluster.start({ simulated: { seed }, masters: 3, nodes: 2 });
  const { api } = cluster;
  cluster.webhooks.handle('https://hook.default.svc:443/label', ({ apiVersion, kind, request }: Tree) => {
    const patch = btoa(JSON.stringify([{ op: 'add', path: '/metadata/labels', value: { seen: 'yes' } }]));
    return { apiVersion, kind, response: { uid: request.uid, allowed: true, patchType: 'JSONPatch', patch } };
  });
  await cluster.apply(manifest);
  const create = (name: string) => api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
  await cluster.waitFor('deployment/hook', 'Available');
  expect((await create('one')).metadata?.labels).toEqual({ seen: 'yes' });
  await api.scale('deployment/hook', 0);
  await cluster.settled();
  await expect(create('two')).rejects.toThrow(
    'Internal error occurred: failed calling webhook "hook.example.com": failed to call webhook: ' +
      'Post "https://hook.default.svc:443/label?timeout=10s": no endpoints available for service "hook"',
  );
  const hash = cluster.traceHash();
  await cluster.stop();
  return hash;
}

test('a webhook behind a Service is called while one of its pods is ready', async () => {
  expect(await run(3)).toBe(await run(3));
});

test('a server cannot be installed for a simulated cluster', async () => {
  cluster = await Cluster.start({ simulated: { seed: 1 }, masters: 1, nodes: 0 });
  await expect(cluster.webhooks.install([])).rejects.toThrow(
    'use webhooks.handle to replace the server with a function',
  );
});
