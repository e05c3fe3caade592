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

export const seconds = 8;
// The pause fills the batches. Of a batch of ten, five mails fail, and the consumer dies before it retries them. That
// loses none only if they are the last five, which is so in one of 252 batches, and so the next batch gets the same.
const when = 'any pod sends POST /send';
export const faults = {
  steps: [
    { pause: 'every pod with app=consumer', for: '4s' },
    ...[0, 10].flatMap((skip) => [
      { when, skip, times: 5, drop: 'that request' },
      { when, skip, at: '500ms', kill: 'that member', for: '100ms' },
    ]),
  ],
};
export const symptom = /was published and never sent/;
export const cause = [/POST \/commit/];
