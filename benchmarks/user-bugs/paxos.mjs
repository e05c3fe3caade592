// Two proposers and three acceptors run single-decree Paxos, one instance for each slot.
// Bug: a restarted acceptor replays only its accepts, and so forgets a later promise.
// Cause: the trace shows a promise, a kill, and then an accept.
import assert from 'node:assert/strict';
import { defineActor, isAbsent, putKey, textOf, valueIs } from 'threemaster';

const acceptors = ['acceptor-0', 'acceptor-1', 'acceptor-2'];

const acceptor = defineActor(import.meta.url, async ({ store, name, args }) => {
  // Each incarnation has an epoch, and the store refuses the late writes of an earlier one.
  const epoch = String(Math.random());
  const previous = await store.get(`${name}.epoch`);
  const claim = await store.transaction({
    compares: [previous ? valueIs(`${name}.epoch`, textOf(previous)) : isAbsent(`${name}.epoch`)],
    success: [putKey(`${name}.epoch`, epoch)],
    failure: [],
  });
  if (!claim.succeeded && textOf(await store.get(`${name}.epoch`)) !== epoch) await store.put(`${name}.epoch`, epoch);
  const slots = new Map();
  for (const row of (await store.range({ start: `${name}/`, end: `${name}0` })).keyValues.sort((a, b) =>
    a.key.localeCompare(b.key),
  )) {
    const [, slot, kind] = row.key.split('/');
    const saved = JSON.parse(textOf(row));
    const state = slots.get(slot) ?? { promised: 0, ballot: 0 };
    if (kind === 'promise' && args.hasBug) continue;
    slots.set(slot, {
      ...(saved.ballot > state.ballot ? saved : state),
      promised: Math.max(state.promised, saved.promised),
    });
  }
  async function save(slot, kind, state) {
    slots.set(slot, state);
    const { succeeded } = await store.transaction({
      compares: [valueIs(`${name}.epoch`, epoch)],
      success: [putKey(`${name}/${slot}/${kind}/${state.promised}`, JSON.stringify(state))],
      failure: [],
    });
    if (!succeeded) throw new Error('fenced');
    return state;
  }
  const stateOf = (slot) => slots.get(slot) ?? { promised: 0, ballot: 0 };
  return {
    concurrency: 1,
    asks: {
      prepare: ({ slot, ballot }) =>
        ballot > stateOf(slot).promised ? save(slot, 'promise', { ...stateOf(slot), promised: ballot }) : null,
      accept: ({ slot, ballot, value }) =>
        ballot >= stateOf(slot).promised ? save(slot, 'accept', { promised: ballot, ballot, value }) : null,
    },
  };
});

const proposer = defineActor(import.meta.url, ({ actor, args }) => {
  const quorum = (type, request) =>
    new Promise((resolve) => {
      const yes = [];
      void Promise.allSettled(
        acceptors.map(async (name) => {
          const state = await actor(name).ask(type, request, { timeoutMs: 1500 });
          if (state && yes.push(state) === 2) resolve([...yes]);
        }),
      ).then(() => resolve(undefined));
    });
  return {
    asks: {
      async propose({ slot, value, round }) {
        const ballot = round * 2 + args.index;
        const promises = await quorum('prepare', { slot, ballot });
        if (!promises) return undefined;
        const chosen = promises.sort((a, b) => b.ballot - a.ballot)[0].value ?? value;
        return (await quorum('accept', { slot, ballot, value: chosen })) && chosen;
      },
    },
  };
});

export function paxos(hasBug) {
  const chosen = new Map();
  let round = 0;
  return {
    seconds: 2,
    async setup(cluster) {
      for (const name of acceptors) await cluster.spawn(name, acceptor, { args: { hasBug } });
      for (const index of [0, 1]) await cluster.spawn(`proposer-${index}`, proposer, { args: { index } });
    },
    workloads: [
      {
        clients: 2,
        rate: 10,
        async run({ cluster, client }) {
          const slot = `s${round >> 1}`;
          round += 1;
          const value = await cluster
            .actor(`proposer-${client % 2}`)
            .ask('propose', { slot, value: `v${round}`, round });
          if (!value) return;
          assert.equal(value, chosen.get(slot) ?? value, `${slot} has two values: ${value} and ${chosen.get(slot)}`);
          chosen.set(slot, value);
        },
      },
    ],
  };
}

export default paxos(true);

// The second proposal has the higher ballot. Its delay lets it prepare, and later resume, after the first. The fourth
// `prepare` is its first one.
export const faults = {
  steps: [
    { when: 'any client sends ask propose', skip: 1, delay: 'that request', by: '100ms' },
    { when: 'actor proposer-0 sends ask prepare', pause: 'that member', for: '800ms' },
    { when: 'actor proposer-1 sends ask prepare', pause: 'that member', for: '800ms' },
    {
      when: 'any actor sends ask prepare',
      skip: 3,
      at: '100ms',
      kill: acceptors.map((name) => `actor ${name}`),
      for: '20ms',
    },
  ],
};
export const symptom = /has two values/;
export const cause = [/ask prepare[^]*kill[^]*ask accept/];
