// A client that takes a lost reply to EXEC for a failure, and so pays twice.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { deploy, session } from './store.mjs';

let orders = 0;

async function withLogin(...commands) {
  const send = session();
  const replies = [['AUTH', 'sesame'], ...commands].map((words) => send(...words));
  return (await Promise.all(replies).finally(send.close)).at(-1);
}

async function payOrder() {
  const order = `order-${++orders}`;
  for (let tries = 0; tries < 20; tries++, await sleep(200))
    if (await withLogin(['MULTI'], ['RPUSH', 'payments', order], ['EXEC']).catch(() => null)) return;
}

export default {
  masters: 1,
  nodes: 1,
  runtime: 'worker',
  seconds: 2,
  settleMs: 3000,
  setup: (cluster) =>
    deploy(cluster, {
      args: ['--requirepass', 'sesame', '--appendonly', 'yes', '--appendfsync', 'always'],
      env: [{ name: 'REDISCLI_AUTH', value: 'sesame' }],
    }),
  workloads: [{ run: payOrder, rate: 5 }],
  async check() {
    const twice = (await withLogin(['LRANGE', 'payments', 0, -1])).find((order, at, all) => all.indexOf(order) < at);
    assert(twice === undefined, `${twice} was paid twice`);
  },
};
