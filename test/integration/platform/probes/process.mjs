import { createRequire } from 'node:module';
import imported from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { codeOf } from './tools.mjs';

export default {
  arguments: () => [process.argv[1].endsWith('main.mjs'), process.argv.slice(2)],
  environment: () => Object.assign(process.env, { NUMBER: 1 }).NUMBER,
  identity: () => [
    imported === process,
    globalThis.process === process,
    String(process),
    process.on('x', () => {}) === process,
  ],
  builtIns: async () => createRequire(import.meta.url)('fs') === (await import('node:fs')).default,
  async 'order of tasks'() {
    const seen = [];
    await new Promise((resolve) =>
      setTimeout(() => {
        setTimeout(resolve, 20);
        setImmediate(() => seen.push('immediate'));
        queueMicrotask(() => seen.push('microtask'));
        process.nextTick(() => seen.push('tick'));
      }),
    );
    return seen;
  },
  'own signal': () =>
    new Promise((resolve) => {
      void sleep(60_000);
      process.once('SIGHUP', (...args) => resolve(args)).kill(process.pid, 'SIGHUP');
    }),
  'unknown signal': () => codeOf(() => process.kill(process.pid, 'SIGNONE')),
};
