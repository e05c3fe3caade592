// The test of services/empty-rename.mjs, whose bug is modelled on zeek/zeek#1817.
import assert from 'node:assert/strict';
import { call, durable, serviceTest } from './services/deploying.mjs';

let state;

async function submit() {
  const id = `report-${++state.next}`;
  if (await call('http://spool/submit', { id, text: `the text of ${id}` })) state.accepted.push(id);
}

export const emptyRename = (hasBug) => ({
  ...serviceTest('empty-rename', hasBug, { spool: durable }, () => (state = { next: 0, accepted: [] })),
  workloads: [{ run: submit, clients: 2, rate: 2 }],
  async check() {
    const reports = await call('http://spool/reports').catch(() => assert.fail('the spool has not come back'));
    for (const id of state.accepted) assert(reports[id] === `the text of ${id}`, `${id} is lost`);
  },
});

export default emptyRename(true);

export const seconds = 15;
export const faults = { steps: [{ at: '4s', kill: 'every node', for: '3s' }] };
export const symptom = /cannot load the spooled file|the spool has not come back/;
export const cause = [/renames \/data\//, /loses the write to \/data\/report-\d+\.tmp/];
