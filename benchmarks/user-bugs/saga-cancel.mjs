// The test of services/saga-cancel.mjs, whose bug is modelled on the saga mode of Apache Seata.
import assert from 'node:assert/strict';
import { call, durable, serviceTest } from './services/deploying.mjs';

let state;

export const sagaCancel = (hasBug) => ({
  ...serviceTest('saga-cancel', hasBug, { orders: durable, stock: durable }, () => (state = { next: 0 })),
  workloads: [{ run: () => call('http://orders/order', { id: `order-${++state.next}` }), clients: 2, rate: 5 }],
  settleMs: 60_000,
  async check() {
    const orders = await call('http://orders/orders');
    for (const id of await call('http://stock/held'))
      assert(orders[id] === 'confirmed', `${id} is ${orders[id]} and holds stock`);
  },
});

export default sagaCancel(true);

export const seconds = 14;
export const faults = { steps: [{ when: 'pod/orders-0 sends POST /reserve', delay: 'that request', by: '11s' }] };
export const symptom = /holds stock/;
export const cause = [/POST \/reserve/, /POST \/cancel/];
