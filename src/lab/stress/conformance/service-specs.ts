/**
 * Specs of the stress workload `conformance` for the addresses, ports and endpoints of Services. Each spec is a short
 * script that creates objects and waits for the expected states (see `spec.ts`).
 */

import type { Service } from '../../../kubernetes/kinds/service/types.ts';
import { empty, only, type Pattern, positive } from '../core/conformance/pattern.ts';
import { serviceSpec } from '../core/manifests.ts';
import { createPod, type SpecContext, type Specs } from './spec.ts';

const balanced = { status: { loadBalancer: { ingress: only({ ip: /\d/ }) } } };

export const serviceSpecs: Specs = {
  'endpoints have the named ports of their pods, and say which pods are ready': async (it) => {
    const ports = [{ name: 'web', containerPort: 8080 }];
    const readinessProbe = { exec: { command: ['false'] } };
    const spec = { selector: { app: 'web' }, ports: [{ name: 'http', port: 80, targetPort: 'web' }] };
    await it.create('Service', 'web', { spec: { ...spec, trafficDistribution: 'PreferSameNode' } });
    await createPod(it, 'well', { container: { ports } });
    await createPod(it, 'ill', { container: { ports, readinessProbe } });
    const to = (name: string) => ({ targetRef: { name }, nodeName: it.node() });
    const hints = { forNodes: [{ name: it.node() }] };
    const well = { ...to('well'), hints, conditions: { ready: true, serving: true, terminating: false } };
    const served = only({ name: 'http', port: 8080 });
    const subset = { addresses: only(to('well')), notReadyAddresses: only(to('ill')), ports: served };
    await it.expect('Endpoints', 'web', { subsets: only(subset) });
    await expectSlice(it, { endpoints: only(well, { ...to('ill'), conditions: { ready: false } }), ports: served });
    await it.patch('Service', 'web', { spec: { publishNotReadyAddresses: true } });
    await expectSlice(it, { endpoints: [{ ...to('ill'), conditions: { ready: true, serving: false } }] });
    await it.delete('Service', 'web');
    await it.expect('Endpoints', 'web');
    await it.expect('EndpointSlice', 'web-');
  },
  'the Endpoints of a Service without a selector are mirrored': async (it) => {
    const subsets = (ip: string) => [{ addresses: [{ ip }], ports: [{ port: 80 }] }];
    const mirrored = (ip: string): Pattern => ({ endpoints: only({ addresses: [ip], conditions: { ready: true } }) });
    await it.create('Service', 'web', { spec: { ports: [{ port: 80 }] } });
    await it.create('Endpoints', 'web', { subsets: subsets('192.0.2.1') });
    await expectSlice(it, mirrored('192.0.2.1'));
    await it.patch('Endpoints', 'web', { subsets: subsets('192.0.2.2') });
    await expectSlice(it, mirrored('192.0.2.2'));
    await it.delete('Endpoints', 'web');
    await it.expect('EndpointSlice', 'web-');
  },
  'an address and a node port have one Service, and are free again when it gives them up': async (it) => {
    const both = [80, 81].map((port) => ({ name: `port-${port}`, port }));
    await it.create('Service', 'first', { spec: { type: 'NodePort', ports: both } });
    const [first] = await it.expect<Service>('Service', 'first', { spec: { ports: [{ nodePort: positive }] } });
    const { clusterIP, ports } = first?.spec ?? {};
    const sameAddress = { spec: { ...serviceSpec('web'), clusterIP } };
    const samePort = { spec: { type: 'NodePort', ports: ports?.slice(1) } };
    await it.refuse(422, 'Service', 'address', sameAddress);
    await it.refuse(422, 'Service', 'port', samePort);
    await it.refuse(422, 'Service', 'outside', { spec: { ...serviceSpec('web'), clusterIP: '192.0.2.1' } });
    await it.patch('Service', 'first', { spec: { type: 'ClusterIP' } });
    await it.expect('Service', 'first', { spec: { clusterIP, ports: [{ nodePort: undefined }] } });
    await it.create('Service', 'port', samePort);
    await it.delete('Service', 'first');
    await it.create('Service', 'address', sameAddress);
  },
  'a load balancer has an address of its own, and gives it back': async (it) => {
    const spec = { ...serviceSpec('web'), type: 'LoadBalancer', externalTrafficPolicy: 'Local' };
    await it.create('Service', 'first', { spec });
    const [first] = await it.expect<Service>('Service', 'first', {
      spec: { healthCheckNodePort: positive },
      ...balanced,
    });
    await it.create('Service', 'second', { spec });
    const [{ ip: taken = '' } = {}] = first?.status?.loadBalancer?.ingress ?? [];
    const ingress = only({ ip: (ip: string) => ip !== taken });
    await it.expect('Service', 'second', { status: { loadBalancer: { ingress } } });
    await it.patch('Service', 'first', { spec: { type: 'ClusterIP' } });
    const released = { metadata: { finalizers: empty }, status: { loadBalancer: { ingress: empty } } };
    await it.expect('Service', 'first', { ...released, spec: { healthCheckNodePort: undefined } });
    await it.delete('Service', 'second');
    await it.expect('Service', 'second');
  },
};

function expectSlice(it: SpecContext, pattern: Pattern): Promise<unknown> {
  return it.expect('EndpointSlice', 'web-', pattern);
}
