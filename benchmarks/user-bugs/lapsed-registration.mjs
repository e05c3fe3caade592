// The test of services/lapsed-registration.mjs, whose bug is modelled on amalgam8/amalgam8#9.
import assert from 'node:assert/strict';
import { call, durable, serviceTest } from './services/deploying.mjs';

async function greet() {
  const names = await call('http://registry/instances');
  if (names?.length) await call(`http://${names[Math.floor(Math.random() * names.length)]}.backend/hello`);
}

const roles = { registry: durable, backend: { kind: 'StatefulSet', replicas: 2, isSpread: true } };

export const lapsedRegistration = (hasBug) => ({
  ...serviceTest('lapsed-registration', hasBug, roles),
  workloads: [{ run: greet, clients: 2, rate: 2 }],
  settleMs: 60_000,
  async check() {
    for (const name of ['backend-0', 'backend-1']) {
      await call(`http://${name}.backend/hello`);
      assert((await call('http://registry/instances')).includes(name), `${name} runs but is not registered`);
    }
  },
});

export default lapsedRegistration(true);

export const seconds = 45;
export const faults = { steps: [{ at: '2s', partition: ['pod/backend-0', 'pod/registry-0'], for: '40s' }] };
export const symptom = /runs but is not registered/;
export const cause = [/POST \/heartbeat/];
