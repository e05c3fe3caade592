/** An actor that takes nothing from its context. */
import crypto, { randomBytes, randomFill, randomInt, randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { defineActor } from 'threemaster';
import { play, playRepeating } from './timer-script.mjs';

const clocks = {
  date: () => Date.now(),
  newDate: () => new Date().getTime(),
  performance: () => performance.now(),
  hrtime: () => process.hrtime()[0] * 1e3 + process.hrtime()[1] / 1e6,
  bigint: () => Number(process.hrtime.bigint()) / 1e6,
  uptime: () => process.uptime() * 1e3,
};

const child = defineActor(import.meta.url, ({ args }) => {
  const channel = new BroadcastChannel(args).unref();
  let ticks = 0;
  setInterval(() => channel.postMessage((ticks += 1)), 5);
  return { asks: { ticks: () => ticks } };
});

export default defineActor(import.meta.url, ({ spawn }) => ({
  asks: {
    play,
    playRepeating,
    spawnChild: (channel) => spawn('child', child, { args: channel }),
    now: () => Date.now(),
    exit: () => process.exit(3),
    nativeGlobals: () => [Date, Math.random, Date.now].map((each) => `${each}`.includes(each.name)),
    async elapsed(durationMs) {
      const before = Object.values(clocks).map((read) => read());
      await new Promise((resolve) => AbortSignal.timeout(durationMs).addEventListener('abort', resolve));
      return Object.values(clocks).map((read, index) => Math.round((read() - before[index]) / 10) * 10);
    },
    async spin(durationMs) {
      const startMs = performance.now();
      while (performance.now() < startMs + durationMs);
      await sleep(10);
      return performance.now() - startMs;
    },
    async yieldUntil(durationMs) {
      for (const endMs = Date.now() + durationMs; Date.now() < endMs;) await new Promise(setImmediate);
    },
    draw: async () => [
      Math.random(),
      randomUUID(),
      globalThis.crypto.randomUUID(),
      randomInt(1e9),
      randomBytes(8).toString('hex'),
      (await promisify(randomBytes)(8)).toString('hex'),
      (await promisify(randomFill)(Buffer.alloc(8), 2, 4)).toString('hex'),
      crypto.getRandomValues(new Uint32Array(2)).join(),
    ],
    read: async () => (await readFile(import.meta.filename)).length,
  },
}));
