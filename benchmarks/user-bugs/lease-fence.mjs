// The test of services/lease-fence.mjs, whose bug is modelled on Jepsen's report on the locks of etcd 3.4.3.
import assert from 'node:assert/strict';
import { call, durable, serviceTest } from './services/deploying.mjs';

let state;

async function add({ client }) {
  const item = `item-${++state.next}`;
  if (await call(`http://worker-${client % 2}.worker/add`, { item })) state.acknowledged.push(item);
}

export const leaseFence = (hasBug) => ({
  ...serviceTest(
    'lease-fence',
    hasBug,
    { worker: { kind: 'StatefulSet', replicas: 2, isSpread: true }, locks: durable, store: durable },
    () => (state = { next: 0, acknowledged: [] }),
  ),
  workloads: [{ run: add, clients: 2, rate: 4 }],
  async check() {
    const items = await call('http://store/items');
    for (const item of state.acknowledged) assert(items.includes(item), `${item} was acknowledged and is lost`);
  },
});

export default leaseFence(true);

export const seconds = 36;
export const faults = {
  steps: [{ when: 'any pod sends POST /read', skip: 2, at: '20ms', pause: 'that member', for: '17s' }],
};
export const symptom = /was acknowledged and is lost/;
export const cause = [/pause ends[^]*POST \/write \{"token":/];
