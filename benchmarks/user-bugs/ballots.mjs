// A Raft with a log among three actors. The store stands in for the disk of each.
// Bug: the vote is not on the disk, so a node that restarts can vote twice in one term. Unlike in `votes`, elections are
// rare, and a candidate with a shorter log gets no vote.
// Cause: the trace shows a kill between two votes.
import assert from 'node:assert/strict';
import { defineActor, textOf } from 'threemaster';

const names = ['n0', 'n1', 'n2'];

const node = defineActor(import.meta.url, async ({ name, actor, store, random, nowMs, args }) => {
  const saved = await store.get(`disk/${name}`);
  let { term, votedFor, log } = saved ? JSON.parse(textOf(saved)) : { term: 0, log: [] };
  const save = () =>
    store.put(`disk/${name}`, JSON.stringify({ term, votedFor: args.hasBug ? undefined : votedFor, log }));
  const peers = names.filter((other) => other !== name);
  const termAt = (index) => log[index - 1]?.term ?? 0;
  let [role, commit, deadline] = ['follower', 0, 0];
  let votes = new Set();
  let next = {};
  let match = {};
  const wait = () => (deadline = nowMs() + random.integer(300, 600));
  async function see(other) {
    if (other <= term) return;
    [term, votedFor, role] = [other, undefined, 'follower'];
    await save();
  }
  const replicate = (peer) =>
    actor(peer).tell('append', {
      from: name,
      term,
      prev: next[peer],
      prevTerm: termAt(next[peer]),
      entries: log.slice(next[peer], next[peer] + 2),
      commit,
    });
  wait();
  setInterval(() => actor(name).tell('tick'), 100);
  return {
    concurrency: 1,
    tells: {
      async tick() {
        if (role === 'leader') return peers.forEach(replicate);
        if (nowMs() < deadline) return;
        [term, votedFor, role, votes] = [term + 1, name, 'candidate', new Set([name])];
        wait();
        await save();
        for (const peer of peers)
          actor(peer).tell('vote', { from: name, term, lastIndex: log.length, lastTerm: termAt(log.length) });
      },
      async vote(message) {
        await see(message.term);
        const isCurrent =
          message.lastTerm > termAt(log.length) ||
          (message.lastTerm === termAt(log.length) && message.lastIndex >= log.length);
        const granted = message.term === term && (votedFor ?? message.from) === message.from && isCurrent;
        if (granted) {
          votedFor = message.from;
          wait();
          await save();
        }
        actor(message.from).tell('voted', { from: name, term, granted }); // @voted
      },
      async voted(message) {
        await see(message.term);
        if (role !== 'candidate' || message.term !== term || !message.granted || votes.add(message.from).size < 2)
          return;
        role = 'leader';
        next = Object.fromEntries(peers.map((peer) => [peer, log.length]));
        match = Object.fromEntries(peers.map((peer) => [peer, 0]));
        await store.put(`led/${term}/${name}`, ''); // for the invariant
        peers.forEach(replicate);
      },
      async append(message) {
        await see(message.term);
        if (message.term === term) [role] = ['follower', wait()];
        const ok = message.term === term && message.prev <= log.length && termAt(message.prev) === message.prevTerm;
        if (ok) {
          const isNew = message.entries.some((entry, index) => termAt(message.prev + index + 1) !== entry.term);
          if (isNew) {
            log = [...log.slice(0, message.prev), ...message.entries];
            await save();
          }
          commit = Math.max(commit, Math.min(message.commit, message.prev + message.entries.length));
        }
        actor(message.from).tell('appended', {
          from: name,
          term,
          ok,
          match: ok ? message.prev + message.entries.length : Math.min(log.length, message.prev - 1),
        });
      },
      async appended(message) {
        await see(message.term);
        if (role !== 'leader' || message.term !== term) return;
        next[message.from] = Math.max(0, message.match);
        if (message.ok) match[message.from] = Math.max(match[message.from], message.match);
        const agreed = Math.max(...Object.values(match));
        if (agreed > commit && termAt(agreed) === term) commit = agreed;
        if (next[message.from] < log.length) replicate(message.from);
      },
    },
    asks: {
      async propose(value) {
        if (role !== 'leader') return false;
        log.push({ term, value });
        await save().catch((error) => {
          setTimeout(() => {
            throw error;
          }); // a node whose disk fails must crash
          return new Promise(() => {});
        });
        peers.forEach(replicate);
        return true;
      },
      state: () => ({ term, role, committed: log.slice(0, commit).map(({ value }) => value) }),
    },
  };
});

export function ballots(hasBug) {
  const committed = [];
  let count = 0;
  return {
    seconds: 5,
    async setup(cluster) {
      for (const name of names) await cluster.spawn(name, node, { args: { hasBug } });
    },
    workloads: [
      {
        clients: 3,
        rate: 15,
        async run({ cluster, client }) {
          const one = cluster.actor(names[client]);
          await one.ask('propose', `v${count++}`, { timeoutMs: 300 });
          (await one.ask('state', undefined, { timeoutMs: 300 })).committed.forEach((value, index) => {
            committed[index] ??= value;
            assert.equal(
              value,
              committed[index],
              `${names[client]} has committed ${value} at ${index + 1}, where ${committed[index]} was committed`,
            );
          });
        },
      },
    ],
    async check({ store }) {
      const terms = (await store.range({ start: 'led/', end: 'led0' })).keyValues.map(({ key }) => key.split('/')[1]);
      const twice = terms.find((term, index) => terms.indexOf(term) !== index);
      assert(twice === undefined, `led/${twice} has two leaders`);
    },
  };
}

export default ballots(true);

// After 100 ms, all have started and none has timed out. The timeouts of n0 and n1 expire while they are paused, so
// each stands for term 1 as it resumes, and n2 restarts in between. No entry of n0 reaches n2, whose log stays empty.
export const faults = {
  steps: [
    { partition: ['actor n0', 'actor n1'], for: '2s' },
    { at: '100ms', kill: 'actor n2', for: '700ms' },
    { at: '100ms', pause: 'actor n0', for: '800ms' },
    { at: '100ms', pause: 'actor n1', for: '1s' },
    { when: 'actor n2 sends tell voted', partition: ['actor n0', 'actor n2'], oneWay: true, for: '1s' },
    { when: 'actor n2 sends tell voted', at: '50ms', kill: 'actor n2', for: '10ms' },
  ],
};
export const symptom = /has two leaders|has committed/;
export const cause = [/kill[^]*@voted/];
