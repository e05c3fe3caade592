// What the tests of the services on Express have in common.
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { envOf, volumeAt } from '../services/things-test.mjs';

const published = resolve(process.env.PUBLISHED);
// In a Deployment's template, this path would change the pod names, hence their order, and hence the runs of a search.
const packages = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'packages' },
  data: { PUBLISHED: published },
};

export async function call(method, url) {
  const response = await fetch(url, { method, headers: { connection: 'close' }, signal: AbortSignal.timeout(10_000) });
  return { ok: response.ok, text: await response.text() };
}

export async function rows(sql) {
  const { Client } = createRequire(`${published}/`)('pg');
  const timeouts = { connectionTimeoutMillis: 5000, query_timeout: 5000 };
  const db = new Client({ connectionString: 'postgres://postgres:sesame@db', ...timeouts });
  await db.on('error', () => {}).connect();
  return (await db.query(sql).finally(() => db.end())).rows;
}

/** `roles` has the `kind`, `replicas` and `hasPort` of each workload. With a `schema`, there is a database. */
export function serviceTest(service, hasBug, roles, schema) {
  return {
    nodes: 3,
    runtime: 'worker',
    accept: ['a newer PostgreSQL than 15'],
    images: { service: new URL(`${service}.mjs`, import.meta.url).href },
    async setup(cluster) {
      if (schema !== undefined) {
        await cluster.apply(databaseManifests(schema));
        await cluster.waitFor('pod/db-0', 'Ready');
      }
      const manifests = Object.entries(roles).flatMap(([name, role]) => roleManifests(name, role, hasBug));
      await cluster.apply([packages, ...manifests]);
      for (const [name, { kind }] of Object.entries(roles))
        await cluster.waitFor(
          `${kind.toLowerCase()}/${name}`,
          ({ spec, status }) => status?.readyReplicas === spec.replicas,
        );
      await cluster.sleep(1000); // until all nodes route to the new pods
    },
  };
}

function serviceOf(name, port, spec) {
  const selector = { app: name };
  return { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector, ports: [{ port }], ...spec } };
}

function workloadOf(kind, name, pod, spec) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: pod };
  const selector = { matchLabels: labels };
  return { apiVersion: 'apps/v1', kind, metadata: { name }, spec: { selector, template, ...spec } };
}

function roleManifests(name, { kind, replicas, hasPort = true }, hasBug) {
  const isStateful = kind === 'StatefulSet';
  const env = envOf({ ROLE: name, BUG: hasBug });
  const envFrom = [{ configMapRef: { name: packages.metadata.name } }];
  const probe = hasPort && { readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 } };
  const spec = { replicas, ...(isStateful && { serviceName: name, podManagementPolicy: 'Parallel' }) };
  return [
    ...(hasPort ? [serviceOf(name, 80, isStateful && { clusterIP: 'None' })] : []),
    workloadOf(kind, name, { containers: [{ name, image: 'service', env, envFrom, ...probe }] }, spec),
  ];
}

function databaseManifests(schema) {
  const { volumeMounts, volumeClaimTemplates } = volumeAt('/var/lib/postgresql/data');
  // These end the session of a lost client after about 15 s.
  const settings = ['keepalives_idle=10', 'keepalives_interval=2', 'keepalives_count=3', 'user_timeout=15000'];
  const container = {
    name: 'db',
    image: 'postgres:15',
    args: settings.flatMap((setting) => ['-c', `tcp_${setting}`]),
    env: envOf({ POSTGRES_PASSWORD: 'sesame' }),
    readinessProbe: { exec: { command: ['pg_isready', '-U', 'postgres'] }, periodSeconds: 1 },
    volumeMounts: [...volumeMounts, { name: 'schema', mountPath: '/docker-entrypoint-initdb.d' }],
  };
  const pod = { containers: [container], volumes: [{ name: 'schema', configMap: { name: 'schema' } }] };
  return [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'schema' }, data: { 'schema.sql': schema } },
    serviceOf('db', 5432),
    workloadOf('StatefulSet', 'db', pod, { serviceName: 'db', volumeClaimTemplates }),
  ];
}
