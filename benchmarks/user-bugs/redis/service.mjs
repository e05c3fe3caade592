// An ordinary service on `ioredis` and BullMQ. FEATURE chooses what it does, and BUG plants that feature's bug.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { hasBug } from '../services/serving.mjs';

const published = createRequire(`${process.env.PUBLISHED}/`);
const Redis = published('ioredis');
const ignore = () => {};
const connect = (options) => new Redis({ host: 'db', connectTimeout: 1000, ...options }).on('error', ignore);
/** The client sends no command twice, and gives up a silent connection. */
const atMostOnce = {
  enableOfflineQueue: false,
  autoResendUnfulfilledCommands: false,
  commandTimeout: 1500,
  socketTimeout: 1500,
};
const lostAmong = (ids, stored) => ids.filter((id) => !stored.includes(id)).map((id) => `lost ${id}`);

function lock() {
  const redis = connect(atMostOnce);
  const ifHeld = (call) => `if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call(${call}) end`;
  const read = async () => JSON.parse((await redis.get('cart')) ?? '[]');
  return {
    async add(id) {
      const token = randomUUID();
      while ((await redis.set('lock', token, 'PX', 500, 'NX')) === null) await sleep(50);
      const cart = JSON.stringify([...(await read()), id]);
      const written = hasBug
        ? await redis.set('cart', cart)
        : await redis.eval(ifHeld("'SET', KEYS[2], ARGV[2]"), 2, 'lock', 'cart', token, cart);
      await redis.eval(ifHeld("'DEL', KEYS[1]"), 1, 'lock', token);
      if (written === null) throw new Error('the lock has expired');
    },
    wrong: async (ids) => lostAmong(ids, await read()),
  };
}

function failover() {
  const redis = connect({
    ...atMostOnce,
    name: 'main',
    sentinels: [0, 1, 2].map((index) => ({ host: `sentinel-${index}.sentinel`, port: 26379 })),
    sentinelCommandTimeout: 500,
    updateSentinels: false,
    failoverDetector: true,
    reconnectOnError: ({ message }) => message.startsWith('READONLY'),
  });
  /** WAIT covers the writes of its own connection, so both are in one pipeline. */
  async function addToBoth(key, member) {
    const [[error], [, replicas]] = await redis.pipeline().sadd(key, member).wait(1, 200).exec();
    if (error || replicas !== 1) throw error ?? new Error('no replica has the write');
  }
  return {
    add: (id) => (hasBug ? redis.sadd('orders', id) : addToBoth('orders', id)),
    async wrong(ids) {
      // A former master keeps its orders until it learns of its successor, but it has no replica.
      await addToBoth('audits', randomUUID());
      return lostAmong(ids, await redis.smembers('orders'));
    },
  };
}

function job() {
  const { Queue, Worker } = published('bullmq');
  const redis = connect(atMostOnce);
  const queue = new Queue('refunds', { connection: connect({ socketTimeout: 1500 }) }).on('error', ignore);
  // The field is the idempotency key of a payout.
  const pay = ({ id }) => redis.hsetnx('payouts', hasBug ? randomUUID() : id, id);
  const connection = connect({ maxRetriesPerRequest: null, socketTimeout: 3000 });
  const options = { connection, drainDelay: 1, lockDuration: 2000, stalledInterval: 1000, maxStalledCount: 100 };
  new Worker('refunds', pay, options).on('error', ignore);
  return {
    add: (id) => queue.add('refund', {}, { jobId: id, attempts: 100, backoff: 500 }),
    async wrong(ids) {
      const payouts = await redis.hvals('payouts');
      const repeated = payouts.filter((id, index) => payouts.indexOf(id) < index);
      return [...repeated.map((id) => `paid_twice ${id}`), ...lostAmong(ids, payouts)];
    },
  };
}

const { add, wrong } = { lock, failover, job }[process.env.FEATURE]();

createServer(async ({ method, url }, response) => {
  const ids = url.slice('/things/'.length).split(',').filter(Boolean);
  try {
    response.end(JSON.stringify(method === 'POST' ? await add(ids[0]).then(() => ids) : await wrong(ids)));
  } catch (error) {
    response.writeHead(503).end(error.message);
  }
}).listen(80);
