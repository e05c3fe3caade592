/**
 * Failover measurements in simulated clusters: the phases are in order and within their limits, and the same seed gives
 * the same result.
 */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { failoverPhaseNames } from '../../../../src/lab/designs/core/failover-round.ts';
import { pictureSvg } from '../../../../src/lab/reports/core/picture/picture.ts';
import { compare, measureFailover } from '../../../../src/lab.ts';
import { blocksOf, pageOf } from '../../../support/report-pages.ts';

const cluster = { simulated: { seed: 5 } };

test('phases follow each other, no request to a Service is lost, and equal seeds give equal reports', async () => {
  const measure = async () => measureFailover({ masters: [3], rounds: 1, cluster });
  const [report, again] = [await measure(), await measure()];
  expect(report.rounds.map(({ fault }) => fault)).toEqual(['kill', 'pause', 'partition']);
  for (const { fault, phases, traffic } of report.rounds) {
    const [noticed = 0, elected = 0, ...later] = failoverPhaseNames.map((name) => phases[name] ?? Number.NaN);
    expect(noticed).toBeLessThanOrEqual(elected);
    expect(elected).toBeLessThan(Math.min(...later));
    expect(traffic).toMatchObject({ failed: 0 });
    // The election timeout of the profile `fast`.
    if (fault !== 'kill') expect(phases.noticed).toBeGreaterThan(250);
    expect(phases.elected).toBeLessThan(fault === 'kill' ? 100 : 1_000);
  }
  expect(again.toCsv()).toBe(report.toCsv());
  const pictures = blocksOf(pageOf(report), 'runs').flatMap(({ runs }) =>
    runs.map(({ recording }) => pictureSvg(recording)),
  );
  expect(pictures.map((picture) => /<rect class="(down|paused|fault)"[^>]* width="\d{3}/.exec(picture)?.[1])).toEqual([
    'down',
    'paused',
    'fault',
  ]);
  for (const picture of pictures)
    expect(picture).toMatch(/leader, term \d.*<title>the scheduler has bound a pod after /s);
});

test('a single master is restarted, and has no detection phase', async () => {
  const { rounds } = await measureFailover({ masters: [1], faults: ['kill', 'pause'], rounds: 1, cluster });
  const [killed, paused] = rounds.map(({ phases }) => phases);
  expect(killed?.noticed).toBeNull();
  expect(killed?.elected).toBeGreaterThan(0);
  expect(paused?.written).toBeGreaterThanOrEqual(1_000);
});

test('a leader that was paused often is replaced as quickly as before', async () => {
  await using paused = await Cluster.start({ ...cluster, masters: 3, nodes: 0 });
  for (let round = 0; round < 8; round += 1) {
    const leader = await paused.leader();
    const other = paused.masters().find((master) => master !== leader.name);
    await leader.pause();
    const startedMs = paused.nowMs();
    await paused.store.put(`round/${round}`, 'x', { replica: `${other}/store` });
    // Two election timeouts, and the delay that a new cluster expects.
    expect(paused.nowMs() - startedMs).toBeLessThan(600);
    await leader.resume();
    await paused.store.get(`round/${round}`, { replica: `${leader.name}/store` });
  }
});

test('slow links between masters show in a comparison', async () => {
  const links = [{ from: '*', to: '*', delayMinMs: 20 }];
  const near = { name: 'near', cluster: { ...cluster, masters: 3 } };
  const report = await compare(near, { ...near, name: 'far', links }, { faults: ['kill'], rounds: 1 });
  const [one, other] = report.rounds;
  expect(other?.phases.written).toBeGreaterThan((one?.phases.written ?? Number.NaN) + 20);
  await expect(compare(near, near)).rejects.toThrow('different names');
  await expect(measureFailover({ cluster: { nodes: 0 } })).rejects.toThrow('one node');
});

test('own timings, learners and regions show in a comparison', async () => {
  const plain = { name: 'plain', cluster: { ...cluster, masters: 3 } };
  const timing = { heartbeatMs: 20, electionTimeoutMs: 100, roleLeaseSeconds: 1 };
  const regions = {
    members: { eu: ['master-0', 'node-0'], us: ['master-1', 'node-1'], asia: ['master-2'] },
    roundTripMs: { eu: { us: 80, asia: 200 }, us: { asia: 150 } },
  };
  const once = { faults: ['partition'], rounds: 1 } as const;
  const quick = await compare(plain, { name: 'quick', cluster: { ...plain.cluster, timing } }, once);
  const [usual, quicker] = quick.rounds.map(({ phases }) => phases);
  expect(quicker?.noticed).toBeLessThan(200);
  expect(quicker?.controlled).toBeLessThan((usual?.controlled ?? 0) - 1_000);
  expect(quick.setups.map(({ timings }) => timings)).toEqual([
    { electionTimeoutMs: 200, roleLeaseMs: 2_000 },
    { electionTimeoutMs: 100, roleLeaseMs: 1_000 },
  ]);
  const far = await compare(plain, { ...plain, name: 'far', regions }, { ...once, faults: ['kill'] });
  const [near, farther] = far.rounds.map(({ phases }) => phases);
  expect(farther?.written).toBeGreaterThan((near?.written ?? 0) + 80);
  const lost = { ...plain, name: 'lost', regions: { members: { eu: ['master-9'] }, roundTripMs: {} } };
  await expect(compare(plain, lost)).rejects.toThrow('regions.members names master-9');
});

test('a learner serves requests, but neither counts for the quorum nor leads', async () => {
  await using started = await Cluster.start({ ...cluster, masters: 5, learners: 2 });
  const voters = async () => (await started.storeStatuses()).map(({ membership }) => membership.voters);
  expect(new Set((await voters()).flat())).toEqual(new Set([1, 2, 3]));
  for (const name of ['master-3', 'master-4']) await started.kill(name);
  const former = await started.leader();
  await former.kill();
  const { name } = await started.waitForNewLeader(former);
  await started.restart('master-4');
  for (const other of started
    .masters()
    .filter((master) => !['master-3', 'master-4', former.name, name].includes(master))) {
    await started.kill(other);
  }
  await expect(started.store.put('x', 'y', { timeoutMs: 1_000 })).rejects.toThrow();
  await started.restart(former.name);
  await started.apiOf('master-4').create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'by-a-learner' } });
});
