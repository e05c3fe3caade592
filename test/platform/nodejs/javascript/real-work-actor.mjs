/** An actor that uses what Node.js does outside of JavaScript. */
import { execFile } from 'node:child_process';
import crypto from 'node:crypto';
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { createReadStream, watch } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { uptime } from 'node:os';
import { buffer, text } from 'node:stream/consumers';
import { debounce, promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import zlib from 'node:zlib';
import { defineActor } from 'threemaster';

const data = Buffer.from(Array.from({ length: 50_000 }, (_, index) => index * index).join());
const emptyModule = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);
const hash = (bytes) => crypto.createHash('sha256').update(Buffer.from(bytes)).digest('hex');
const pbkdf2 = (rounds) => promisify(crypto.pbkdf2)('a', 'b', rounds, 8, 'sha256');
const ignore = () => {};

export const finite = {
  gzip: () => promisify(zlib.gzip)(data).then(promisify(zlib.gunzip)).then(hash),
  brotli: () => buffer(zlib.createBrotliCompress().end('abc')).then(hash),
  damaged: () => promisify(zlib.gunzip)(data).catch(({ code }) => code),
  webStream: () => buffer(new Blob([data]).stream().pipeThrough(new CompressionStream('gzip'))).then(hash),
  blob: () => text(new Blob(['a', 'b']).stream()),
  digest: () => crypto.subtle.digest('SHA-1', data).then(hash),
  scrypt: () => promisify(crypto.scrypt)('a', 'b', 8).then(hash),
  prime: () => promisify(crypto.checkPrime)(97n),
  async refused() {
    const key = await crypto.subtle.importKey('raw', new Uint8Array(16), 'AES-GCM', false, ['decrypt']);
    return crypto.subtle.decrypt({ name: 'AES-GCM', iv: new Uint8Array(12) }, key, data).catch(({ name }) => name);
  },
  wasm: () => WebAssembly.instantiate(emptyModule).then((result) => Object.keys(result)),
  badWasm: () => WebAssembly.compile(data).catch(({ name }) => name),
};

/** By the name of the call in the warning. `port` is that of a server of the test. */
export const escapes = {
  createSocket: () => createSocket('udp4').close(),
  listen: () =>
    createServer().listen(0, '127.0.0.1', function () {
      this.close();
    }),
  connect: (port) => connect(port, '127.0.0.1').destroy(),
  fetch: (port) => fetch(`http://127.0.0.1:${port}`).catch(ignore),
  lookup: () => lookup('localhost').catch(ignore),
  execFile: () => execFile(process.execPath, ['--version']),
  watch: () => watch(import.meta.filename).close(),
  'new Worker': () => new Worker('', { eval: true }),
  'new BroadcastChannel': () => new BroadcastChannel('escape').close(),
};

export const warned = {
  debounced: () => void debounce(function debounced() {}, 1)(),
  createReadStream: () => createReadStream(import.meta.filename).resume(),
  generateKeyPairSync: () => crypto.generateKeyPairSync('ed25519'),
};

export async function useLocks() {
  const { locks } = navigator;
  const order = [];
  const take = (name, options) =>
    locks.request('lock', options, (lock) => order.push(`${name} ${lock?.mode}`)).catch((error) => error.name);
  const abort = new AbortController();
  let robbed;
  await new Promise(
    (held) =>
      (robbed = locks.request('lock', { mode: 'shared' }, () => new Promise(() => held())).catch(({ name }) => name)),
  );
  await take('reader', { mode: 'shared' });
  await take('impatient', { ifAvailable: true });
  const waiting = [take('writer', {}), take('aborted', { signal: abort.signal }), take('wrong', { mode: 'other' })];
  abort.abort();
  await take('thief', { steal: true });
  return [await robbed, await Promise.all(waiting), order];
}

export default defineActor(import.meta.url, () => ({
  asks: {
    async finite(name) {
      const sinceMs = performance.now();
      return [await finite[name](), performance.now() - sinceMs];
    },
    leak: ([name, port]) => void { ...escapes, ...warned }[name](port),
    race: () => Promise.race([100_000, 1].map((rounds) => pbkdf2(rounds).then(() => rounds))),
    async hashUntilTimeout() {
      const signal = AbortSignal.timeout(2);
      while (!signal.aborted) await pbkdf2(1);
      return 'ended';
    },
    async clocks() {
      const seconds = new Intl.DateTimeFormat('en', { second: 'numeric' });
      const read = () => [
        seconds.format() * 1_000,
        seconds.formatToParts()[0].value * 1_000,
        performance.mark('read').startTime,
        new PerformanceMark('other').startTime,
        new Event('event').timeStamp,
        new File([], 'file').lastModified,
        uptime() * 1_000,
      ];
      const before = read();
      await new Promise((resolve) => setTimeout(resolve, 10_000));
      const passed = [
        performance.measure('sleep', 'read').duration,
        ...read().map((now, index) => now - before[index]),
      ];
      return [passed.map((ms) => Math.round(ms / 10) / 100), performance.getEntries().length];
    },
    useLocks,
    lead: () => new Promise((held) => navigator.locks.request('leader', () => new Promise(() => held('leads')))),
  },
}));
