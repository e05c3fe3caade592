import { createHook } from 'node:async_hooks';
import channels from 'node:diagnostics_channel';
import { EventEmitter } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import { createRequire } from 'node:module';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { inspect } from 'node:util';
import v8 from 'node:v8';
import vm from 'node:vm';
import { host, listening } from './tools.mjs';

const require = createRequire(import.meta.url);

export default {
  identities: () => [
    require('node:path').posix === require('node:path/posix'),
    require('node:util').types === require('node:util/types'),
    require('node:timers').promises === require('node:timers/promises'),
    require('node:events') === EventEmitter,
    require('node:perf_hooks').PerformanceObserver === PerformanceObserver,
    http.createServer().constructor === http.Server,
  ],
  inspectedDates: () => inspect({ at: new Date(0), later: new (class Later extends Date {})(1) }),
  async channels() {
    const seen = [];
    for (const name of ['undici:request:create', 'http.server.request.start', 'tracing:own:end'])
      channels.subscribe(name, (_, channel) => seen.push(channel));
    const port = await listening(http.createServer((_, response) => response.end()));
    await fetch(`http://${host}:${port}`);
    channels.tracingChannel('own').traceSync(() => {});
    return [seen, channels.hasSubscribers('other'), channels.channel('own') instanceof channels.Channel];
  },
  async warnings() {
    const seen = [];
    const listener = ({ name, message, code }) => message.startsWith('own') && seen.push([name, message, code]);
    process.on('warning', listener);
    // The log of a pod would have these lines, with another PID.
    const { write } = process.stderr;
    process.stderr.write = () => true;
    process.emitWarning('own text');
    process.emitWarning('own options', { type: 'LampWarning', code: 'LAMP' });
    process.emitWarning(new RangeError('own error'));
    const old = require('node:util').deprecate((number) => number + 1, 'own function', 'OLD');
    seen.push(old(old(1)));
    await new Promise((resolve) => setImmediate(resolve));
    process.off('warning', listener);
    process.stderr.write = write;
    return seen;
  },
  'async hooks'() {
    const types = [];
    const hook = createHook({ init: (_, type) => types.push(type) }).enable();
    process.nextTick(() => {});
    hook.disable();
    return types;
  },
  'observer of marks': () =>
    new Promise((resolve) => {
      const names = (list) => resolve(list.getEntries().map(({ name }) => name));
      new PerformanceObserver(names).observe({ entryTypes: ['mark'] });
      performance.mark('first');
      performance.measure('unobserved');
      performance.mark('second');
    }),
  async 'observer of sessions'() {
    const port = await listening(http2.createServer());
    return new Promise((resolve) => {
      new PerformanceObserver((list) => resolve(list.getEntries()[0].name)).observe({ type: 'http2' });
      const session = http2.connect(`http://${host}:${port}`, () => session.close());
    });
  },
  measurements() {
    const delay = monitorEventLoopDelay();
    const { used_heap_size: used, heap_size_limit: limit } = v8.getHeapStatistics();
    return [
      used < limit,
      Object.keys(performance.eventLoopUtilization()),
      delay.enable(),
      delay.enable(),
      delay.disable(),
    ];
  },
  contexts() {
    const sandbox = { given: 1 };
    const times = vm.runInNewContext('added = given; [Date.now(), new Date().getTime()]', sandbox);
    return [sandbox, times.map((time) => Math.abs(time - Date.now()) < 60_000)];
  },
  'keys of a sandbox': () => Reflect.ownKeys(vm.createContext({ given: 1 })),
  'promise hooks'() {
    let count = 0;
    const stop = v8.promiseHooks.onInit(() => (count += 1));
    void Promise.resolve();
    stop();
    return count;
  },
  async 'broadcast channel'() {
    const [sender, receiver] = [new BroadcastChannel('probe'), new BroadcastChannel('probe')];
    sender.postMessage({ lamp: 'on' });
    const { data } = await new Promise((resolve) => (receiver.onmessage = resolve));
    for (const channel of [sender, receiver]) channel.close();
    return data;
  },
  Temporal: () => Math.abs((globalThis.Temporal?.Now.instant().epochMilliseconds ?? Date.now()) - Date.now()) < 60_000,
};
