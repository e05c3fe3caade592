/** Name lookups under an egress policy, in simulation and on threads. */
import { expect } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../src/index.ts';
import { withImages } from '../../clusters/simulated/pods/services.ts';

const lookup = `import dns from 'node:dns/promises';
  const name = 'kubernetes.default.svc.cluster.local';
  for (const ask of [dns.lookup, dns.resolve4]) console.log(await ask(name).then(() => 'ok', ({ code }) => code));`;
const kubeDns = { namespaceSelector: {}, podSelector: { matchLabels: { 'k8s-app': 'kube-dns' } } };

export async function checkLookupsUnderPolicies(mode: ClusterOptions): Promise<void> {
  await using cluster = await Cluster.start({ ...withImages({ lookup }), ...mode });
  const cases = [
    ['forgets', [{ ports: [{ port: 5432 }] }], 'EAI_AGAIN\nETIMEOUT\n'],
    ['host', [], 'ok\nok\n'],
    ['allows', [{ to: [kubeDns], ports: [{ protocol: 'UDP', port: 53 }] }], 'ok\nok\n'],
  ] as const;
  for (const [name, egress] of cases) {
    const spec = { podSelector: { matchLabels: { name } }, policyTypes: ['Egress'], egress };
    await cluster.apply({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name }, spec });
  }
  for (const [name, , log] of cases) {
    const spec = {
      ...(name === 'host' && { hostNetwork: true, dnsPolicy: 'ClusterFirstWithHostNet' }),
      restartPolicy: 'Never',
      containers: [{ name, image: 'lookup' }],
    };
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { name } }, spec });
    await cluster.waitFor(`pod/${name}`, ({ status }) => status.phase === 'Succeeded');
    expect(await cluster.podLog(`pod/${name}`)).toBe(log);
  }
}
