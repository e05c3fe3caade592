// The test of all features of service.mjs: two replicas, and a database with a claim.
import assert from 'node:assert/strict';
import { resolve } from 'node:path';

const envOf = (values) => Object.entries(values).map(([name, value]) => ({ name, value: String(value) }));

async function deploy(cluster, name, port, { service, replicas = 1, volumeClaimTemplates, ...container }) {
  const metadata = { name };
  const labels = { app: name };
  const readinessProbe = { tcpSocket: { port }, periodSeconds: 1 };
  const pod = { tolerations: [{ operator: 'Exists' }], containers: [{ name, readinessProbe, ...container }] };
  const template = { metadata: { labels }, spec: pod };
  const spec = { replicas, serviceName: name, podManagementPolicy: 'Parallel', template, volumeClaimTemplates };
  await cluster.apply([
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port }], ...service } },
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec: { selector: { matchLabels: labels }, ...spec } },
  ]);
  await cluster.waitFor(`statefulset/${name}`, ({ status }) => status.readyReplicas === replicas);
}

export function serviceTest(feature, hasBug) {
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
    images: { app: import.meta.resolve('./service.mjs') },
    async setup(cluster) {
      const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
      await deploy(cluster, 'db', 5432, {
        image: 'postgres',
        env: envOf({ POSTGRES_HOST_AUTH_METHOD: 'trust' }),
        readinessProbe: { exec: { command: ['pg_isready', '-U', 'postgres'] }, periodSeconds: 1 },
        volumeMounts: [{ name: 'data', mountPath: '/var/lib/postgresql/data' }],
        volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
      });
      await deploy(cluster, 'app', 80, {
        image: 'app',
        replicas: 2,
        env: envOf({ FEATURE: feature, BUG: hasBug, PUBLISHED: resolve(process.env.PUBLISHED) }),
        service: { clusterIP: 'None', publishNotReadyAddresses: true },
      });
    },
    workloads: [{ run: post, rate: 5 }],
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
