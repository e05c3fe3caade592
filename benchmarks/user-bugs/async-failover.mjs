// The test of services/async-failover.mjs, whose bug is modelled on Jepsen's analysis of Redis Sentinel.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { call, durable, serviceTest } from './services/deploying.mjs';

let state;

// A client stays with its primary until a write fails.
async function add({ client }) {
  const view = state.views.get(client) ?? (await call('http://sentinel/primary'));
  state.views.delete(client);
  if (!view?.primary) return;
  const value = ++state.next;
  if (!(await call(`http://${view.primary}.db/add`, { epoch: view.epoch, value }))) return;
  state.acknowledged.push(value);
  state.views.set(client, view);
}

export function asyncFailover(hasBug) {
  const roles = { db: { ...durable, replicas: 3, isSpread: true }, sentinel: durable };
  const prepare = () => (state = { next: 0, acknowledged: [], views: new Map() });
  const test = serviceTest('async-failover', hasBug, roles, prepare);
  return {
    ...test,
    async setup(cluster) {
      await test.setup(cluster);
      while (!(await call('http://sentinel/primary').catch(() => {}))?.primary) await sleep(500);
    },
    workloads: [{ run: add, clients: 2, rate: 4 }],
    settleMs: 60_000,
    async check() {
      const { primary } = await call('http://sentinel/primary');
      assert(primary, 'there is no primary');
      const values = new Set(await call(`http://${primary}.db/values`));
      const lost = state.acknowledged.filter((value) => !values.has(value));
      assert(lost.length === 0, `${primary} has lost ${lost.length} acknowledged writes, first ${lost[0]}`);
    },
  };
}

export default asyncFailover(true);

export const seconds = 20;
// Only the primary replicates.
export const faults = {
  steps: [{ when: 'any pod sends POST /replicate', partition: ['that member', 'every pod'], for: '12s' }],
};
export const symptom = /has lost \d+ acknowledged writes/;
export const cause = [/POST \/add/, /POST \/fence/];
