/** The verdict and the picture of a test whose clients call a service in a pod. */
import assert from 'node:assert';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { stress } from '../../../../src/lab.ts';
import { linkPackages, temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { CommandLine } from '../../../support/command.ts';

/** A register that a restart empties. */
const server = `import { createServer } from 'node:http';
  let value = '';
  createServer(({ url }, response) => response.end(url === '/' ? value : (value = url.slice(1)))).listen(80);`;
const bare = { masters: 1, nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 }, seconds: 1 };
const pause = { steps: [{ at: '1s', pause: 'pod/web', for: '1s' }] };

let address = '';
const call = async (path = '/', signal = AbortSignal.timeout(300)) => (await fetch(address + path, { signal })).text();

async function stressService(workload, faults?) {
  const folder = temporaryProject({ 'web.mjs': server });
  const reportFile = join(folder, 'run.html');
  const verdict = await stress({
    simulated: { seed: 1 },
    masters: 1,
    nodes: 1,
    seconds: 4,
    runtime: 'worker',
    images: { web: join(folder, 'web.mjs') },
    async setup(cluster) {
      const spec = { containers: [{ name: 'web', image: 'web' }] };
      await cluster.api.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec });
      address = `http://${(await cluster.waitFor('pod/web', 'Ready')).status.podIP}`;
      await cluster.sleep(5_000);
    },
    workloads: [{ name: 'web', rate: 10, ...workload }],
    faults,
    reportFile,
  });
  const [, data] = /<script id="data"[^>]*>(.*?)<\/script>/s.exec(readFileSync(reportFile, 'utf8'));
  const [{ runs }, second] = JSON.parse(data).sections.map(({ blocks }) => blocks[0]);
  return { verdict, outcomes: verdict.workloads[0].outcomes, recording: runs[0].recording, second };
}

async function pauseByCalls(cluster) {
  await cluster.sleep(1_000);
  await cluster.pause('pod/web');
  await cluster.sleep(1_000);
  await cluster.resume('pod/web');
}

function callAndAbort() {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), 300);
  return call('/', controller.signal);
}

test.each([
  ['a plan', pause, () => call()],
  ['a fault of its node', { steps: [{ at: '1s', pause: 'node-0', for: '1s' }] }, () => call()],
  ['a function', pauseByCalls, callAndAbort],
])('timeouts of a pod that %s has paused are indeterminate, and are drawn', async (_, faults, run) => {
  const { verdict, outcomes, recording } = await stressService({ run, clients: 2 }, faults);
  expect(verdict.outcome, verdict.text).toBe('ok');
  expect(recording.clients.map(({ name }) => name)).toEqual(['client-0', 'client-1']);
  const drawn = recording.clients.flatMap(({ operations }) => operations).filter(({ atMs }) => atMs < 4_000);
  for (const kind of ['done', 'unclear'])
    expect(drawn.filter(({ result }) => result === kind)).toHaveLength(outcomes[kind].count);
  const { states } = recording.lanes.find(({ name }) => name === 'pod/web');
  expect(states.map(({ atMs, look }) => `${Math.round(atMs / 1_000)} ${look}`).join()).toBe(
    '0 running,1 paused,2 running',
  );
});

test.each([
  ['without a fault', undefined],
  ['before the first fault', pause],
])('one refused connection %s is not OK', async (_, faults) => {
  let calls = 0;
  const { verdict } = await stressService({ run: () => call(++calls === 3 ? ':81' : '/') }, faults);
  expect(verdict.text).toMatch(/^UNKNOWN.*before any fault was injected: .*ECONNREFUSED/s);
});

test('a workload whose every call fails is not OK, even under faults', async () => {
  const { verdict } = await stressService({ run: () => call(':81') }, pauseByCalls);
  expect(verdict.text).toMatch(/^UNKNOWN.*none of its operations succeeded/s);
});

test('a lost write is shown with the read that misses it', async () => {
  let calls = 0;
  const run = ({ record }) =>
    ++calls < 4
      ? record({ op: 'put', key: 'x', value: `v${calls}` }, () => call(`/v${calls}`))
      : record({ op: 'get', key: 'x' }, async () => (await call()) || null);
  const { verdict, second, recording } = await stressService({ run }, { steps: [{ at: '1s', kill: 'pod/web' }] });
  expect(verdict.text).toMatch(/web-0: put "v3" .*\n.*get returned "v3" .*\n +> web-0: get returned null/);
  expect(second.rows.map(({ isStuck }) => isStuck)).toEqual([false, false, true]);
  const { states } = recording.lanes.find(({ name }) => name === 'pod/web');
  expect(states.slice(-2).map(({ text }) => text)).toEqual(['kill', 'no fault']);
});

/** The third write is applied, but throws. */
function failingRegister(error: Error) {
  let value = 0;
  return async ({ record }) => {
    await record({ op: 'get', key: 'x' }, async () => value);
    await record({ op: 'put', key: 'x', value: String(value + 1) }, async () => ++value !== 3 || Promise.reject(error));
  };
}

test.each([
  ['indeterminate', 'BUSY', /^OK.*1 indeterminate/s],
  ['refused', 'BUSY', /^VIOLATED.*1 refused.*no linearization/s],
  ['conflict', 'BUSY', /^VIOLATED.*1 conflict.*no linearization/s],
  [undefined, 'BUSY', /VIOLATED +\w+: it throws no error/],
  [undefined, 'ECONNREFUSED', /^OK.*1 refused/s],
  ['violation', 'ECONNREFUSED', /VIOLATED +\w+: it throws no error/],
  ['maybe', 'BUSY', /^VIOLATED.*must return refused, .* but returned maybe/s],
])('classify returns %s for an applied write that fails with %s', async (given, code, expected) => {
  const run = failingRegister(Object.assign(new Error('no'), { code }));
  const workloads = [{ run, rate: 10, classify: () => given as never }];
  expect((await stress({ ...bare, workloads, faults: async () => {} })).text).toMatch(expected);
});

const fail = () => Promise.reject(new Error('broken'));

test.each([
  [{}, /^OK/],
  [{ workloads: [fail], endsEarly: true }, /^VIOLATED/],
  [{ setup: fail }, /^Error: broken/],
])('teardown runs once, and can use the cluster: %j', async (options, expected) => {
  const teardown = vi.fn((cluster) => cluster.store.put('closed', 'yes'));
  const running = stress({ ...bare, workloads: [async () => {}], teardown, ...options });
  expect(await running.then(({ text }) => text, String)).toMatch(expected);
  expect(teardown).toHaveResolvedTimes(1);
});

test.each([
  ['Error: broken', fail],
  ['it did not end within 10 s', () => new Promise(() => {})],
])('a teardown that fails is reported: %s', async (reason, teardown) => {
  const { findings } = await stress({ ...bare, workloads: [async () => {}], teardown });
  expect(findings.at(-1)).toMatchObject({ about: 'teardown', outcome: 'unknown', details: [reason] });
});

test('lab stress exits with the code of its verdict, although the test keeps the process busy', async () => {
  await using command = new CommandLine();
  const folder = temporaryProject({
    'test.mjs': `export default { ...${JSON.stringify(bare)}, fakeTimers: false, workloads: [() => fetch('no url')],
      setup: () => void setInterval(() => {}, 500) };`,
  });
  const line = `exec "${process.execPath}" dist/command.js lab stress "${folder}/test.mjs"`;
  expect(await command.type(line)).toMatchObject({ code: 1, stdout: expect.stringMatching(/^VIOLATED/) });
});

test('a check that converges may have several assertions in flight', async () => {
  const check = (cluster) =>
    Promise.all([10, 20, 30].map((ms) => cluster.sleep(ms).then(() => assert(cluster.nowMs() > 3_000))));
  const verdict = await stress({ ...bare, workloads: [async () => {}], check, settleMs: 5_000 });
  expect(verdict.outcome, verdict.text).toBe('ok');
});

test('a message for which an actor has no handler is not OK', async () => {
  const folder = temporaryProject({
    'counter.mjs': `import { defineActor } from 'threemaster';
      export default defineActor(import.meta.url, () => ({ tells: { increment() {} } }));`,
  });
  linkPackages(folder, 'threemaster');
  const setup = (cluster) => cluster.spawn('counter', join(folder, 'counter.mjs'));
  const run = async ({ cluster }) => cluster.actor('counter').tell('incr');
  const { text } = await stress({ ...bare, setup, workloads: [{ run, rate: 5 }] });
  expect(text).toMatch(/^UNKNOWN.*actor counter has no handler for incr/s);
});

test('a read that begins at the moment when a write returns must see it', async () => {
  let written = 0;
  const run = async ({ cluster, record }) => {
    await record({ op: 'put', key: 'x', value: String(++written) }, () => cluster.sleep(1));
    await record({ op: 'get', key: 'x' }, () => cluster.sleep(1).then(() => String(written - 1)));
  };
  expect((await stress({ ...bare, workloads: [{ run, rate: 5 }] })).text).toMatch(/^VIOLATED.*no linearization/s);
});
