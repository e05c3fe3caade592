// The test of services/orphan-job.mjs, whose bug is modelled on schmittjoh/JMSJobQueueBundle#258.
import assert from 'node:assert/strict';
import { call, durable, serviceTest, stateless } from './services/deploying.mjs';

let state;

async function enqueue() {
  const id = `job-${++state.next}`;
  if (await call('http://queue/enqueue', { id })) state.accepted.push(id);
}

const roles = { queue: durable, worker: { ...stateless, replicas: 2, port: null } };

export const orphanJob = (hasBug) => ({
  ...serviceTest('orphan-job', hasBug, roles, () => (state = { next: 0, accepted: [] })),
  workloads: [{ run: enqueue, clients: 1, rate: 1.5 }],
  settleMs: 120_000, // The clean-up takes up to 35 s after a restart of the queue, and there can be a backlog.
  async check() {
    const jobs = await call('http://queue/jobs');
    for (const id of state.accepted) assert(jobs[id] === 'finished', `${id} is still ${jobs[id]}`);
  },
});

export default orphanJob(true);

export const seconds = 10;
const when = 'any pod sends POST /start';
export const faults = {
  steps: [
    { when, drop: 'that request' },
    { when, kill: 'that member', for: '1s' },
  ],
};
export const symptom = /is still locked/;
export const cause = [/POST \/lock/];
