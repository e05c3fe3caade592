// A client that takes an error of COMMIT for a rollback, and so pays twice.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { deploy, query, session } from './database.mjs';

let orders = 0;

async function pay(order) {
  const run = await session();
  try {
    for (const sql of ['BEGIN', 'UPDATE till SET open = true', `INSERT INTO payments VALUES ('${order}')`, 'COMMIT'])
      await run(sql);
  } finally {
    run.close();
  }
}

async function payOrder() {
  const order = `order-${++orders}`;
  for (let tries = 0; tries < 20; tries++, await sleep(200))
    if (
      await pay(order).then(
        () => true,
        () => false,
      )
    )
      return;
}

export default {
  masters: 1,
  nodes: 1,
  runtime: 'worker',
  seconds: 2,
  settleMs: 3000,
  async setup(cluster) {
    const scripts = { 'a.sql': 'CREATE TABLE payments (id text); CREATE TABLE till AS SELECT false AS open' };
    await deploy(cluster, { scripts });
    await query("CREATE USER clerk PASSWORD 'hunter-two'");
    await query("CREATE USER clerk PASSWORD 'hunter-two'").catch(() => {});
    await Promise.all([payOrder(), payOrder(), payOrder()]);
  },
  workloads: [{ run: payOrder, rate: 5 }],
  async check() {
    const [twice] = await query('SELECT id FROM payments GROUP BY id HAVING count(*) > 1');
    assert(twice === undefined, `${twice} was paid twice`);
  },
};
