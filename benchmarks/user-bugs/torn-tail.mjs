// The test of services/torn-tail.mjs, whose bug is modelled on pmcfadin/cqlite#1390.
import assert from 'node:assert/strict';
import { call, durable, serviceTest } from './services/deploying.mjs';

let state;

async function append({ random }) {
  const id = `record-${++state.next}`;
  if (await call('http://log/append', { id, text: 'x'.repeat(random.integer(20, 2000)) })) state.acknowledged.push(id);
}

export const tornTail = (hasBug) => ({
  ...serviceTest('torn-tail', hasBug, { log: durable }, () => (state = { next: 0, acknowledged: [] })),
  workloads: [{ run: append, clients: 2, rate: 10 }],
  async check() {
    const ids = await call('http://log/ids');
    for (const id of state.acknowledged) assert(ids.includes(id), `${id} was acknowledged and is lost`);
  },
});

export default tornTail(true);

export const seed = 7;
export const seconds = 30;
export const faults = {
  steps: [
    { when: 'any pod sends sync /data/log', skip: 5, times: 12, overlap: false, kill: 'every node', for: '100ms' },
    { at: '18s', kill: 'pod/log-0' },
  ],
};
export const symptom = /was acknowledged and is lost/;
export const cause = [/loses .*\/data\/log/];
