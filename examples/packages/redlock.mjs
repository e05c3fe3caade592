// Two workers share a lock of redlock 5.0.0-beta.2. docs/guides/published-packages.md explains the failure.
//   npm install --save-dev --save-exact redlock@5.0.0-beta.2
//   npx threemaster lab fuzz redlock.mjs --failures 1
import assert from 'node:assert/strict';
import Redlock from 'redlock';
import { defineActor } from 'threemaster';

const servers = ['redis-0', 'redis-1', 'redis-2'];

/** Stands in for a Redis server with one key, and has a handler for each Lua script of the package. */
const redis = defineActor(import.meta.url, () => {
  let key = { value: null, untilMs: 0 };
  function replace(expected, value, ttlMs) {
    if ((key.untilMs > performance.now() ? key.value : null) !== expected) return 0;
    key = { value, untilMs: performance.now() + ttlMs };
    return 1;
  }
  return {
    asks: {
      acquire: ({ value, ttlMs }) => replace(null, value, ttlMs),
      extend: ({ value, ttlMs }) => replace(value, value, ttlMs),
      release: ({ value }) => replace(value, null, 0),
    },
  };
});

const worker = defineActor(import.meta.url, ({ actor, sleep }) => {
  const clients = servers.map((server) => ({
    evalsha(hash, _keyCount, [_key, value, ttlMs]) {
      const type = ['acquire', 'extend', 'release'].find((name) => redlock.scripts[`${name}Script`].hash === hash);
      return actor(server).ask(type, { ttlMs, value }, { timeoutMs: 2_000 });
    },
  }));
  const settings = { retryCount: 3, retryDelay: 50, retryJitter: 20, automaticExtensionThreshold: 200 };
  const redlock = new Redlock(clients, settings);
  /** Resolves with the times at which the signal said that this worker holds the lock. */
  async function work() {
    const times = [];
    async function routine(signal) {
      while (times.length < 16 && !signal.aborted) {
        times.push(Date.now());
        await sleep(50);
      }
    }
    // The lock can be taken, or a majority of the servers unreachable.
    await redlock.using(['job'], 500, routine).catch(() => {});
    return times.length === 0 ? null : { fromMs: times[0], untilMs: times.at(-1) };
  }
  return { asks: { work } };
});

const spans = [];

async function run({ cluster, client }) {
  const name = `worker-${client}`;
  const span = await cluster.actor(name).ask('work');
  if (span === null) return;
  for (const other of spans) {
    const sharedMs = Math.min(span.untilMs, other.untilMs) - Math.max(span.fromMs, other.fromMs);
    assert(sharedMs <= 0, `${name} and ${other.name} both held the lock for ${sharedMs} ms`);
  }
  spans.push({ name, ...span });
}

export default {
  kubernetes: false,
  seconds: 3,
  // The algorithm assumes servers that keep their keys, sane clocks, and holders that are not paused.
  excludeFaults: ['kill', 'pause', 'slow', 'skewClock', 'driftClock'],
  async setup(cluster) {
    for (const name of servers) await cluster.spawn(name, redis);
    for (const name of ['worker-0', 'worker-1']) await cluster.spawn(name, worker);
  },
  workloads: [{ run, clients: 2, rate: 6 }],
};
