import { createRequire } from 'node:module';
import imported from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { codeOf } from './tools.mjs';

export default {
  'own properties': () =>
    ['env', 'platform', 'versions', 'nextTick', 'hrtime'].map((name) => Object.keys(imported).includes(name)),
  'a clone of the environment': () =>
    [structuredClone(process.env), structuredClone({ all: [process.env] }).all[0], { ...process }.env].map(
      ({ FOLDER }) => FOLDER === process.env.FOLDER,
    ),
  'import() in generated code': async () => (await import('./generated.cjs')).default(),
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
  'invalid arguments': () =>
    Promise.all([
      codeOf(() => process.chdir(1)),
      codeOf(() => process.cpuUsage(1)),
      codeOf(() => Object.defineProperty(process.env, 'LAMP', { get: () => 'on' })),
      codeOf(() => process.setUncaughtExceptionCaptureCallback(1)),
    ]),
  timers() {
    const count = () => process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length;
    const before = count();
    const timer = setTimeout(() => {}, 700);
    const running = [timer.constructor.name, timer._idleTimeout, timer._destroyed, count() - before];
    return [running, timer.close()._destroyed, count() - before];
  },
  'an ES module has no names of CommonJS': () => [typeof require, typeof __dirname, typeof __filename, typeof module],
  async 'require of a top-level await'() {
    const required = () => codeOf(() => createRequire(import.meta.url)('./awaiting.mjs'));
    return [await required(), globalThis.hasAwaited, (await import('./awaiting.mjs')).default, await required()];
  },
};
