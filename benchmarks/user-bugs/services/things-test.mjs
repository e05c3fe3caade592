// What the tests of the services with a database have in common. A service stores things, and says which are wrong.
import assert from 'node:assert/strict';
import { resolve } from 'node:path';

export const envOf = (values) => Object.entries(values).map(([name, value]) => ({ name, value: String(value) }));

const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
export const volumeAt = (mountPath) => ({
  volumeMounts: [{ name: 'data', mountPath }],
  volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
});

export async function deploy(cluster, name, port, options) {
  const { service, replicas = 1, volumeClaimTemplates, initContainers, ...container } = options;
  const metadata = { name };
  const labels = { app: name };
  const readinessProbe = { tcpSocket: { port }, periodSeconds: 1 };
  const containers = [{ name, readinessProbe, ...container }];
  const pod = { tolerations: [{ operator: 'Exists' }], initContainers, containers };
  const template = { metadata: { labels }, spec: pod };
  const spec = { replicas, serviceName: name, podManagementPolicy: 'Parallel', template, volumeClaimTemplates };
  await cluster.apply([
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port }], ...service } },
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec: { selector: { matchLabels: labels }, ...spec } },
  ]);
  await cluster.waitFor(`statefulset/${name}`, ({ status }) => status.readyReplicas === replicas);
}

/** The service is the image `app`, with two replicas. */
export function thingsTest(feature, hasBug, { images, deployDatabase, ...workload }) {
  const acknowledged = [];
  let count = 0;
  const call = (replica, method, ids) =>
    fetch(`http://app-${replica}.app/things/${ids}`, { method, signal: AbortSignal.timeout(2000) });
  async function post() {
    const id = `id-${++count}`;
    const response = await call(count % 2, 'POST', id);
    await response.text();
    if (response.ok) acknowledged.push(id);
  }
  return {
    masters: 1,
    nodes: 3,
    runtime: 'worker',
    images,
    async setup(cluster) {
      await deployDatabase(cluster);
      await deploy(cluster, 'app', 80, {
        image: 'app',
        replicas: 2,
        env: envOf({ FEATURE: feature, BUG: hasBug, PUBLISHED: resolve(process.env.PUBLISHED) }),
        service: { clusterIP: 'None', publishNotReadyAddresses: true },
      });
    },
    workloads: [{ run: post, rate: 5, ...workload }],
    seconds: 8,
    settleMs: 20_000,
    async check() {
      for (const replica of [0, 1]) {
        const wrong = await (await call(replica, 'GET', acknowledged.join())).text();
        assert(wrong === '[]', wrong.replace(/[^\w-]+/g, ' ').trim());
      }
    },
  };
}
