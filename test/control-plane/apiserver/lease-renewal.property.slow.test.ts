/** The short path for the heartbeat of a kubelet gives the same bytes and refusals as the long one. */
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { utf8Text } from '../../../src/base/bytes.ts';
import { KindStrategy } from '../../../src/kubernetes/kinds/strategy.ts';
import { Harness } from './harness.ts';

const leases = 'coordination.k8s.io/v1/default/leases';
const credentials = { type: 'component', user: 'system:node:a', groups: ['system:masters'] };
const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name: 'a', uid: 'u' }];

const rarely = (...odd: object[]) => fc.oneof({ arbitrary: fc.constant({}), weight: 6 }, fc.constantFrom(...odd));
const renewal = fc.record({
  second: fc.integer({ min: 0, max: 9 }),
  metadata: rarely({ labels: { a: 'b' } }, { resourceVersion: '1' }, { ownerReferences: null }),
  spec: rarely(
    { holderIdentity: 'b' },
    { leaseDurationSeconds: -1 },
    ...[null, '2026-02-30T00:00:00.000000Z', '2026-02-01T00:00:00.000000+01:00'].map((renewTime) => ({ renewTime })),
  ),
  ask: rarely(
    { userAgent: 'other/v1' },
    { parameters: { dryRun: 'All' } },
    { fence: { key: '/election', createRevision: 5 } },
    { credentials: { ...credentials, groups: [] } },
  ),
});

const leaseOf = (name: string, { second = 0, metadata = {}, spec = {} }) => ({
  apiVersion: 'coordination.k8s.io/v1',
  kind: 'Lease',
  metadata: { name, namespace: 'default', ownerReferences, ...metadata },
  spec: { holderIdentity: 'a', leaseDurationSeconds: 40, renewTime: `2026-01-01T00:00:0${second}.000100Z`, ...spec },
});

test('both paths store and reply with the same bytes', async () => {
  const [short, long] = [new Harness(), new Harness()];
  const defaults = vi.spyOn(KindStrategy.prototype, 'setDefaults');
  onTestFinished(() => defaults.mockRestore());
  const shortPaths = new Map([short, long].map((harness) => [harness, 0]));
  const send = (harness: Harness, name: string, step, parameters = {}): string => {
    harness.settle(400);
    defaults.mockClear();
    const ask = { credentials, ...step.ask, parameters: { ...step.ask.parameters, ...parameters } };
    const { status, response } = harness.patch(`${leases}/${name}`, 'merge', leaseOf(name, step), ask);
    if (status === 200 && defaults.mock.calls.length === 0) shortPaths.set(harness, shortPaths.get(harness) + 1);
    return `${status} ${utf8Text(response.bytes)} ${utf8Text(harness.get(`${leases}/${name}`).response.bytes)}`;
  };
  let count = 0;
  const property = fc.property(fc.array(renewal, { minLength: 1, maxLength: 5 }), (steps) => {
    const name = `node-${++count}`;
    for (const harness of [short, long]) harness.create(leases, leaseOf(name, {}), { credentials });
    // Any parameter is enough to leave the short path.
    for (const step of steps) expect(send(short, name, step)).toBe(send(long, name, step, { pretty: 'false' }));
  });
  await fc.assert(property, { numRuns: 150 });
  expect(shortPaths.get(short)).toBeGreaterThan(80);
  expect(shortPaths.get(long)).toBe(0);
});
