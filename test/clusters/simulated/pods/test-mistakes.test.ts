/** Whatever a test does, it gets a verdict, and that is not OK if the test has proved nothing. */
import { Resolver, resolve4 } from 'node:dns/promises';
import { once } from 'node:events';
import { get } from 'node:http';
import { connect, type Socket } from 'node:net';
import { describe, expect, test } from 'vitest';
import { stress } from '../../../../src/lab.ts';
import { deploy, server, withImages } from './services.ts';

const run = (options: object, web = server()) =>
  stress({
    ...withImages({ web }),
    simulated: { seed: 1 },
    seconds: 1,
    setup: (cluster) => deploy(cluster, 'web'),
    workloads: [],
    ...options,
  });

describe.each([true, false])('with fakeTimers: %s', (fakeTimers) => {
  const boom = (): never => {
    throw new Error('boom');
  };
  const mistakes = {
    'an unhandled rejection': () => void Promise.resolve().then(boom),
    'an error in a callback': () => process.nextTick(boom),
    'process.exit in a callback': () => process.nextTick(() => process.exit(0)),
  };
  const turn = () => new Promise((resolve) => setImmediate(resolve));
  const bare = { masters: 1, nodes: 0, seconds: 0.2, simulated: { seed: 1 }, fakeTimers };

  test.each(Object.entries(mistakes))('%s is a violation, in a workload and in setup', async (_, mistake) => {
    const inWorkload = await stress({ ...bare, workloads: [{ rate: 10, run: async () => turn(mistake()) }] });
    expect(inWorkload.text).toMatch(/VIOLATED +run: it throws no error\n.*(boom|process\.exit)/);
    const inSetup = await stress({ ...bare, workloads: [], setup: () => new Promise(mistake) });
    expect(inSetup.text).toMatch(/VIOLATED +test: it has no uncaught error\n.*(boom|process\.exit)/);
  });
});

test('a client can write and close after its run', async () => {
  let socket: Socket;
  const open = async () => socket ?? new Promise((resolve) => (socket = connect(80, 'web')).write('GET /', resolve));
  const verdict = await run({ workloads: [{ rate: 2, run: open }] });
  expect(verdict.outcome, verdict.text).toBe('ok');
  await new Promise((resolve) => socket.write('goodbye', resolve));
  await once(socket.end('again'), 'finish');
  await once(socket.destroy(), 'close');
});

test('a call that the stop of the cluster rejects ends nothing', async () => {
  const teardown = (cluster) => void cluster.waitFor('pod/absent', 'Ready');
  expect((await run({ teardown, workloads: [{ rate: 2, run: () => fetch('http://web') }] })).outcome).toBe('ok');
});

test('the DNS queries of a client go to the cluster', async () => {
  const query = async ({ cluster }) => {
    const { spec } = await cluster.api.get('service/web');
    const name = 'web.default.svc.cluster.local';
    expect(await new Resolver().resolve4(name)).toEqual([spec.clusterIP]);
    await expect(new Resolver().resolveTxt(name)).rejects.toMatchObject({ code: 'ENODATA' });
    expect(await resolve4(name)).toEqual([spec.clusterIP]);
  };
  const verdict = await run({ workloads: [{ rate: 2, run: query }] });
  expect(verdict.outcome, verdict.text).toBe('ok');
});

test('a workload that gets only server errors is untested, whatever it does with them', async () => {
  const workloads = [
    { name: 'fetch', rate: 4, run: async () => void (await (await fetch('http://web/bad')).text()) },
    { name: 'http', rate: 4, run: async () => (await once(get('http://web/bad'), 'response'))[0].resume() },
    { name: 'mixed', rate: 4, run: () => Promise.all([fetch('http://web/bad'), fetch('http://web')]) },
  ];
  const verdict = await run({ workloads }, server(`if (request.url === '/bad') response.statusCode = 500`));
  expect(verdict.outcome).toBe('unknown');
  expect(verdict.findings.filter(({ outcome }) => outcome === 'unknown')).toMatchObject([
    {
      about: 'fetch',
      details: [expect.stringMatching(/every HTTP reply to it was a server error \(\d+ with status 500/)],
    },
    { about: 'http' },
    ...workloads.map(() => ({
      details: [expect.stringMatching(/^GET \/bad ended with HTTP status 500 4 times before any/)],
    })),
  ]);
});

test('a request without a timeout waits for a node that has lost power, and the verdict says what to do', async () => {
  const faults = { steps: [{ when: 'any client sends GET /', at: '20ms', kill: 'node-0', for: '200ms' }] };
  const ask = (options: object) => async () =>
    (await once(get('http://web', { agent: false, ...options }), 'response'))[0].resume();
  const workloads = [
    { name: 'patient', run: ask({}) },
    { name: 'advised', run: () => ask({ signal: AbortSignal.timeout(1_000) })() },
  ];
  const verdict = await run({ faults, workloads }, server('return setTimeout(() => response.end(), 200)'));
  expect(verdict.text).toMatch(/UNKNOWN +patient: its clients end\n.*give each request a timeout/);
  expect(verdict.text).not.toMatch(/advised: its clients end|VIOLATED/);
});
