/** What a simulated process does to built-in modules reaches no other pod, and nothing of the machine reaches it. */
import { execFileSync } from 'node:child_process';
import { hasSubscribers } from 'node:diagnostics_channel';
import { EventEmitter } from 'node:events';
import { ReadStream } from 'node:fs';
import http from 'node:http';
import { builtinModules } from 'node:module';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { inspect } from 'node:util';
import { receiveMessageOnPort } from 'node:worker_threads';
import { expect, onTestFinished, test, vi } from 'vitest';
import { globalTable, moduleTable } from '../../../../../src/additions/node-pods/simulated-nodejs/built-in-table.ts';
import { Cluster } from '../../../../../src/index.ts';
import { temporaryProject } from '../../../../platform/io/user-modules/projects.ts';
import { podLog } from '../../../../support/pod-log.ts';

/** Runs each program to its end, one after the other in one cluster, and returns their logs. */
async function logsOf(...programs: readonly string[]): Promise<readonly string[]> {
  const folder = temporaryProject(Object.fromEntries(programs.map((source, index) => [`p${index}.cjs`, source])));
  const images = Object.fromEntries(programs.map((_, index) => [`p${index}`, join(folder, `p${index}.cjs`)]));
  await using cluster = await Cluster.start({
    masters: 1,
    nodes: 1,
    runtime: 'worker',
    images,
    simulated: { seed: 1 },
  });
  const logs = [];
  for (const name of Object.keys(images)) {
    const spec = { restartPolicy: 'Never', containers: [{ name, image: name }] };
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
    await cluster.waitFor(`pod/${name}`, ({ status }) => /Succeeded|Failed/.test(status.phase));
    logs.push((await podLog(cluster, name)).trim());
  }
  return logs;
}

test('the table has each built-in module and global of this Node.js', () => {
  expect(builtinModules.filter((name) => !moduleTable.has(name.replace('node:', '')))).toEqual([]);
  const file = join(
    temporaryProject({ 'list.mjs': 'console.log(...Object.getOwnPropertyNames(globalThis))' }),
    'list.mjs',
  );
  const globals = execFileSync(process.execPath, [file], { encoding: 'utf8', env: {} }).trim().split(' ');
  expect(globals.filter((name) => !globalTable.has(name))).toEqual([]);
});

test('wrappers and subscribers see only their own container, and end with it', async () => {
  const tracer = `
    const http = require('node:http');
    const seen = [];
    const { get } = http;
    const { emit } = http.Server.prototype;
    http.get = (...args) => (seen.push('get'), get(...args));
    function value(event, ...args) {
      if (event === 'request') console.log('emit');
      return emit.call(this, event, ...args);
    }
    Object.defineProperty(http.Server.prototype, 'emit', { value, configurable: true, writable: true });
    require('node:diagnostics_channel').subscribe('http.server.request.start', () => console.log('channel'));
    require('node:events').defaultMaxListeners = 77;
    BigInt.prototype.toJSON = () => 'changed';
    http.createServer((_, response) => response.end()).listen(80, () =>
      http.get('http://localhost', () => (console.log(...seen), process.exit())));`;
  const { get } = http;
  expect(await logsOf(tracer, tracer)).toEqual(['channel\nemit\nget', 'channel\nemit\nget']);
  expect(http.get).toBe(get);
  expect(Object.hasOwn(http.Server.prototype, 'emit')).toBe(false);
  expect(hasSubscribers('http.server.request.start')).toBe(false);
  expect(EventEmitter.defaultMaxListeners).not.toBe(77);
  expect('toJSON' in BigInt.prototype).toBe(false);
});

test('measurements and new contexts repeat with the seed', async () => {
  const program = `
    const v8 = require('node:v8');
    const vm = require('node:vm');
    const chance = '[Math.random(), Date.now(), new Date()]';
    console.log(JSON.stringify([
      v8.getHeapStatistics(), v8.getHeapSpaceStatistics(), v8.getHeapCodeStatistics(), process.resourceUsage(),
      performance.eventLoopUtilization(), performance.nodeTiming, process.availableMemory(),
      vm.runInNewContext(chance), new vm.Script(chance).runInNewContext(), vm.runInContext(chance, vm.createContext()),
    ]));`;
  const [first] = await logsOf(program);
  expect(JSON.parse(first)).toHaveLength(10);
  expect(await logsOf(program)).toEqual([first]);
});

test('a UUID of version 7 has the simulated time, and repeats with the seed', async () => {
  const program = "console.log(require('node:crypto').randomUUIDv7(), Date.now())";
  const [first] = await logsOf(program);
  const [uuid, nowMs] = first.split(' ');
  expect(uuid).toMatch(/^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  expect(Number.parseInt(uuid.slice(0, 13).replace('-', ''), 16)).toBe(Number(nowMs));
  expect(await logsOf(program)).toEqual([first]);
});

test('calls that would reach the machine or the objects of the cluster are refused', async () => {
  const calls = [
    "require('node:v8').writeHeapSnapshot()",
    "new (require('node:wasi').WASI)({ version: 'preview1' })",
    "require('node:trace_events').createTracing({ categories: ['node'] })",
    "new (require('node:sqlite').Database)(':memory:')",
    "new (require('node:net').BoundSocket)({ host: '127.0.0.1' })",
    "require('node:zlib').ZipFile.openSync('a.zip')",
    "require('node:zlib').zipFiles([])",
    "require('node:util').debounce(() => {}, 1)",
    "require('node:util').throttle(() => {}, 1, 1)",
    "process.binding('fs').existsSync('.')",
    'process.report.writeReport()',
    "Object.defineProperty(Object.prototype, 'type', { get() {} })",
    "sessionStorage.setItem('lamp', 'on')",
  ];
  const program = calls.map((call) => `try { ${call} } catch ({ code }) { console.log(code) }`).join('\n');
  expect(await logsOf(program)).toEqual([calls.map(() => 'ERR_NOT_SIMULATED').join('\n')]);
});

test('the events and warnings of a pod reach its own listeners and log, and not the process of the test', async () => {
  const heard = vi.fn();
  process.on('lamp', heard).on('warning', heard);
  onTestFinished(() => void process.off('lamp', heard).off('warning', heard));
  const [log] = await logsOf(`process.on('lamp', console.log).emit('lamp', 'on'); process.emitWarning('hot');`);
  expect(log).toBe('on\n(node:1) Warning: hot');
  expect(heard).not.toHaveBeenCalled();
});

test('a member that is added only if it is missing works in each container, and ends with the run', async () => {
  const program = `const { prototype } = require('node:stream').Readable;
    if (!('lamp' in prototype)) prototype.lamp = () => 'on';
    console.log(process.stdin.lamp());`;
  expect(await logsOf(program, program)).toEqual(['on', 'on']);
  expect('lamp' in Readable.prototype).toBe(false);
});

test('a reset of the event loop delay leaves a number, and a sandbox can be a proxy', async () => {
  const program = `const delay = require('node:perf_hooks').monitorEventLoopDelay();
    delay.enable();
    delay.reset();
    const sandbox = new Proxy({ a: 1 }, { has: (own, key) => key in own, get: (own, key) => own[key] });
    console.log(delay.mean > 0, require('node:vm').runInNewContext('a', sandbox));`;
  expect(await logsOf(program)).toEqual(['true 1']);
});

test('late changes of shared objects end with the run, and those of the test stay', async () => {
  const program = `const http = require('node:http');
    Object.defineProperty(Array.prototype, 'lamp', { value: () => 'defined again' });
    setTimeout(() => {
      Set.prototype.lamp = () => 'late';
      Uint8Array.prototype.lamp = () => 'typed';
      http.STATUS_CODES[200] = 'Fine';
      require('node:util').inspect.defaultOptions.depth = 77;
      require('node:fs').ReadStream.prototype.open = () => {};
      console.log([].lamp());
    }, 10);`;
  const { open } = ReadStream.prototype as { open?: unknown };
  // The changes of pods are undone when the last open cluster stops.
  const other = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', simulated: { seed: 1 } });
  const logs = await logsOf(program, program);
  const lamp = (): string => 'of the test';
  Reflect.defineProperty(Map.prototype, 'lamp', { value: lamp, configurable: true });
  onTestFinished(() => void Reflect.deleteProperty(Map.prototype, 'lamp'));
  await other.stop();
  expect(logs).toEqual(['defined again', 'defined again']);
  expect([[], new Set(), new Uint8Array(), new Map()].map((each) => 'lamp' in each)).toEqual([
    false,
    false,
    false,
    true,
  ]);
  expect([http.STATUS_CODES[200], inspect.defaultOptions.depth]).toEqual(['OK', 2]);
  expect(Reflect.get(ReadStream.prototype, 'open')).toBe(open);
});

test('a pod has its own broadcast channels and error capture, and cannot set flags or name servers', async () => {
  const outside = new BroadcastChannel('lamp');
  onTestFinished(() => outside.close());
  const program = `const channel = new BroadcastChannel('lamp');
    channel.postMessage('of the pod');
    channel.close();
    process.setUncaughtExceptionCaptureCallback(() => {});
    require('node:v8').setFlagsFromString('--expose-gc');
    const dns = require('node:dns');
    dns.setServers(['127.0.0.1:5353']);
    dns.resolve4('kubernetes.default.svc.cluster.local', (error) => console.log(error?.code));`;
  expect(await logsOf(program)).toEqual([
    '(node:1) Warning: a pod in simulation ignores the V8 flags --expose-gc\nERR_NOT_SIMULATED',
  ]);
  expect(receiveMessageOnPort(outside as never)).toBeUndefined();
  expect(process.hasUncaughtExceptionCaptureCallback()).toBe(false);
});

test('the umask of a pod applies to its own files only', async () => {
  const program = `const fs = require('node:fs');
    const former = process.umask('077');
    fs.mkdirSync('/tmp/folder');
    fs.writeFileSync('/tmp/file', '');
    const modes = [former, fs.statSync('/tmp/folder').mode, fs.statSync('/tmp/file').mode];
    console.log(modes.map((mode) => (mode & 0o777).toString(8)).join());`;
  expect(await logsOf(program, program)).toEqual(['22,700,600', '22,700,600']);
});

test('a pod that deletes a timer function leaves that of others alone', async () => {
  const logs = await logsOf('delete globalThis.setImmediate;', "setImmediate(console.log, 'called');");
  expect(logs).toEqual(['', 'called']);
});

test('sessions of HTTP/2 without a reference let a pod end', async () => {
  const program = `const http2 = require('node:http2');
    const server = http2.createServer().on('session', (session) => session.unref());
    server.unref().listen(80, () => http2.connect('http://127.0.0.1', (session) => session.unref()));
    process.on('exit', (code) => console.log('exit', code));`;
  expect(await logsOf(program)).toEqual(['exit 0']);
});
