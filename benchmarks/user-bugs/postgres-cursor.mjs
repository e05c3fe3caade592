// The test of express/cursor.mjs, whose bug is modelled on Eventuous/eventuous#222.
import assert from 'node:assert/strict';
import { call, rows, serviceTest } from './express/service-test.mjs';

let orders = 0;

const schema = `
CREATE TABLE orders (name text PRIMARY KEY);
CREATE TABLE outbox (id bigserial PRIMARY KEY, tx xid8 NOT NULL DEFAULT pg_current_xact_id(), name text NOT NULL);
CREATE TABLE shipments (name text PRIMARY KEY);
CREATE TABLE checkpoint (id bigint NOT NULL, tx xid8 NOT NULL);
INSERT INTO checkpoint VALUES (0, '0');
`;
const roles = { shop: { kind: 'Deployment', replicas: 2 }, relay: { kind: 'Deployment', replicas: 1, hasPort: false } };

export const cursorTest = (hasBug) => ({
  ...serviceTest('cursor', hasBug, roles, schema),
  workloads: [{ run: () => call('POST', `http://shop/orders/order-${++orders}`), clients: 3, rate: 5 }],
  settleMs: 60_000,
  async check() {
    const [lost] = await rows('SELECT name FROM orders EXCEPT SELECT name FROM shipments');
    assert(!lost, `${lost?.name} was never shipped`);
  },
});

export default cursorTest(true);

export const seconds = 20;
// The first COMMIT is that of an order, because the relay has nothing to ship before it.
export const faults = { steps: [{ when: 'any pod sends SQL COMMIT', delay: 'that request', by: '3s' }] };
export const symptom = /was never shipped/;
export const cause = [/WHERE id > \$1.*cannot see the uncommitted write/, /UPDATE checkpoint/];
