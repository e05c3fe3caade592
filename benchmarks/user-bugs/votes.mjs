// Three actors elect a leader as in Raft, and keep their term and vote in the store.
// Bug: a restarted node restores its term, but not its vote. So it can vote for two candidates in one term.
// Cause: the trace shows a kill, and then a vote.
import { defineActor, isAbsent, putKey, textOf, valueIs } from 'threemaster';
import { keys$, never } from 'threemaster/lab';

const names = ['n0', 'n1', 'n2'];

/** Begins an incarnation. From then on, the store refuses the late writes of earlier ones. */
async function claimEpoch(store, name) {
  const key = `epoch/${name}`;
  const epoch = String(Math.random());
  const putIf = (compare, put) => store.transaction({ compares: [compare], success: [put], failure: [] });
  for (;;) {
    const former = await store.get(key);
    const { succeeded } = await putIf(former ? valueIs(key, textOf(former)) : isAbsent(key), putKey(key, epoch));
    if (succeeded) return { put: (...entry) => putIf(valueIs(key, epoch), putKey(...entry)) };
  }
}

const node = defineActor(import.meta.url, async ({ name, args: { hasBug }, actor, store }) => {
  const peers = names.filter((peer) => peer !== name);
  const key = `state/${name}`;
  let term = 0;
  let votedFor;
  let role = 'follower';
  let timer;
  const epoch = await claimEpoch(store, name);
  const stored = await store.get(key);
  if (stored) ({ term, votedFor } = JSON.parse(textOf(stored)));
  if (hasBug) votedFor = undefined;
  const save = () => epoch.put(key, JSON.stringify({ term, votedFor }));
  function resetTimer() {
    clearTimeout(timer);
    timer = setTimeout(() => actor(name).tell('timeout'), 150 + Math.random() * 150);
  }
  function isCurrent(message) {
    if (message.term > term) [term, votedFor, role] = [message.term, undefined, 'follower'];
    return message.term === term;
  }
  function beat() {
    for (const peer of role === 'leader' ? peers : []) actor(peer).tell('heartbeat', { term });
  }
  resetTimer();
  setInterval(beat, 50);
  return {
    concurrency: 1,
    tells: {
      async timeout() {
        resetTimer();
        if (role === 'leader') return;
        [term, votedFor, role] = [term + 1, name, 'candidate'];
        await save();
        for (const peer of peers) actor(peer).tell('requestVote', { term, name });
      },
      async requestVote(request) {
        if (!isCurrent(request) || (votedFor ?? request.name) !== request.name) return;
        votedFor = request.name;
        resetTimer();
        await save();
        actor(votedFor).tell('vote', { term }); // @vote
      },
      vote(vote) {
        if (!isCurrent(vote) || role !== 'candidate') return;
        role = 'leader';
        store.put(`leader/${term}`, name).catch(() => {});
        beat();
      },
      heartbeat(request) {
        if (!isCurrent(request)) return;
        role = 'follower';
        resetTimer();
      },
    },
    asks: { role: () => role },
  };
});

export function votes(hasBug) {
  const leaders = new Map();
  function isSecondLeader({ key, value }) {
    if (!leaders.has(key)) leaders.set(key, value);
    return leaders.get(key) !== value;
  }
  return {
    kubernetes: false,
    seconds: 3,
    async setup(cluster) {
      for (const name of names) await cluster.spawn(name, node, { args: { hasBug } });
    },
    workloads: [{ rate: 2, run: ({ cluster, random }) => cluster.actor(random.pick(names)).ask('role') }],
    invariants: (cluster) => ({ 'a term has one leader': never(keys$(cluster, 'leader/'), isSecondLeader) }),
  };
}

export default votes(true);

// After 100 ms, all have started and none has timed out. The timeouts of n0 and n1 expire while they are paused, so
// each stands for term 1 as it resumes, and n2 restarts in between.
export const faults = {
  steps: [
    { partition: ['actor n0', 'actor n1'], for: '2s' },
    { at: '100ms', kill: 'actor n2', for: '400ms' },
    { at: '100ms', pause: 'actor n0', for: '500ms' },
    { at: '100ms', pause: 'actor n1', for: '800ms' },
    { when: 'actor n2 sends tell vote', at: '20ms', kill: 'actor n2', for: '10ms' },
  ],
};
export const symptom = /a term has one leader/;
export const cause = [/kill[^]*@vote/];
