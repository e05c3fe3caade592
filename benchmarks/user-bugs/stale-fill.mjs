// The test of services/stale-fill.mjs, whose bug is modelled on the stale sets in "Scaling Memcache at Facebook".
import assert from 'node:assert/strict';
import { call, durable, serviceTest, stateless } from './services/deploying.mjs';

let state;

const anyKey = (random) => `user-${random.integer(1, 5)}`;

async function write({ random }) {
  const row = { key: anyKey(random), version: ++state.next };
  if (await call('http://app/write', row)) state.acknowledged[row.key] = row.version;
}

async function read(key) {
  const least = state.acknowledged[key] ?? 0;
  const row = await call('http://app/read', { key });
  if (row) assert(row.version >= least, `${key} has version ${row.version} after version ${least} was acknowledged`);
}

export const staleFill = (hasBug) => ({
  ...serviceTest(
    'stale-fill',
    hasBug,
    { app: { ...stateless, replicas: 2 }, cache: { kind: 'StatefulSet' }, db: durable },
    () => (state = { next: 0, acknowledged: {} }),
  ),
  workloads: [
    { run: write, rate: 5 },
    { run: ({ random }) => read(anyKey(random)), clients: 2, rate: 10 },
  ],
  async check() {
    for (const key of Object.keys(state.acknowledged)) await read(key);
  },
});

export default staleFill(true);

export const seconds = 45;
// The keys are random, so about every second late fill is stale and read before the next write. One client keeps
// reading meanwhile.
export const faults = {
  steps: [{ when: 'any pod sends POST /fill', times: 20, overlap: false, delay: 'that request', by: '2s' }],
};
export const symptom = /after version \d+ was acknowledged/;
export const cause = [/POST \/fill .*late[^]*POST \/delete/];
