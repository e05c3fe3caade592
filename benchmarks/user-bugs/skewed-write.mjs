// The test of services/skewed-write.mjs, whose bug is modelled on updates that ScyllaDB dropped when NTP had failed.
import assert from 'node:assert/strict';
import { call, durable, serviceTest } from './services/deploying.mjs';

let state;

const anyCoordinator = () => `http://coordinator-${Math.floor(Math.random() * 3)}.coordinator`;

// A key has one client. An update that has failed may take effect at any later time, so its value is always allowed.
function verify(key, { value }) {
  const acknowledged = state.acknowledged.get(key);
  const isOutdated = value === undefined || acknowledged.slice(0, -1).includes(value);
  assert(!isOutdated, `${key} is ${value} after the acknowledged update to ${acknowledged.at(-1)}`);
}

async function updateAndRead({ client }) {
  const [key, value] = [`account-${client}`, ++state.next];
  if (!(await call(`${anyCoordinator()}/update`, { key, value }))) return;
  state.acknowledged.set(key, [...(state.acknowledged.get(key) ?? []), value]);
  const cell = await call(`${anyCoordinator()}/read`, { key });
  if (cell) verify(key, cell);
}

const roles = { store: durable, coordinator: { kind: 'StatefulSet', replicas: 3, isSpread: true } };

export const skewedWrite = (hasBug) => ({
  ...serviceTest('skewed-write', hasBug, roles, () => (state = { next: 0, acknowledged: new Map() })),
  workloads: [{ run: updateAndRead, clients: 2, rate: 3 }],
  async check() {
    for (const key of state.acknowledged.keys()) verify(key, await call(`${anyCoordinator()}/read`, { key }));
  },
});

export default skewedWrite(true);

export const seconds = 10;
export const faults = { steps: [{ at: '2s', skewClock: 'every node', by: '-5s', for: '6s' }] };
export const symptom = /after the acknowledged update/;
export const cause = [/POST \/update/, /POST \/put/];
