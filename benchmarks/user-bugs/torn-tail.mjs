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

// A client whose request is open at the power failure waits for 30 s.
export const seconds = 40;
const when = 'any pod sends sync /data/log';
export const faults = {
  steps: [
    { when, skip: 5, delay: 'that request', by: '100ms' },
    { when, skip: 5, kill: 'every node', for: '100ms' },
    { when, skip: 15, kill: 'that member', for: '100ms' },
  ],
  timeout: '40s',
};
export const symptom = /was acknowledged and is lost/;
export const cause = [/loses .*\/data\/log/];
