/** A run of the playground is the same however its time is divided and whatever is looked at. */
import { expect, onTestFinished, test } from 'vitest';
import type { Query } from '../../../../src/additions/pages/dashboard/core/source.ts';
import { addressOf, parseAddress } from '../../../../src/additions/pages/playground/core/address.ts';
import type { Call } from '../../../../src/additions/pages/playground/core/calls.ts';
import { webDeployment } from '../../../../src/additions/pages/playground/core/scenarios.ts';
import { defaultSetup, optionsOf, type Setup } from '../../../../src/additions/pages/playground/core/setup.ts';
import { exportedTest } from '../../../../src/additions/pages/playground/exported-test.ts';
import { Session } from '../../../../src/additions/pages/playground/session.ts';
import { SimulationViews } from '../../../../src/additions/pages/playground/views.ts';
import { Random } from '../../../../src/base/random.ts';
import { Cluster } from '../../../../src/index.ts';
import { runExported } from './run-exported.ts';

const web = { resource: 'deployments.v1.apps', namespace: 'default', name: 'web' };
const queries: Query[] = [
  ...(['board', 'timeline', 'recording', 'rates', 'kinds'] as const).map((type) => ({ type })),
  { type: 'actors', find: '' },
  { type: 'table', resource: 'pods.v1.', namespace: '', node: 'node-0' },
  { type: 'yaml', ...web },
  { type: 'why', ...web },
  { type: 'faults' },
];

async function open(setup: Setup, planned = []) {
  const cluster = await Cluster.start(optionsOf(setup));
  onTestFinished(() => cluster.inspection.abort());
  return { cluster, session: new Session(cluster, planned) };
}

function drawCall(random: Random, cluster: Cluster): Call {
  const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random.fraction() * items.length)];
  const master = pick(cluster.masters());
  const member = pick([master, master, `${master}/store`, `${master}/controllers`, pick(cluster.nodes())]);
  return pick<Call>([
    { type: pick(['kill', 'pause', 'resume', 'restart', 'restart'] as const), member },
    { type: 'restart', member: master },
    { type: 'partition', groups: [[master]] },
    { type: pick(['heal', 'heal', 'addMaster'] as const) },
    { type: 'removeMaster', member: master },
    { type: 'healFault', fault: pick(['kill', 'isolate', 'pause'] as const), targets: [master] },
    { type: 'pause', member: pick(['program', 'cluster', master]), forMs: 700 },
    {
      type: 'faults',
      plan: { steps: [{ [pick(['kill', 'isolate', 'pause'])]: pick(['leader', master]), for: '1s' }] },
    },
    { type: 'apply', manifest: pick([webDeployment(2), webDeployment(5), 'kind: [\n']) },
    { type: 'apply', manifest: webDeployment(3), master },
    { type: 'acquireLock', holder: pick(['ann', 'bob'] as const), lock: 'printer' },
    { type: 'put', key: 'k', value: "`${'\\", ...pick([{}, { fence: 'ann' as const }]) },
  ]);
}

const seeds = Array.from({ length: Number(process.env['PLAYGROUND_SEEDS'] ?? 6) }, (_, index) => index + 1);

test.each(seeds)('seed %i: a link and an exported test repeat a run that was watched', async (seed) => {
  const random = new Random(seed, 'playground');
  const layout = (['stacked', 'external', 'arbiter'] as const)[seed % 3];
  const setup: Setup = { ...defaultSetup, seed, layout, profile: seed % 2 ? 'fast' : 'kubernetes' };
  const { cluster, session } = await open(setup);
  const views = new SimulationViews(cluster);
  for (let round = 0; round < 14; round += 1) {
    await session.perform(drawCall(random, cluster)).catch((error) => expect(error.name).toBe('ClusterOptionsError'));
    await views.observe(session.performed);
    for (let frames = random.fraction() * 12; frames > 1; frames -= 1) {
      if (random.fraction() < 0.5) views.messages(await session.step(1_000));
      else await session.advanceTo(cluster.nowMs() + random.fraction() * 500);
      for (const query of queries)
        await views.read(query).catch(({ message }) => expect(message).toMatch(/not found|no API server/));
    }
  }
  const end = { atMs: await session.reachFreeMoment(), hash: cluster.traceHash() };
  expect(session.actions.length).toBeGreaterThan(8);

  const { run } = parseAddress(addressOf({ setup, actions: session.actions, end }));
  const again = await open(run.setup, run.actions);
  await again.session.advanceTo(run.end.atMs);
  expect(again.cluster.traceHash()).toBe(end.hash);
  expect(again.session.performed).toEqual(session.performed);

  await runExported(exportedTest(setup, session.performed, end));
});

test('an exported test fails for another run', async () => {
  const { cluster, session } = await open(defaultSetup);
  await session.perform({ type: 'kill', member: 'master-0' });
  await session.advanceTo(cluster.nowMs() + 500);
  const end = { atMs: await session.reachFreeMoment(), hash: cluster.traceHash() };
  const changed = exportedTest(defaultSetup, session.performed, end).replace("'master-0'", "'master-1'");
  await expect(runExported(changed)).rejects.toThrow(end.hash);
});

test('time stands still between requests, also while a call is open', async () => {
  const { cluster, session } = await open(defaultSetup);
  await session.perform({ type: 'apply', manifest: webDeployment(1) });
  const { atMs } = session.actions[0];
  for (let turn = 0; turn < 20; turn += 1) await new Promise(setImmediate);
  expect([cluster.nowMs(), session.performed[0].end]).toEqual([atMs, null]);
  const { messages } = cluster.inspection.universe;
  const before = messages.last;
  const sent = await session.step(1_000);
  expect([sent[0].number, sent.at(-1).number]).toEqual([before + 1, messages.last]);
  expect(new Set(sent.map(({ thread, atMs }) => `${thread} ${atMs}`)).size).toBe(1);
});

test('the views agree with the API and the cluster status', async () => {
  const { cluster, session } = await open(defaultSetup);
  const views = new SimulationViews(cluster);
  await session.perform({ type: 'apply', manifest: webDeployment(4) });
  await session.perform({ type: 'kill', member: 'master-2' });
  await session.advanceTo(cluster.nowMs() + 5_000);
  const [board, table, why] = [
    await views.read({ type: 'board' }),
    await views.read(queries[6]),
    await views.read(queries[8]),
  ];
  const asked = Promise.all([cluster.status(), cluster.api.list('pods'), cluster.why('deployment/web')]);
  await session.advanceTo(cluster.nowMs() + 5_000);
  const [status, pods, explained] = await asked;
  expect(board.cluster).toMatchObject({
    leader: status.leader,
    term: status.term,
    ready: status.ready,
    pods: { ready: 4 },
  });
  expect(board.masters.find(({ leads }) => leads.includes('scheduler')).name).toBe(status.leaders.scheduler);
  const onNode = pods.filter(({ spec }) => spec.nodeName === 'node-0').map(({ metadata }) => metadata.name);
  expect([onNode.length > 0, table.rows.map(({ name }) => name)]).toEqual([true, onNode]);
  expect(why.steps.map(({ what }) => what)).toEqual(explained.steps.map(({ what }) => what));
  expect(why.steps).not.toEqual([]);
});

test('a follower campaigns when its displayed timer runs out, and all views agree on the roles', async () => {
  const { cluster, session } = await open({ ...defaultSetup, nodes: 0, checkQuorum: false, profile: 'kubernetes' });
  const views = new SimulationViews(cluster);
  let { raft, leaders } = await views.observe([]);
  await session.perform({ type: 'partition', groups: [[leaders[0].name]] });
  await session.advanceTo(cluster.nowMs() + 550);
  ({ raft } = await views.observe([]));
  const dueMs = cluster.nowMs() + Math.min(...raft.replicas.flatMap(({ timer }) => timer?.leftMs ?? []));
  const campaigns = [];
  while (leaders.length < 2) {
    const { stepped } = views.messages(await session.step(1_000));
    campaigns.push(...stepped.filter(({ title }) => title.startsWith('PreVote,')));
    ({ raft, leaders } = await views.observe([]));
    const roles = raft.replicas.map(({ role }) => role);
    expect((await views.read({ type: 'board' })).masters.map(({ role }) => role)).toEqual(roles);
    expect((await views.read({ type: 'recording' })).masters.map(({ states }) => states.at(-1).role)).toEqual(roles);
  }
  expect(Math.abs(campaigns[0].atMs - dueMs)).toBeLessThan(10);
});

test.each(['kill', 'pause'] as const)('after a %s, all views agree on the end of the log', async (fault) => {
  const { cluster, session } = await open({ ...defaultSetup, nodes: 0 });
  const views = new SimulationViews(cluster);
  const lastOnCard = async () => (await views.read({ type: 'board' })).masters[0].log.last;
  const before = await lastOnCard();
  await session.perform({ type: 'put', key: 'a', value: '' });
  await session.advanceTo(cluster.nowMs() + 100);
  await session.perform({ type: fault, member: 'master-0' });
  await session.advanceTo(cluster.nowMs() + 10);
  const { indexes, replicas } = (await views.observe([])).raft;
  const last = indexes[replicas[0].entries.findLastIndex(({ type }) => type !== 'missing')];
  expect(last).toBeGreaterThan(before);
  expect(await lastOnCard()).toBe(last);
  expect((await views.read({ type: 'recording' })).masters[0].states.at(-1).lastIndex).toBe(last);
});
