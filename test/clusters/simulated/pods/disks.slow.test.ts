/** The disk model as a program meets it, through `node:fs`. test/runtime/sim/disk/transcripts has each outcome of the model itself. */

import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { violationsOf } from '../../../../src/lab/engine/core/violation.ts';
import { recordTrial } from '../../../../src/lab/engine/recorded-trial.ts';
import { traceOf as traceOfViolation } from '../../../../src/lab/replay/core/trace.ts';
import { replay, stress } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { decidePowerFailures } from '../../../support/power-failures.ts';
import { server, service, whenListening, withImages } from './services.ts';

const prelude = `import fs from 'node:fs'; import { once } from 'node:events';
  process.chdir('/data'); process.on('SIGTERM', () => process.exit());
  const read = (name) => fs.readFileSync(name, 'utf8');
  const copies = (name) => Array.from({ length: 30 }, (_, index) => name + index);
  const stay = () => setInterval(() => {}, 60_000);`;

async function start(modules: Record<string, string>, options: object = {}) {
  const programs = Object.entries(modules).map(([name, code]) => [name, `${prelude}\n${code}`]);
  const cluster = await Cluster.start({
    ...withImages(Object.fromEntries(programs)),
    simulated: { seed: 1 },
    ...options,
  });
  onTestFinished(() => cluster.stop());
  const run = async (name: string, volumes: Record<string, object> = { data: { emptyDir: {} } }) => {
    const names = Object.keys(volumes);
    const volumeMounts = names.map((each) => ({ name: each, mountPath: `/${each}` }));
    const containers = [{ name, image: name, volumeMounts }];
    const spec = { containers, volumes: names.map((each) => ({ name: each, ...volumes[each] })) };
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
    await cluster.waitFor(`pod/${name}`, 'Ready');
  };
  const logAfter = async (durationMs: number, name = 'app') => {
    await cluster.sleep(durationMs);
    return (await cluster.podLog(`pod/${name}`)).trimEnd();
  };
  const losePower = async () => {
    await cluster.kill('node-0');
    await cluster.restart('node-0');
  };
  return { cluster, run, logAfter, losePower };
}

test('each way to sync keeps its write in a power failure, and nothing else does', async () => {
  const { cluster, run, logAfter, losePower } = await start({
    app: `const { O_WRONLY, O_DSYNC = 0x1000 } = fs.constants;
      const opened = (name, flags = 'r+') => { const fd = fs.openSync(name, flags); fs.writeSync(fd, 'new'); return fd; };
      const ways = {
        flush: (name) => fs.writeFileSync(name, 'new', { flush: true }),
        promises: (name) => fs.promises.writeFile(name, 'new', { flush: true }),
        stream: (name) => once(fs.createWriteStream(name, { flush: true }).end('new'), 'close'),
        osync: (name) => opened(name, 'rs+'),
        dsync: (name) => opened(name, O_WRONLY | O_DSYNC),
        fdatasync: (name) => fs.fdatasyncSync(opened(name)),
        descriptor(name) { opened(name); fs.fsyncSync(fs.openSync(name, 'r')); },
        link(name) { opened(name); fs.linkSync(name, name + '.link'); fs.fsyncSync(fs.openSync(name + '.link', 'r')); },
        close: (name) => fs.closeSync(opened(name)),
        folder(name) { opened(name); fs.fsyncSync(fs.openSync('.', 'r')); },
        async during(name) { const synced = (await fs.promises.open(name)).sync(); opened(name); await synced; },
        unlinked(name) { fs.fsyncSync(opened(name + '.gone', 'w')); const fd = opened(name + '.gone'); fs.unlinkSync(name + '.gone'); opened(name); fs.fsyncSync(fd); },
      };
      if (fs.existsSync('flush0'))
        console.log(Object.keys(ways).filter((way) => copies(way).some((name) => read(name) !== 'new')).join());
      else for (const [way, write] of Object.entries(ways))
        await Promise.all(copies(way).map((name) => (fs.writeFileSync(name, 'old', { flush: true }), write(name))));
      stay();`,
  });
  await run('app');
  await cluster.sleep(4_000);
  await cluster.kill('pod/app');
  expect(await logAfter(2_000)).toBe('');
  await losePower();
  expect(await logAfter(30_000)).toBe('close,folder,during,unlinked');
});

test('the deletion of a pod syncs a claim but no host path, and a power failure empties a volume in memory', async () => {
  const { cluster, run, logAfter, losePower } = await start({
    writer: `for (const name of [...copies('/data/'), ...copies('/host/')]) {
        fs.writeFileSync(name, 'old', { flush: true }); fs.writeFileSync(name, 'new', { flag: 'r+' });
      } stay();`,
    app: `const isKept = (folder) => copies(folder).every((name) => read(name) === 'new');
      console.log(isKept('/data/'), isKept('/host/'), fs.readdirSync('/memory').length);
      fs.writeFileSync('/memory/file', '', { flush: true }); stay();`,
  });
  const request = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  await cluster.apply({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: request });
  const volumes = { data: { persistentVolumeClaim: { claimName: 'data' } }, host: { hostPath: { path: '/host' } } };
  await run('writer', volumes);
  await cluster.sleep(1_000);
  await cluster.api.delete('pod/writer');
  await cluster.sleep(3_000);
  await run('app', { ...volumes, memory: { emptyDir: { medium: 'Memory' } } });
  expect(await logAfter(100)).toBe('true true 0');
  await losePower();
  expect(await logAfter(5_000)).toBe('true false 0');
});

test('an inode has its links, its owner and its four times', async () => {
  const { run, logAfter } = await start({
    app: `fs.writeFileSync('a', ''); fs.mkdirSync('d/e', { recursive: true });
      await new Promise((resolve) => setTimeout(resolve, 1_000));
      fs.linkSync('a', 'b'); fs.chownSync('b', 7, -1); fs.utimesSync('b', 1, 2);
      const { nlink, uid, gid, atimeMs, mtimeMs, ctimeMs, birthtimeMs } = fs.statSync('a');
      console.log(nlink, fs.statSync('d').nlink, uid, gid, atimeMs, mtimeMs, Math.round((ctimeMs - birthtimeMs) / 1_000));
      stay();`,
  });
  await run('app');
  expect(await logAfter(1_500)).toBe('2 3 7 0 1000 2000 1');
});

test('disk faults and clock faults reach the volumes of a node or a pod', async () => {
  const { cluster, run, logAfter } = await start({
    app: `const attempt = (call) => { try { call(); return 'ok'; } catch ({ code }) { return code; } };
      const [one, other] = ['a', 'r'].map((flags) => fs.openSync('log', flags));
      setInterval(() => {
        const startMs = performance.now();
        const results = [() => fs.writeSync(one, 'x'), () => fs.mkdtempSync('d'), () => fs.fsyncSync(one), () => fs.fsyncSync(other)].map(attempt);
        const isSlow = performance.now() - startMs > 100;
        fs.writeFileSync('time', '');
        console.log(...results, isSlow ? 'slow' : 'fast', Math.abs(fs.statSync('time').mtimeMs - Date.now()) < 2);
      }, 100);`,
  });
  await run('app');
  const during = async (fault: object) => {
    const running = cluster.faults.run({ steps: [{ ...fault, for: '1s' } as never] });
    const line = (await logAfter(900)).split('\n').at(-1);
    expect(await cluster.status()).toMatchObject({ problems: [] });
    expect((await running).faults).toMatchObject([{ prevented: null }]);
    return line;
  };
  expect(await during({ fullDisk: 'node-0' })).toBe('ENOSPC ENOSPC ok ok fast true');
  expect(await during({ failingDisk: 'pod/app', chance: 1 })).toBe('ok ok EIO EIO fast true');
  expect(await during({ slowDisk: 'every node', by: '100ms' })).toBe('ok ok ok ok slow true');
  expect(await during({ skewClock: 'node-0', by: '2s' })).toBe('ok ok ok ok fast true');
});

test('a synchronous sync blocks the event loop and the exit, and an asynchronous one does not', async () => {
  const { cluster, run, logAfter } = await start({
    app: `let ticks = 0; setInterval(() => (ticks += 1), 100);
      await new Promise((resolve) => setTimeout(resolve, 3_000));
      const count = async (write) => { ticks = 0; await write('file', '', { flush: true }); await new Promise(setImmediate); return ticks; };
      console.log(await count(fs.promises.writeFile) >= 9, await count(fs.writeFileSync) <= 1);
      fs.writeFileSync('file', '', { flush: true }); console.log('done'); process.exit();`,
  });
  await run('app');
  const running = cluster.faults.run({ steps: [{ slowDisk: 'node-0', by: '1s', for: '7s' }] });
  while ((await logAfter(100)) === '');
  expect(await logAfter(500)).toBe('true true');
  expect((await cluster.api.get('pod/app')).status).toMatchObject({
    containerStatuses: [{ restartCount: 0, ready: true }],
  });
  await running;
});

/** Returns the test of a service that runs `save` for each POST, and whose state must stay intact. */
function testOf(save: string): string {
  const handler = `if (request.method === 'GET') return response.end(fs.readFileSync('/data/state')); ${save}`;
  const before = `if (!fs.existsSync('/data/state')) fs.writeFileSync('/data/state', 'first', { flush: true })`;
  const folder = temporaryProject({
    'app.mjs': server(handler, before),
    'test.mjs': `export default {
      masters: 1, nodes: 1, runtime: 'worker', images: { app: import.meta.resolve('./app.mjs') }, seconds: 1, settleMs: 3_000,
      async setup(cluster) {
        await cluster.apply(${JSON.stringify(service('app', whenListening))});
        await cluster.waitFor('pod/app', 'Ready');
        await cluster.sleep(200);
      },
      workloads: [{ run: () => fetch('http://app', { method: 'POST' }), rate: 2 }],
      async check() {
        const state = await (await fetch('http://app')).text();
        if (!/^(first|saved)$/.test(state)) throw new Error('the state is damaged');
      },
    };`,
  });
  return join(folder, 'test.mjs');
}

async function traceOf(module: string, steps: readonly object[]): Promise<string | null> {
  const failureFile = join(temporaryProject({}), 'failure.json');
  const verdict = await stress({ module, simulated: { seed: 1 }, faults: { steps } as never, failureFile });
  if (verdict.outcome !== 'violated') return null;
  using run = await replay(failureFile);
  expect(run.isSame).toBe(true);
  return run.text;
}

test('a trigger kills a process between the calls of one writeFileSync, and the trace says where', async () => {
  const when = 'any pod sends write /data/state';
  const steps = [
    { when, delay: 'that request', by: '100ms' },
    { when, kill: 'that member', for: '2s' },
  ];
  const trace = await traceOf(testOf(`fs.writeFileSync('/data/state', 'saved')`), steps);
  expect(trace).toMatch(/is stopped at the write to \/data\/state.*exits with code 137/s);
});

test('the trace names a lost file, and says if ext4 would have kept it', async () => {
  const module = testOf(`fs.writeFileSync('/data/next', 'saved'); fs.renameSync('/data/next', '/data/state');
    fs.fsyncSync(fs.openSync('/data'))`);
  const steps = [{ when: 'any pod sends rename /data/next to /data/state', at: '20ms', kill: 'node-0', for: '1s' }];
  decidePowerFailures({ names: 'kept', data: 'lost' });
  // A replay would run on another thread, where the outcome is drawn.
  const trial = { seed: 1, subject: 'workloads', module, options: { faults: { steps } }, steps: [] } as const;
  const { verdict, log } = await recordTrial({ trial, record: 'messages' });
  const trace = traceOfViolation(log, violationsOf(verdict)[0]).text;
  expect(trace).toMatch(/writes \/data\/next.*renames \/data\/next.*loses/s);
  expect(trace).toMatch(/loses \(not on ext4\) the write to \/data\/next.*needs a weaker file system than ext4/s);
});
