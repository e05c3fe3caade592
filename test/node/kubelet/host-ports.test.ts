/** The host ports of a pod, as its runtime gets them. */
import { expect, test } from 'vitest';
import type { Container, ContainerPort, PodSpec } from '../../../src/kubernetes/kinds/pod/types.ts';
import { sandboxConfigOf } from '../../../src/node/kubelet/pod/sandbox-config.ts';

const port = { containerPort: 80, hostPort: 8080 };
const tcp = { protocol: 'tcp', hostIp: '', hostPort: 8080, containerPort: 80 };

function withPorts(...ports: ContainerPort[]): Container {
  return { name: 'main', image: 'nginx', ports };
}

function mappingsOf(spec: PodSpec, podIp: string | null = '127.70.0.2') {
  const metadata = { name: 'web', namespace: 'shop', uid: '1' };
  const place = { nodeName: 'node-0', podIp, runtimeHandler: '' };
  const verdict = sandboxConfigOf({ apiVersion: 'v1', kind: 'Pod', metadata, spec }, place, 0);
  return verdict.type === 'made' ? verdict.config.portMappings : verdict;
}

test.each<[string, PodSpec, object | undefined]>([
  ['no host port', { containers: [withPorts({ containerPort: 80 })] }, undefined],
  ['TCP by default', { containers: [withPorts(port)] }, [tcp]],
  [
    'UDP at one address',
    { containers: [withPorts({ ...port, protocol: 'UDP', hostIP: '127.0.0.1' })] },
    [{ ...tcp, protocol: 'udp', hostIp: '127.0.0.1' }],
  ],
  ['SCTP, which is not supported', { containers: [withPorts({ ...port, protocol: 'SCTP' })] }, undefined],
  [
    'a sidecar, but no other init container',
    {
      containers: [withPorts()],
      initContainers: [withPorts({ ...port, hostPort: 1 }), { ...withPorts(port), restartPolicy: 'Always' }],
    },
    [tcp],
  ],
])('%s', (_name, spec, mappings) => {
  expect(mappingsOf(spec)).toEqual(mappings);
});

test('a pod in the network of its node needs no mapping', () => {
  expect(mappingsOf({ containers: [withPorts({ containerPort: 80, hostPort: 80 })], hostNetwork: true }, null)).toBe(
    undefined,
  );
});
