/** The columns of `compare`, `sweep` and `measureFailover`, in runs whose right figures follow from their setup. */
import { expect, test } from 'vitest';
import { Cluster, readyFaultPlans } from '../../../../src/index.ts';
import { compare, type DesignOptions, measureFailover, sweep } from '../../../../src/lab.ts';

const bare = { masters: 3, controllers: [], scheduler: false } as const;
/** One client with ten writes a second. */
const light = { clients: { here: 1 }, seeds: 1 };
/** With a function, the runs stay on this thread, which compiles the code only once. */
const ofStore: DesignOptions = { ...light, workload: ({ cluster }) => cluster.store.put('lab/key', 'x') };

function linesOf(report: { toCsv(): string }): Record<string, number>[] {
  const [head = [], ...lines] = report
    .toCsv()
    .trim()
    .split('\n')
    .map((line) => line.split(','));
  return lines.map((cells) => Object.fromEntries(head.map((name, index) => [name, Number(cells[index])])));
}

function between(least: number, most: number): unknown {
  return expect.toSatisfy((value: number) => value >= least && value <= most, `from ${least} to ${most}`);
}

test('without a fault, a known delay is the latency, and no downtime', async () => {
  const links = [{ from: '*', to: '*', except: ['main'], delayMinMs: 150 }];
  const report = await compare({ far: { ...bare, profile: 'kubernetes', links } }, { ...light, seconds: 3 });
  expect(linesOf(report)).toMatchObject([
    {
      here_p50_ms: between(300, 320),
      here_p99_ms: between(300, 330),
      without_service_ms: between(100, 120),
      messages_per_write: between(4, 6.5),
      survives: 1,
      failed: 0,
      unclear: 0,
      needless_elections: 0,
      faults: 0,
      faults_prevented: 0,
    },
  ]);
  expect(report.runs[0]?.operations['here']?.filter(({ atMs }) => atMs < 2_950)).toHaveLength(30);
  expect(report.text).toMatch(/far( +0\.1\d s){3} +0 \(0\) +0 +0\n[^]*far +3\d\d +3\d\d [^]*far +\S+ +1 master down$/);
});

test('a majority that is lost for four seconds costs that time, and the writes that cannot wait for it', async () => {
  const faults = { steps: [{ at: '1050ms', kill: ['master-1', 'master-2'], for: '4s' }] };
  const report = await compare({ bare }, { ...light, faults, seconds: 7, timeoutMs: 500 });
  const [line] = linesOf(report);
  expect(line).toMatchObject({ without_service_ms: between(4_000, 4_700), failed: between(35, 46) });
  expect(line).toMatchObject({ needless_elections: 0, faults: 1, survives: 1 });
  const [run] = JSON.parse(JSON.stringify(report)).runs;
  expect([...run.operations.here, ...run.failures].filter(({ atMs }) => atMs < 6_950)).toHaveLength(70);
  expect(report.text).toContain(` ${line?.['failed']} (${line?.['unclear']}) `);
});

test('the only election after a kill is not spurious, however late it comes', async () => {
  const faults = { steps: [{ at: '1s', kill: 'leader', for: '2s' }] };
  const base = { ...bare, profile: 'kubernetes', timing: { heartbeatMs: 500 } } as const;
  const options = { ...ofStore, faults, rate: 1, seconds: 45 };
  const report = await sweep(base, { electionTimeoutMs: [5_000, 20_000] }, options);
  expect(linesOf(report)).toMatchObject([
    { without_service_ms: between(4_500, 18_000), needless_elections: 0, survives: 1 },
    { without_service_ms: between(19_500, 44_000), needless_elections: 0, survives: 1 },
  ]);
});

test('an election that the workload causes is spurious, also during a fault of an API server', async () => {
  let hasAsked = false;
  const workload: DesignOptions['workload'] = async ({ cluster }) => {
    await cluster.sleep(50);
    if (hasAsked) return;
    hasAsked = true;
    await cluster.restart('master-0/store');
  };
  const faults = { steps: [{ pause: 'master-1/apiserver', for: '1s' }] };
  const report = await compare({ bare }, { ...light, workload, faults, seconds: 2 });
  expect(linesOf(report)).toMatchObject([{ needless_elections: 1, faults: 1 }]);
});

test('quick and slow designs get the same kills, and the report names those that found no leader', async () => {
  const options = { ...ofStore, faults: readyFaultPlans['leader-killed'], rate: 2 };
  const base = { ...bare, profile: 'kubernetes' } as const;
  const equal = await sweep(base, { electionTimeoutMs: [500, 1_000] }, options);
  expect(linesOf(equal)).toMatchObject([{ faults: 3 }, { faults: 3 }]);
  expect(equal.text).not.toMatch(/same faults|No effect on/);
  const unequal = await sweep(base, { electionTimeoutMs: [500, 10_000] }, options);
  expect(linesOf(unequal)[1]).toMatchObject({ faults: 1, faults_prevented: 2 });
  expect(unequal.text).toContain('same faults: electionTimeoutMs=500 got 3, electionTimeoutMs=10000 got 1.');
  expect(unequal.text).toContain('No effect on electionTimeoutMs=10000, in 1 of 1 run: kill: the store has no');
});

test('a failover loses as many writes as a client of our own does', async () => {
  const options = { masters: 3, nodes: 1, profile: 'kubernetes', simulated: { seed: 1 } } as const;
  await using cluster = await Cluster.start({ ...options, ...bare, nodes: 0 });
  const leader = await cluster.leader();
  const api = cluster.apiOf(cluster.masters().find((name) => name !== leader.name) ?? '');
  await leader.kill();
  const killedMs = cluster.nowMs();
  const electing = cluster.waitForNewLeader(leader).then(() => cluster.nowMs() - killedMs);
  // The library retries a write that has timed out, so a lost one shows as a slow one.
  const isLost = async (name: string): Promise<boolean> => {
    const fromMs = cluster.nowMs();
    await api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
    return cluster.nowMs() - fromMs > 5_000;
  };
  const writes: Promise<boolean>[] = [];
  for (let index = 0; index < 40; index += 1, await cluster.sleep(100)) writes.push(isLost(`own-${index}`));
  const lost = (await Promise.all(writes)).filter(Boolean).length;
  // The writes that go to the dead leader are lost, so their number follows the time of the election.
  const lostPerSecond = (1_000 * lost) / (await electing);
  expect(lostPerSecond).toEqual(between(8, 11));

  const report = await measureFailover({ masters: [3], faults: ['kill'], rounds: 1, cluster: options });
  const [line = {}] = linesOf(report);
  const { elected_ms: electedMs = 0, api_writes: sent = 0, api_writes_failed: failed = 0 } = line;
  expect(line).toMatchObject({ noticed_ms: between(900, electedMs), elected_ms: between(900, 2_100) });
  expect(line).toMatchObject({ written_ms: between(electedMs, electedMs + 200), requests_failed: 0 });
  expect(line).toMatchObject({ controlled_ms: between(13_000, 24_000), longest_gap_ms: between(20, 40) });
  expect(Math.abs(failed - (lostPerSecond * electedMs) / 1_000)).toBeLessThan(3);
  const lastMs = Math.max(line['controlled_ms'] ?? 0, line['scheduled_ms'] ?? 0);
  expect(sent).toEqual(between(lastMs / 100, lastMs / 100 + 30));
  expect(report.text).toMatch(new RegExp(` ${failed} of ${sent}[^]* 0 of ${line['requests']}$`));
  expect(report.text).not.toMatch(/.{121}/);
  expect(report.rounds[0]?.writes).toEqual({ sent, failed });
});
