// The test of services/offset-commit.mjs, whose bug is modelled on vert-x3/vertx-kafka-client#219.
import assert from 'node:assert/strict';
import { call, durable, serviceTest, stateless } from './services/deploying.mjs';

let state;

async function publish() {
  const id = `mail-${++state.next}`;
  if (await call('http://broker/publish', { id })) state.acknowledged.push(id);
}

export const offsetCommit = (hasBug) => ({
  ...serviceTest(
    'offset-commit',
    hasBug,
    { broker: durable, consumer: { ...stateless, port: null }, mailer: durable },
    () => (state = { next: 0, acknowledged: [] }),
  ),
  workloads: [{ run: publish, rate: 5 }],
  settleMs: 60_000,
  async check() {
    const sent = await call('http://mailer/sent');
    for (const id of state.acknowledged) assert(sent.includes(id), `${id} was published and never sent`);
  },
});

export default offsetCommit(true);

export const seed = 1;
export const seconds = 8;
export const faults = {
  steps: [{ when: 'any pod sends POST /commit', skip: 4, times: 3, at: '2ms', kill: 'every pod with app=consumer' }],
};
export const symptom = /was published and never sent/;
export const cause = [/POST \/commit/];
