// A coordinator and two banks run a two-phase commit with presumed abort.
// Bug: the coordinator does not record a presumed abort, although the commit of its crashed incarnation can still be on
// its way to the store.
// Cause: the trace shows the commit, a kill, and then the read that misses the commit.
import assert from 'node:assert/strict';
import { defineActor, isAbsent, putKey, textOf } from 'threemaster';

const banks = ['bank-a', 'bank-b'];
const prefix = (name) => ({ start: `${name}/`, end: `${name}0` });

const coordinator = defineActor(import.meta.url, ({ store, actor, args }) => {
  const open = new Set();
  async function decide(id, wish) {
    await store.transaction({
      compares: [isAbsent(`decision/${id}`)],
      success: [putKey(`decision/${id}`, wish)],
      failure: [],
    });
    return textOf(await store.get(`decision/${id}`));
  }
  return {
    asks: {
      async transfer(id) {
        open.add(id);
        try {
          const votes = await Promise.allSettled(
            banks.map((bank) => actor(bank).ask('prepare', id, { timeoutMs: 300 })),
          );
          const decision = await decide(id, votes.every(({ status }) => status === 'fulfilled') ? 'commit' : 'abort');
          for (const bank of banks) actor(bank).tell('finish', { id, decision });
        } finally {
          open.delete(id);
        }
      },
      async outcome(id) {
        if (open.has(id)) return undefined;
        if (!args.hasBug) return decide(id, 'abort');
        const found = await store.get(`decision/${id}`); // @read
        return found ? textOf(found) : 'abort';
      },
    },
  };
});

const bank = defineActor(import.meta.url, ({ store, actor, name, sleep }) => {
  const finish = (id, decision) =>
    store.transaction({
      compares: [isAbsent(`${name}/done/${id}`)],
      success: [putKey(`${name}/done/${id}`, decision), { ...putKey(`${name}/open/${id}`, 'no') }],
      failure: [],
    });
  return {
    asks: {
      prepare: (id) =>
        store
          .transaction({
            compares: [isAbsent(`${name}/open/${id}`)],
            success: [putKey(`${name}/open/${id}`, 'yes')],
            failure: [],
          })
          .then(() => true),
    },
    tells: { finish: ({ id, decision }) => finish(id, decision) },
    async run() {
      for (;;) {
        await sleep(200 + Math.random() * 100);
        for (const row of (await store.range(prefix(`${name}/open`))).keyValues) {
          if (textOf(row) !== 'yes') continue;
          const id = row.key.split('/')[2];
          const decision = await actor('coordinator')
            .ask('outcome', id, { timeoutMs: 300 })
            .catch(() => undefined);
          if (decision) await finish(id, decision);
        }
      }
    },
  };
});

export const twophase = (hasBug) => ({
  seconds: 2,
  async setup(cluster) {
    await cluster.spawn('coordinator', coordinator, { args: { hasBug } });
    for (const name of banks) await cluster.spawn(name, bank);
  },
  workloads: [
    { rate: 6, run: ({ cluster, random }) => cluster.actor('coordinator').ask('transfer', `t${random.uint32()}`) },
  ],
  settleMs: 60_000,
  async check({ store }) {
    const all = new Map((await store.range({ start: 'b', end: 'e' })).keyValues.map((row) => [row.key, textOf(row)]));
    for (const [key, value] of all) {
      const id = key.split('/').at(-1);
      if (key.includes('/open/')) assert.equal(value, 'no', `${id} is in doubt`);
      if (value === 'commit')
        for (const name of banks)
          assert.equal(all.get(`${name}/done/${id}`), 'commit', `${id} is committed, but not at ${name}`);
    }
  },
});

export default twophase(true);

const when = 'actor coordinator sends put decision/*';
export const faults = {
  steps: [
    { when, delay: 'that request', by: '800ms' },
    { when, kill: 'that member', for: '10ms' },
  ],
};
export const symptom = /is committed, but not at/;
export const cause = [/decision\/\w+ = commit[^]*kill[^]*@read/];
