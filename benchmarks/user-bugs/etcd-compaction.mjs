// The test of express/compaction.mjs, whose bug is modelled on cilium/cilium#3011.
import assert from 'node:assert/strict';
import { call, serviceTest } from './express/service-test.mjs';

async function routesOf(host) {
  const { ok, text } = await call('GET', `http://${host}/routes`);
  assert(ok, `${host} is down: ${text}`);
  return JSON.parse(text);
}

let routes = 0;

const roles = { registry: { kind: 'Deployment', replicas: 1 }, proxy: { kind: 'StatefulSet', replicas: 2 } };

export const compactionTest = (hasBug) => ({
  ...serviceTest('compaction', hasBug, roles),
  masters: 3,
  serveEtcd: true,
  workloads: [{ run: () => call('PUT', `http://registry/routes/route-${++routes}`), clients: 2, rate: 4 }],
  settleMs: 60_000,
  async check() {
    const stored = await routesOf('registry');
    for (const proxy of ['proxy-0', 'proxy-1']) {
      const known = await routesOf(`${proxy}.proxy`);
      for (const route of stored) assert(known.includes(route), `${proxy} does not know ${route}`);
    }
  },
});

export default compactionTest(true);

export const seconds = 20;
export const faults = {
  steps: [
    { at: '1s', isolate: 'pod/proxy-0', for: '17s' },
    { at: '16s', compact: 'history' },
  ],
};
export const symptom = /does not know routes\//;
export const cause = [/etcd Watch event \{"canceled":true[^]*etcd Watch routes\/$/m];
