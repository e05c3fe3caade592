// What the tests of the services have in common. Each role of a service is a workload with a Service of that name.

/** Resolves to the reply, or to undefined if the service has refused the request. */
export async function call(url, body = {}) {
  const response = await fetch(url, {
    method: 'POST',
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(30_000),
  });
  const text = await response.text();
  return response.ok ? JSON.parse(text) : undefined;
}

/** `roles` has the `kind`, `replicas`, `port`, `isSpread` and `hasVolume` of each. `prepare` begins each run. */
export function serviceTest(service, hasBug, roles, prepare = () => {}) {
  return {
    nodes: 3,
    runtime: 'worker',
    images: { service: new URL(`${service}.mjs`, import.meta.url).href },
    async setup(cluster) {
      await prepare(cluster);
      await cluster.apply(Object.entries(roles).flatMap(([name, role]) => manifestsOf(name, role, hasBug)));
      for (const [name, { kind }] of Object.entries(roles))
        await cluster.waitFor(
          `${kind.toLowerCase()}/${name}`,
          ({ spec, status }) => status?.readyReplicas === spec.replicas,
        );
    },
  };
}

export const stateless = { kind: 'Deployment' };
export const durable = { kind: 'StatefulSet', hasVolume: true };

function manifestsOf(name, { kind, replicas = 1, port = 80, isSpread = false, hasVolume = false }, hasBug) {
  const [metadata, labels] = [{ name }, { app: name }];
  const env = [
    { name: 'ROLE', value: name },
    { name: 'BUG', value: String(hasBug) },
  ];
  const container = {
    name,
    image: 'service',
    env,
    ...(hasVolume && { volumeMounts: [{ name: 'data', mountPath: '/data' }] }),
  };
  const apart = [{ labelSelector: { matchLabels: labels }, topologyKey: 'kubernetes.io/hostname' }];
  const pod = {
    containers: [container],
    ...(isSpread && { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart } } }),
  };
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  };
  const spec = {
    replicas,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: pod },
    ...(kind === 'StatefulSet' && { serviceName: name, podManagementPolicy: 'Parallel' }),
    ...(hasVolume && { volumeClaimTemplates: [claim] }),
  };
  const service = { selector: labels, ports: [{ port }], ...(isSpread && { clusterIP: 'None' }) };
  return [
    ...(port === null ? [] : [{ apiVersion: 'v1', kind: 'Service', metadata, spec: service }]),
    { apiVersion: 'apps/v1', kind, metadata, spec },
  ];
}
