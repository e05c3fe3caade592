/** The subsets of Endpoints. */
import { expect, test } from 'vitest';
import { reconcileEndpoints } from '../../../src/control-plane/controllers/endpoints/reconcile.ts';
import type { Endpoints } from '../../../src/kubernetes/kinds/endpoints/types.ts';
import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';
import type { Service } from '../../../src/kubernetes/kinds/service/types.ts';
import { pod } from './builders.ts';

const named = { name: 'named', port: 80, targetPort: 'http', protocol: 'TCP' };
const plain = { name: 'plain', port: 81, targetPort: 81, protocol: 'TCP' };

function subsets(ports: readonly object[]): readonly string[] {
  const service = {
    metadata: { name: 'web', namespace: 'default' },
    spec: { selector: { app: 'web' }, ports },
  } as Service;
  const pods = [[], [{ name: 'http', containerPort: 8080, protocol: 'TCP' }]].map((own, index) => {
    const { status, ...rest } = pod(`pod-${index}`);
    const ip = `10.1.0.${index}`;
    return {
      ...rest,
      spec: { containers: [{ name: 'main', ports: own }] },
      status: { ...status, podIP: ip, podIPs: [{ ip }] },
    } as Pod;
  });
  const made = reconcileEndpoints({ service, pods, endpoints: null }).groups[0]?.[0]?.body as Endpoints;
  return (made.subsets ?? [])
    .map(
      ({ ports: own = [], addresses = [], notReadyAddresses = [] }) =>
        `${own.map(({ name }) => name)}: ${[...addresses, ...notReadyAddresses].map(({ ip }) => ip)}`,
    )
    .sort();
}

test('ports that share the same pods form one subset', () => {
  expect(subsets([named, plain])).toEqual(['named: 10.1.0.1', 'plain: 10.1.0.0,10.1.0.1']);
});

test('a pod without any of the ports is left out, unless the Service has none', () => {
  expect(subsets([named])).toEqual(['named: 10.1.0.1']);
  expect(subsets([])).toEqual([': 10.1.0.0,10.1.0.1']);
});

test('a port without a name is written as it is stored, so that no update follows', () => {
  const ports = [{ port: 80, targetPort: 80, protocol: 'TCP' }];
  const service = { metadata: { name: 'web', namespace: 'default' }, spec: { selector: {}, ports } } as Service;
  const pods = [{ ...pod('a'), status: { podIP: '10.1.0.1', podIPs: [{ ip: '10.1.0.1' }] } } as Pod];
  const made = reconcileEndpoints({ service, pods, endpoints: null }).groups[0]?.[0]?.body as Endpoints;
  expect(made.subsets?.[0]?.ports).toStrictEqual([{ port: 80, protocol: 'TCP' }]);
});
