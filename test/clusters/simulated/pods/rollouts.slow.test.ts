/** Rollouts and drains drop the requests that they drop in Kubernetes, and no others. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { faultProblem } from '../../../../src/cluster/faults/core/report.ts';
import { Cluster } from '../../../../src/index.ts';
import { fuzz, replay, stress } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import {
  budget,
  servers,
  sigtermCases,
  sigtermOutcome,
  sigtermProject,
  web,
} from '../../../support/cases/rollout-cases.ts';
import { whenListening, withImages } from './services.ts';

const claim = 'no operation fails during a rollout or a drain';
const rollout = { at: '200ms', rollout: 'deployment/web' };
const get = () => fetch('http://web', { headers: { connection: 'close' } }).then((response) => response.text());
const preStop = (hook: object) => ({ lifecycle: { preStop: hook }, ...whenListening });

async function run(server: string, manifests: object[], steps: object[], options: object = {}) {
  const verdict = await stress({
    ...withImages({ web: server }),
    nodes: 2,
    simulated: { seed: 1 },
    seconds: 1,
    zeroDowntime: true,
    async setup(cluster) {
      await cluster.apply(manifests);
      await cluster.settled();
    },
    workloads: [{ rate: 50, run: get }],
    faults: { steps },
    ...options,
  });
  return { verdict, finding: verdict.findings.find((each) => each.claim === claim) };
}

test.each(['fast', 'kubernetes'])('with %s, a server that closes at SIGTERM refuses connections', async (profile) => {
  const { finding } = await run(servers.closing, web(whenListening), [rollout], { profile });
  expect(finding).toMatchObject({ outcome: 'violated', details: [expect.stringContaining('ECONNREFUSED')] });
});

test.each([
  ['fast', { sleep: { seconds: 2 } }],
  ['kubernetes', { exec: { command: ['sleep', '2'] } }],
  ['fast', { exec: { command: ['/bin/sh', '-c', 'sleep 2s'] } }],
])('with %s, the preStop hook %j saves every request, and the clients outlast it', async (profile, hook) => {
  const { verdict, finding } = await run(servers.exiting, web(preStop(hook)), [rollout], { profile });
  expect([verdict.outcome, finding?.outcome], verdict.text).toEqual(['ok', 'holds']);
  expect(verdict.seconds).toBeGreaterThan(2);
});

test('a drain needs a budget if all pods share a node', async () => {
  // The pods begin on one node, and need a second to get ready.
  const affinity = {
    nodeAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [
        { weight: 100, preference: { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['node-0'] }] } },
      ],
    },
  };
  const readinessProbe = { tcpSocket: { port: 80 }, initialDelaySeconds: 3, periodSeconds: 1 };
  const manifests = web({ ...preStop({ sleep: { seconds: 2 } }), readinessProbe }, { affinity });
  const drain = [{ at: '200ms', drain: 'node-0', for: '6s' }];
  expect((await run(servers.exiting, manifests, drain)).finding?.outcome).toBe('violated');
  const check = async (cluster: Cluster) => {
    expect((await cluster.api.list('pods')).map(({ spec }) => spec.nodeName)).toEqual(['node-1', 'node-1']);
    expect((await cluster.api.get('node/node-0')).spec.unschedulable).toBeUndefined();
  };
  const { verdict, finding } = await run(servers.exiting, [...manifests, budget], drain, { check, settleMs: 0 });
  expect([verdict.outcome, finding?.outcome], verdict.text).toEqual(['ok', 'holds']);
});

test.each([
  ['another fault explains a failure', servers.closing, [{ kill: 'every pod', for: '150ms' }, rollout], undefined],
  ['a rollout that never begins proves nothing', servers.closing, [{ rollout: 'deployment/wbe' }], 'unknown'],
  ['a status of 503 is a failure', servers.unavailable, [rollout], 'violated'],
])('%s', async (_, server, steps, outcome) => {
  const { verdict, finding } = await run(server, web(whenListening), steps);
  expect(finding?.outcome, verdict.text).toBe(outcome);
});

const stubborn = { ...budget, spec: { ...budget.spec, maxUnavailable: 0 } };
const drainAll = { drain: ['node-0', 'node-1'], for: '500ms' };
const once = { workloads: [{ rate: 0.01, run: get }] };

test.each([
  ['raise the rate', web(), rollout, once],
  ['raise seconds', web(), { ...rollout, at: '1m' }, {}],
  ['could not be evicted', [...web(), stubborn], drainAll, {}],
  ['no pod to evict', [], drainAll, { workloads: [{ rate: 5, run: async () => {} }] }],
])('a run that has put no request at risk is undecided: %s', async (reason, manifests, step, options) => {
  const { verdict, finding } = await run(servers.closing, manifests, [step], options);
  expect(finding, verdict.text).toMatchObject({ outcome: 'unknown', details: [expect.stringContaining(reason)] });
});

test.each([
  ['/other', 'violated'],
  ['/', 'holds'],
])('after a 503 for /, a reply to %s means that the claim %s', async (path, outcome) => {
  const server = servers.exiting
    .replace('(_, response)', '({ headers }, response)')
    .replace('(status)', '(+headers.status)');
  const ask = (to: string, status: number) =>
    fetch(`http://web${to}`, { headers: { connection: 'close', status: `${status}` } }).then((reply) => reply.text());
  let count = 0;
  const both = () => ask('/', ++count === 10 ? 503 : 200).then(() => ask(path, 200));
  const manifests = web(preStop({ sleep: { seconds: 2 } }));
  const { verdict, finding } = await run(server, manifests, [rollout], { workloads: [{ rate: 10, run: both }] });
  expect(finding?.outcome, verdict.text).toBe(outcome);
});

test('a drain ends although its node is deleted', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 1, simulated: { seed: 1 } });
  await cluster.apply(web());
  await cluster.settled();
  const running = cluster.faults.run({ steps: [{ drain: 'node-0', for: '2s' }] });
  await cluster.sleep(1_500);
  await cluster.kill('node-0');
  await cluster.api.delete('node/node-0');
  expect((await running).faults.map(faultProblem)).toEqual([null]);
});

test('fuzz finds the dropped request, shrinks the plan, and replays it with its cause', async () => {
  const folder = temporaryProject({
    'web.mjs': servers.closing,
    'test.mjs': `export default { masters: 1, nodes: 1, runtime: 'worker', seconds: 2, zeroDowntime: true,
      images: { web: import.meta.resolve('./web.mjs') },
      setup: (cluster) => cluster.apply(${JSON.stringify(web())}).then(() => cluster.settled()),
      workloads: [{ rate: 20, run: ${get} }] };`,
  });
  const report = await fuzz(join(folder, 'test.mjs'), { seed: 1, runs: 2, threads: 1, folder });
  expect(report.text).toMatch(/rollout deployment\/web at .*gets SIGTERM.*refuses the connection/s);
  using again = await replay(report.failures[0].file);
  expect(again.isSame).toBe(true);
});

test('a fork continues a rollout and a drain', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 2, simulated: { seed: 1 } });
  await cluster.apply(web(preStop({ sleep: { seconds: 2 } })));
  await cluster.settled();
  const running = cluster.faults.run({ steps: [rollout, { drain: 'node-0', for: '1s' }] });
  await cluster.sleep(600);
  await using fork = await cluster.fork();
  const [report] = await fork.faults.ended();
  expect(report).toEqual(await running);
  expect(report.faults.map(({ targets, untilMs, fromMs }) => [...targets, untilMs - fromMs > 2_000])).toEqual([
    ['node-0', true],
    ['deployment/web', true],
  ]);
});

test('SIGTERM acts as in a Linux container', async () => {
  const images = { app: join(temporaryProject(sigtermProject), 'app.mjs') };
  await using cluster = await Cluster.start({
    masters: 1,
    nodes: 1,
    runtime: 'worker',
    images,
    simulated: { seed: 1 },
  });
  for (const each of sigtermCases)
    expect.soft(await sigtermOutcome(cluster, 'app', each), each.name).toBe(each.outcome);
});
