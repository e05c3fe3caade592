/** Services in clusters with other ranges, and with both IP families. */
import { expect, test } from 'vitest';
import { checkServiceRanges } from '../../../src/control-plane/apiserver/objects/storage/service-ranges.ts';
import { type Answer, Harness } from './harness.ts';

const services = 'core/v1/default/services';
const addresses = 'networking.k8s.io/v1/-/ipaddresses';
const both = ['10.96.0.0/12', 'fd00:77::/112'];

function clusterWith(serviceRanges: readonly string[]): Harness {
  return new Harness({ settings: { flags: { isAlone: true, serviceRanges } } });
}

function create(harness: Harness, spec: object, name = 'a'): Answer {
  return harness.create(services, { metadata: { name }, spec: { ports: [{ port: 80 }], ...spec } });
}

const v4 = expect.stringMatching(/^10\.(9[6-9]|1[01]\d)\./);
const v6 = expect.stringMatching(/^fd00:77::/);

test('the policy and the families decide which addresses a Service gets', () => {
  const harness = clusterWith(both);
  const cases: readonly (readonly [object, object])[] = [
    [{}, { ipFamilyPolicy: 'SingleStack', ipFamilies: ['IPv4'], clusterIPs: [v4] }],
    [{ ipFamilies: ['IPv6'] }, { clusterIP: v6, clusterIPs: [v6] }],
    [{ clusterIP: 'fd00:77::9' }, { ipFamilies: ['IPv6'], clusterIPs: ['fd00:77::9'] }],
    [{ ipFamilyPolicy: 'PreferDualStack' }, { ipFamilies: ['IPv4', 'IPv6'], clusterIPs: [v4, v6] }],
    [{ ipFamilyPolicy: 'RequireDualStack', ipFamilies: ['IPv6'] }, { clusterIPs: [v6, v4] }],
    [{ clusterIP: 'None' }, { ipFamilyPolicy: 'RequireDualStack', ipFamilies: ['IPv4', 'IPv6'], clusterIPs: ['None'] }],
  ];
  for (const [index, [spec, wanted]] of cases.entries()) {
    expect(create(harness, spec, `s${index}`).body.spec, JSON.stringify(spec)).toMatchObject(wanted);
  }
});

test('a cluster with one family refuses the other one', () => {
  const harness = clusterWith(['fd00:77::/112']);
  expect(harness.get(`${services}/kubernetes`).body.spec.clusterIP).toBe('fd00:77::1');
  expect(create(harness, { ipFamilyPolicy: 'PreferDualStack' }, 'b').body.spec.clusterIPs).toEqual([v6]);
  for (const [spec, text] of [
    [{ ipFamilies: ['IPv4'] }, 'spec.ipFamilies[0]: Invalid value: "IPv4": not configured on this cluster'],
    [{ clusterIP: '10.0.0.9' }, 'IPv4 is not configured on this cluster'],
    [{ ipFamilyPolicy: 'RequireDualStack' }, 'this cluster is not configured for dual-stack services'],
    [{ ipFamilies: ['IPv6', 'IPv4'] }, "must be 'RequireDualStack' or 'PreferDualStack' when multiple IP families"],
  ] as const) {
    expect(create(harness, spec).body.message).toContain(text);
  }
});

test('a Service gains and loses its second address, and keeps its first one', () => {
  const harness = clusterWith(both);
  const { clusterIP } = create(harness, {}).body.spec;
  const change = (spec: object): Answer => harness.patch(`${services}/a`, 'merge', { spec });
  const [, second] = change({ ipFamilyPolicy: 'RequireDualStack' }).body.spec.clusterIPs;
  expect(harness.get(`${addresses}/${second}`).body.spec.parentRef).toMatchObject({ resource: 'services', name: 'a' });
  expect(change({ clusterIPs: [clusterIP] }).body.message).toContain("must be 'SingleStack' to release");
  expect(change({ ipFamilyPolicy: 'SingleStack' }).body.spec).toMatchObject({ clusterIPs: [clusterIP] });
  expect(harness.get(`${addresses}/${second}`).status).toBe(404);
  expect(change({ clusterIP: '10.96.0.8' }).body.message).toContain('may not change once set');
  const replaced = harness.update(`${services}/a`, { metadata: { name: 'a' }, spec: { ports: [{ port: 81 }] } });
  expect(replaced.body.spec.clusterIPs).toEqual([clusterIP]);
});

test('a range is used up to its last address, and a ServiceCIDR adds more', () => {
  const harness = clusterWith(['192.168.5.8/29']);
  const reserved = { metadata: { name: '192.168.5.12' }, spec: { parentRef: { resource: 'pods', name: 'p' } } };
  expect(harness.create(addresses, reserved).status).toBe(201);
  const given = ['a', 'b', 'c', 'd'].map((name) => create(harness, {}, name).body.spec.clusterIP);
  expect(given.sort()).toEqual([10, 11, 13, 14].map((last) => `192.168.5.${last}`));
  expect(create(harness, {}, 'e').body).toMatchObject({ code: 500, message: expect.stringContaining('range is full') });
  harness.create('networking.k8s.io/v1/-/servicecidrs', { metadata: { name: 'b' }, spec: { cidrs: ['10.7.0.0/24'] } });
  expect(create(harness, {}, 'e').body.spec.clusterIP).toMatch(/^10\.7\.0\./);
});

test('the status of a load balancer gets its mode, and ends with the type', () => {
  const harness = clusterWith(both);
  create(harness, { type: 'LoadBalancer' });
  const status = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } };
  const { body } = harness.patch(`${services}/a/status`, 'merge', { status });
  expect(body.status.loadBalancer.ingress).toEqual([{ ip: '192.0.2.1', ipMode: 'VIP' }]);
  expect(harness.patch(`${services}/a`, 'merge', { spec: { type: 'NodePort' } }).body.status.loadBalancer).toEqual({});
  expect(harness.patch(`${services}/a/status`, 'merge', { status }).status).toBe(422);
});

test.each([
  [['10.0.0.0'], 'must be a CIDR'],
  [['10.0.0.0/24', '10.1.0.0/24'], 'one for each IP family'],
  [['10.0.0.0/30'], 'at least 8 IP addresses'],
])('the ranges %j are refused', (ranges, text) => {
  expect(checkServiceRanges(ranges)).toContain(text);
});
