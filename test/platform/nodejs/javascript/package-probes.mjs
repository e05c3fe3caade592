/**
 * Uses popular packages as their manuals do. Each probe asserts what its package promises, and returns the values that
 * came from a clock, from chance or from the state of the package.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Mutex, withTimeout } from 'async-mutex';
import retry from 'async-retry';
import Bluebird from 'bluebird';
import Bottleneck from 'bottleneck';
import { ExponentialBackoff, handleAll, retry as retryPolicy } from 'cockatiel';
import dayjs from 'dayjs';
import _ from 'lodash';
import { LRUCache } from 'lru-cache';
import { nanoid } from 'nanoid';
import NodeCache from 'node-cache';
import CircuitBreaker from 'opossum';
import pLimit from 'p-limit';
import PQueue from 'p-queue';
import pRetry from 'p-retry';
import pThrottle from 'p-throttle';
import pTimeout from 'p-timeout';
import pino from 'pino';
import { defineActor } from 'threemaster';
import { monotonicFactory } from 'ulid';
import { v4, v7, validate } from 'uuid';
import { createActor, createMachine, toPromise } from 'xstate';

const never = () => new Promise(() => {});

function failingTwice() {
  const times = [];
  return async () => {
    if (times.push(Date.now()) <= 2) throw new Error('not yet');
    return times;
  };
}

/** Node.js can fire a timer a little early by the wall clock. */
async function takes(leastMs, work) {
  const startMs = Date.now();
  const result = await work();
  assert(Date.now() - startMs >= leastMs - 3, `it took ${Date.now() - startMs} ms instead of ${leastMs}`);
  return [result, Date.now()];
}

export const probes = {
  lodash: () => takes(20, () => new Promise((end) => _.debounce(end, 20)([_.uniqueId(), _.random(1e9), _.now()]))),
  uuid: () => [v4(), v7()].map((id) => (assert(validate(id)), id)),
  nanoid: () => [nanoid(), nanoid(100)],
  ulid: () => monotonicFactory()(),
  dayjs: () => takes(10, () => sleep(10).then(() => dayjs().add(1, 'day').toISOString())),
  'p-retry': () => takes(15, () => pRetry(failingTwice(), { minTimeout: 5, randomize: true })),
  'async-retry': () => takes(15, () => retry(failingTwice(), { minTimeout: 5 })),
  cockatiel() {
    const backoff = new ExponentialBackoff({ initialDelay: 5 });
    return retryPolicy(handleAll, { maxAttempts: 3, backoff }).execute(failingTwice());
  },
  'p-queue': () => takes(20, () => new PQueue({ interval: 10, intervalCap: 1 }).addAll([1, 2, 3].map(() => Date.now))),
  'p-limit': () => takes(20, () => pLimit(1).map([10, 10], (ms) => sleep(ms).then(Date.now))),
  'p-throttle': () => takes(20, () => Promise.all([1, 2, 3].map(pThrottle({ limit: 1, interval: 10 })(Date.now)))),
  'p-timeout': () => takes(10, () => assert.rejects(pTimeout(never(), { milliseconds: 10 }))),
  bluebird: () => takes(10, () => assert.rejects(Bluebird.delay(60_000).timeout(10))),
  async 'async-mutex'() {
    const mutex = withTimeout(new Mutex(), 10);
    await mutex.acquire();
    return takes(10, () => assert.rejects(mutex.acquire()));
  },
  bottleneck() {
    const limiter = new Bottleneck({ minTime: 10 });
    return takes(20, () => Promise.all([1, 2, 3].map(() => limiter.schedule(async () => Date.now()))));
  },
  async 'lru-cache'() {
    const cache = new LRUCache({ ttl: 10, ttlAutopurge: true }).set('key', 1);
    while (cache.size > 0) await sleep(3);
    return performance.now();
  },
  'node-cache'() {
    const cache = new NodeCache({ checkperiod: 0.005 });
    const expired = () => new Promise((end) => cache.on('expired', end).set('key', 1, 0.01));
    return takes(10, expired).finally(() => cache.close());
  },
  async opossum() {
    const breaker = new CircuitBreaker(never, { timeout: 5, resetTimeout: 10 });
    const reopened = () => new Promise((end) => breaker.on('halfOpen', end).fire().catch(String));
    return takes(15, reopened).finally(() => breaker.shutdown());
  },
  pino: () => new Promise((write) => pino({ base: null }, { write }).info('hello')),
  xstate() {
    const states = { waiting: { after: { 10: 'done' } }, done: { type: 'final' } };
    const machine = createActor(createMachine({ initial: 'waiting', states }));
    return takes(10, () => toPromise(machine.start()).then(() => machine.sessionId));
  },
};

export default defineActor(import.meta.url, () => ({
  asks: { probe: (name) => probes[name]() },
  tells: {
    /** Crashes while each package has work under way. */
    crash() {
      for (const probe of Object.values(probes)) void probe();
      throw new Error('crash');
    },
  },
}));
