import { expect, test } from 'vitest';
import type { Bridge } from '../../src/cluster/fabric/bridge.ts';
import { Listeners } from '../../src/cluster/lifecycle/listeners.ts';
import type { ClusterIdentity } from '../../src/cluster/topology/identity.ts';

function bridgeWith(replies: Readonly<Record<string, object>>): Bridge {
  return {
    ask: (path: string) => Promise.resolve({ type: 'reply', reply: replies[path] ?? { failure: 'in use' } }),
  } as unknown as Bridge;
}

test("a listener's port is pinned so that a restart reuses it", async () => {
  const identity = { ports: {} } as ClusterIdentity;
  const told: string[][] = [];
  const bridge = bridgeWith({
    'master-0/gateway': { host: '127.0.0.1', port: 4001 },
    registry: { host: '127.0.0.1', port: 4002 },
    balancer: { host: '127.0.0.1', port: 4003 },
  });
  const listeners = new Listeners(
    bridge,
    identity,
    async () => {},
    async (paths) => void told.push([...paths]),
  );
  await listeners.openAll(['master-0'], ['registry', 'balancer']);
  expect(identity.ports).toEqual({ 'master-0/gateway': 4001, registry: 4002, balancer: 4003 });
  expect(told).toEqual([['master-0/gateway', 'registry', 'balancer']]);
});

test('a listen failure gives an error that names the listener', async () => {
  const listeners = new Listeners(
    bridgeWith({}),
    { ports: {} } as ClusterIdentity,
    async () => {},
    () => Promise.resolve(),
  );
  await expect(listeners.openAll(['master-0'], [])).rejects.toThrow('master-0/gateway cannot listen: in use');
});
