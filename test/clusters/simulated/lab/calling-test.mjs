/** The test of trace-calls.slow.test.ts. It always fails, because its voter waits for a majority after a tie. */
import assert from 'node:assert/strict';
import { defineActor } from 'threemaster';

const peers = ['a', 'b', 'c', 'd'];
const peer = defineActor(import.meta.url, ({ name }) => ({ asks: { vote: () => name < 'c' }, tells: { note() {} } }));
const voter = defineActor(import.meta.url, ({ actor, sleep }) => ({
  asks: {
    async decide() {
      const vote = (name) => actor(name).ask('vote', 'ballot-7', { timeoutMs: 200 });
      actor('a').tell('note', { padding: 'x'.repeat(30_000), end: 'of the note' });
      await Promise.allSettled(peers.map(vote));
      await sleep(60_000);
    },
  },
}));

export default {
  seconds: 1.5,
  async setup(cluster) {
    for (const name of peers) await cluster.spawn(name, peer);
    await cluster.spawn('voter', voter);
  },
  workloads: [
    {
      clients: 1,
      async run({ cluster }) {
        await cluster.sleep(200);
        await assert.doesNotReject(cluster.actor('voter').ask('decide', null, { timeoutMs: 1_000 }));
      },
    },
  ],
};
