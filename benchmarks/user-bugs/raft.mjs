// Three actors replicate a log with Raft, and keep their term, vote and log in the store.
// Bug: a voter compares only the lengths of the logs, and not their last terms. So a deposed leader that has collected
// entries in a minority can be elected, and overwrites committed ones.
// Cause: the trace shows a partition, then a request for votes, and then a vote.
import assert from 'node:assert/strict';
import { defineActor } from 'threemaster';

const names = ['n0', 'n1', 'n2'];

const node = defineActor(import.meta.url, async ({ name, args: { hasBug }, actor, store }) => {
  const peers = names.filter((peer) => peer !== name);
  const stored = await store.get(`raft/${name}`);
  let saved = stored ? new TextDecoder().decode(stored.value) : '{"term":0,"log":[]}';
  let { term, votedFor, log } = JSON.parse(saved);
  let role = 'follower';
  let commit = 0;
  let next = {};
  let timer;
  const termAt = (length) => log[length - 1]?.term ?? 0;
  async function save() {
    const state = JSON.stringify({ term, votedFor, log });
    if (state !== saved) await store.put(`raft/${name}`, state);
    saved = state;
  }
  function resetTimer() {
    clearTimeout(timer);
    timer = setTimeout(() => actor(name).tell('timeout'), 200 + Math.random() * 200);
  }
  function isCurrent(message) {
    if (message.term > term) [term, votedFor, role] = [message.term, undefined, 'follower'];
    return message.term === term;
  }
  function replicate() {
    const durable = JSON.parse(saved).log;
    for (const peer of role === 'leader' ? peers : []) {
      const after = next[peer];
      actor(peer).tell('append', {
        term,
        entries: durable.slice(after),
        after,
        afterTerm: termAt(after),
        commit,
        name,
      });
    }
  }
  resetTimer();
  setInterval(replicate, 70);
  return {
    concurrency: 1,
    tells: {
      async timeout() {
        resetTimer();
        if (role === 'leader') return;
        [term, votedFor, role] = [term + 1, name, 'candidate'];
        await save();
        const request = { term, length: log.length, lastTerm: termAt(log.length), name };
        for (const peer of peers) actor(peer).tell('requestVote', request); // @request
      },
      async requestVote(request) {
        const newer = hasBug ? 0 : request.lastTerm - termAt(log.length);
        if (!isCurrent(request) || votedFor || (newer || request.length - log.length) < 0) return;
        votedFor = request.name;
        resetTimer();
        await save();
        actor(votedFor).tell('vote', { term }); // @vote
      },
      vote(vote) {
        if (!isCurrent(vote) || role !== 'candidate') return;
        role = 'leader';
        next = Object.fromEntries(peers.map((peer) => [peer, log.length]));
        replicate();
      },
      async append(request) {
        const { after, afterTerm, entries } = request;
        if (!isCurrent(request)) return;
        role = 'follower';
        resetTimer();
        const ok = termAt(after) === afterTerm;
        if (ok && entries.some((entry, index) => entry.term !== termAt(after + index + 1)))
          log = [...log.slice(0, after), ...entries];
        const length = ok ? after + entries.length : 0;
        commit = Math.max(commit, Math.min(request.commit, length));
        await save();
        actor(request.name).tell('appended', { term, length, name });
      },
      appended(reply) {
        if (!isCurrent(reply) || role !== 'leader') return;
        next[reply.name] = reply.length;
        if (termAt(reply.length) === term) commit = Math.max(commit, reply.length);
      },
    },
    asks: {
      async propose(value) {
        if (role === 'leader') log.push({ term, value });
        await save();
        return log.slice(0, commit).map((entry) => entry.value);
      },
    },
  };
});

export function raft(hasBug) {
  const committed = [];
  let count = 0;
  async function propose({ cluster }) {
    const name = names[Math.floor(Math.random() * names.length)];
    count += 1;
    const values = await cluster.actor(name).ask('propose', `value-${count}`, { timeoutMs: 200 });
    for (const [index, value] of values.entries()) {
      committed[index] ??= value;
      assert(value === committed[index], `${name} has committed ${value} in place of ${committed[index]}`);
    }
  }
  return {
    kubernetes: false,
    seconds: 4,
    async setup(cluster) {
      for (const name of names) await cluster.spawn(name, node, { args: { hasBug } });
    },
    workloads: [{ run: propose, clients: 2, rate: 20 }],
  };
}

export default raft(true);

export const seconds = 12;
const others = ['actor n1', 'actor n2'];
export const faults = {
  steps: [
    // The timeout of n0 expires first, so it leads.
    { at: '100ms', kill: others, for: '400ms' },
    { at: '100ms', pause: 'actor n0', for: '500ms' },
    // It collects entries alone for seven seconds, and the others commit theirs in the last two.
    { at: '900ms', partition: ['actor n0', others], for: '7s' },
    { at: '900ms', kill: others, for: '5s' },
    // Only n0 can win an election against n1, whose log is shorter.
    { at: '7800ms', kill: 'actor n1', for: '200ms' },
    { at: '7800ms', kill: 'actor n2', for: '4s' },
  ],
};
export const symptom = /has committed .* in place of/;
export const cause = [/partition begins[^]*@request[^]*@vote/];
