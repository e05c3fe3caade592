/** The possible machines of a cluster, and their fields in the Node object. */
import { expect, test } from 'vitest';
import type { WallMs } from '../../src/base/brand.ts';
import { machinesOf, machineTrouble } from '../../src/cluster/reports/machines.ts';
import { nodeObjectOf } from '../../src/node/kubelet/node/node-object.ts';
import { checkOptions } from './on-node.ts';

const wrong: readonly (readonly [unknown, string])[] = [
  [{}, 'machines must be a list of profiles'],
  [[1], 'machines[0] must be an object'],
  [[{ cpu: 4 }], 'unknown option machines[0].cpu'],
  [[{ capacity: { cpu: 'many' } }], 'machines[0].capacity["cpu"] must be a quantity'],
  [[{ runtime: 'docker' }], 'machines[0].runtime must be'],
  [[{}, { isVirtual: 'yes' }], 'machines[1].isVirtual must be'],
];
test.each(wrong)('%j is rejected as machines', (machines, problem) => {
  expect(() => checkOptions({ machines: machines as [] })).toThrow(problem);
});

test("a Node reports its machine's capacity, kernel and zone, and whether it is virtual", () => {
  const description = {
    name: 'node-0',
    address: '10.0.0.1',
    capacity: { cpu: '64', memory: '512Gi', pods: '250' },
    kernelVersion: '6.12.1',
    zone: 'west',
    isVirtual: true,
  };
  const runtime = { name: 'test', version: '1.0.0', isReachable: true };
  expect(checkOptions({ machines: [{ zone: 'west', isVirtual: false }] }).machines).toHaveLength(1);
  expect(nodeObjectOf(description, runtime, 0 as WallMs)).toMatchObject({
    metadata: { labels: { 'topology.kubernetes.io/zone': 'west', 'threemaster.dev/virtual': 'true' } },
    status: { capacity: { cpu: '64', memory: '512Gi' }, nodeInfo: { kernelVersion: '6.12.1' } },
  });
});

test.each([
  ['', 'True', 'the node can run Linux containers'],
  ['run "apt-get install runc"', 'False', 'run "apt-get install runc"'],
])('a Node whose runtime is "containers" tells whether it can run them: %j', (blocker, status, message) => {
  const description = { name: 'node-0', address: '10.0.0.1', capacity: {} };
  const runtime = { name: 'test', version: '1.0.0', isReachable: true };
  const conditionOf = (health: typeof runtime & { readonly blocker?: string }): unknown =>
    nodeObjectOf(description, health, 0 as WallMs).status?.conditions?.find(({ type }) => type === 'LinuxContainers');
  expect(conditionOf({ ...runtime, blocker })).toMatchObject({ status, message });
  expect(conditionOf(runtime)).toBeUndefined();
});

test('a machine with unready nodes is reported as a cluster problem', () => {
  const node = (address: string, status: string): object => ({
    metadata: { name: `${address}-${status}`, labels: { 'threemaster.dev/machine': address } },
    status: { conditions: [{ type: 'Ready', status }] },
  });
  const whole = machinesOf([node('10.0.0.1', 'True'), node('10.0.0.2', 'True')] as never);
  expect(machineTrouble(whole)).toBeNull();
  expect(machineTrouble(null)).toBeNull();
  const partial = machinesOf([node('10.0.0.1', 'True'), node('10.0.0.2', 'Unknown')] as never);
  expect(machineTrouble(partial)).toBe('1 of 1 nodes of the machine 10.0.0.2 are not Ready');
});
