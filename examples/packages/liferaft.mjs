// Three nodes of @markwylde/liferaft 1.4.0 replicate a log over asks. docs/guides/published-packages.md explains the failure.
//   npm install --save-dev --save-exact @markwylde/liferaft@1.4.0 memdown@6.1.1
//   npx threemaster lab fuzz liferaft.mjs --failures 1
import Raft from '@markwylde/liferaft';
import Log from '@markwylde/liferaft/log.js';
import memdown from 'memdown';
import { defineActor } from 'threemaster';
import { keys$, never } from 'threemaster/lab';

const names = ['a', 'b', 'c'];

const node = defineActor(import.meta.url, ({ actor, name, store }) => {
  // The package leaves the transport to a subclass. `this` is the peer, and the packet can be a Promise.
  class Node extends Raft {
    async write(packet, done) {
      const reply = actor(this.address).ask('data', await packet, { timeoutMs: 300 });
      reply.then((result) => done(undefined, result), done);
    }
  }
  const raft = new Node(name, { Log, adapter: memdown, path: name });
  for (const peer of names) raft.join(peer);
  // Timeouts and stale terms are part of the protocol.
  raft.on('error', () => {});
  // The event `commit` lacks the index, so the test observes the log.
  const commit = raft.log.commit.bind(raft.log);
  raft.log.commit = async (index) => {
    store.put(`committed/${index}`, (await raft.log.get(index)).command).catch(() => {});
    return commit(index);
  };
  return {
    asks: {
      data: (packet) =>
        new Promise((resolve) => {
          raft.emit('data', packet, resolve);
          // Some packets get no reply.
          setTimeout(resolve, 20);
        }),
      async command(command) {
        if (raft.state === Raft.LEADER) await raft.command(command);
      },
    },
  };
});

const committed = new Map();
let commands = 0;

function isOverwritten({ key, value }) {
  if (!committed.has(key)) committed.set(key, value);
  return committed.get(key) !== value;
}

async function propose({ cluster }) {
  commands += 1;
  await Promise.allSettled(names.map((name) => cluster.actor(name).ask('command', `command-${commands}`)));
}

export default {
  kubernetes: false,
  seconds: 3,
  // The logs are in memory, so a restart would lose them.
  excludeFaults: ['kill', 'skewClock'],
  async setup(cluster) {
    for (const name of names) await cluster.spawn(name, node);
  },
  workloads: [{ run: propose, rate: 6 }],
  invariants: (cluster) => ({ 'a committed entry never changes': never(keys$(cluster, 'committed/'), isOverwritten) }),
};
