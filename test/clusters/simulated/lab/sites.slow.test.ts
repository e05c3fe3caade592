/** `compare` with sites: what a fault of a site does to its clients, and the figures for each site, phase and fault. */
import { expect, test } from 'vitest';
import { type FaultStep, readyFaultPlans } from '../../../../src/index.ts';
import { compare, type Design, type DesignOptions, type OwnWorkload } from '../../../../src/lab.ts';
import { blocksOf, pageOf } from '../../../support/report-pages.ts';

const bare = { masters: 3, controllers: [], scheduler: false } as const;
const regions = { roundTripMs: { a: { b: 10, c: 30 }, b: { c: 30 } } };
/** With a function, the runs stay on this thread, which compiles the code only once. */
const workload: OwnWorkload = ({ cluster, client }) => cluster.store.put(`lab/${client}`, 'x', { timeoutMs: 500 });
const options: DesignOptions = { regions, workload, clients: { a: 1, b: 1, c: 1 }, timeoutMs: 300, seeds: 1 };

async function reportOf(step: object, design: Design = {}, own: DesignOptions = {}) {
  const faults = { steps: [{ at: '1s', for: '4s', ...step } as FaultStep] };
  return compare({ design: { ...bare, ...design } }, { ...options, faults, seconds: 6, ...own });
}

/** Returns the regions whose clients got nothing done for the four seconds of the fault. */
async function unservedBy(...setup: Parameters<typeof reportOf>): Promise<string> {
  const { withoutServiceIn } = (await reportOf(...setup)).rows()[0];
  const times = Object.entries(withoutServiceIn).map(([region, { median }]) => [region, median] as const);
  // An election and a client's change of servers take far less.
  expect(times.filter(([, ms]) => ms > 2_000 && ms < 3_900)).toEqual([]);
  return times.flatMap(([region, ms]) => (ms >= 3_900 ? region : [])).join();
}

test.each([
  [{ isolate: 'site a' }, {}, 'a'],
  [{ isolate: 'site a', oneWay: true }, {}, 'a'],
  [{ kill: 'site b' }, {}, 'b'],
  [{ pause: 'site c' }, {}, 'c'],
  [{ drop: 'site b', chance: 1 }, {}, 'b'],
  [{ partition: ['site c', ['site a', 'site b']] }, {}, 'c'],
  [{ isolate: 'master-0' }, {}, ''],
  // The majority keeps working for the clients beside it, and nobody else reaches it.
  [{ isolate: 'site a' }, { sites: ['a', 'a', 'b'] }, 'b,c'],
  // The site has nothing but clients.
  [{ isolate: 'site c' }, { sites: ['a', 'b'] }, 'c'],
  [{ kill: 'site c' }, { sites: ['a', 'b'] }, 'c'],
  [{ partition: ['site a', 'site c'] }, { sites: ['a'] }, 'c'],
  [{ isolate: 'master-0' }, { masters: 1 }, 'a,b,c'],
])('%j in %j leaves the clients of "%s" without service', async (step, design, unserved) => {
  expect(await unservedBy(step, design)).toBe(unserved);
});

test('the default load and a load balancer do not cross a cut either', async () => {
  for (const design of [{}, { loadBalancer: { intervalMs: 200, failures: 1 } }])
    expect(await unservedBy({ isolate: 'site a' }, design, { workload: undefined })).toBe('a');
});

test('a watch delivers nothing across a cut, and catches up afterwards', async () => {
  const arrivalsMs: number[] = [];
  let startMs = 0;
  const watching: OwnWorkload = async (context) => {
    const { cluster, client } = context;
    if (client === 1) return workload(context);
    if (startMs === 0) {
      startMs = cluster.nowMs();
      cluster.store.watch('lab/1').subscribe(() => arrivalsMs.push(cluster.nowMs() - startMs));
    }
    await cluster.sleep(50);
  };
  const { runs } = await reportOf(
    { isolate: 'site c' },
    { sites: ['a'] },
    { workload: watching, clients: { c: 1, a: 1 } },
  );
  expect(arrivalsMs.filter((atMs) => atMs > 1_100 && atMs < 4_900)).toEqual([]);
  expect(arrivalsMs.length).toBeGreaterThanOrEqual(runs[0].operations['a'].length - 2);
});

test('a delay or a slowdown of a site reaches its clients, and shows only during the fault', async () => {
  for (const step of [
    { delay: 'site c', by: '50ms' },
    { slow: 'site c', run: '10ms', of: '200ms' },
  ]) {
    const { phases } = (await reportOf(step, { sites: ['a'] })).rows()[0];
    const slow = phases.filter(({ region, latency }) => latency.p50.median > (region === 'c' ? 70 : 30));
    expect(slow).toMatchObject([{ region: 'c', phase: 'during' }]);
    expect(phases).toHaveLength(9);
  }
});

test('a client returns to a restarted master only when that serves', async () => {
  const own = { workload: undefined, seconds: 10 };
  const report = await reportOf({ kill: 'master-1', for: '2s' }, { profile: 'kubernetes' }, own);
  expect(report.rows()[0].phases.filter(({ phase, failed }) => phase === 'after' && failed.median > 0)).toEqual([]);
});

test('the downtime does not depend on when the load ends', async () => {
  const reports = await Promise.all(
    [2, 4, 8].map((seconds) => reportOf({ kill: 'leader' }, { masters: 1 }, { seconds })),
  );
  const downtimes = reports.map((report) => report.rows()[0].withoutService);
  expect(downtimes[0]).toMatchObject({ median: expect.toSatisfy((ms) => ms > 4_000), isAtLeast: false });
  expect(downtimes.slice(1)).toEqual([downtimes[0], downtimes[0]]);
  const [{ recording }] = blocksOf(pageOf(reports[0]), 'runs')[0].runs;
  const failed = recording.clients.filter(({ operations }) => operations.some(({ result }) => result !== 'done'));
  expect(failed.map(({ name }) => name)).toEqual(['clients in a', 'clients in b', 'clients in c']);
});

test('an outage that is not over a minute after the load is a lower bound, for its clients only', async () => {
  const report = await reportOf({ isolate: 'site c', for: '1h' }, {}, { seconds: 3 });
  expect(report.rows()[0]).toMatchObject({
    withoutService: { worst: expect.toSatisfy((ms) => ms < 500), isAtLeast: false },
    withoutServiceIn: {
      a: { isAtLeast: false },
      c: { median: expect.toSatisfy((ms) => ms > 61_000), isAtLeast: true },
    },
  });
  expect(report.text).toMatch(/at least 6\d\.\d\d s/);
  expect(pageOf(report).warnings).toEqual([expect.stringContaining('in c is longer than shown')]);
});

test('a master that replaces another one is as far away', async () => {
  const far = { regions: { roundTripMs: { a: { b: 100 } } }, clients: { a: 1 }, seconds: 12 };
  const report = await reportOf({ removeMasters: 'master-1', for: '1s' }, { masters: 2 }, far);
  expect(report.runs[0].operations['a'].at(-1)?.ms).toBeGreaterThan(100);
});

test('each-failure has a row for each master and site, and says where the leader went', async () => {
  const designs = { spread: bare, lopsided: { ...bare, sites: ['a', 'a', 'b'] } };
  const report = await compare(designs, {
    regions,
    workload,
    rate: 2,
    seeds: 1,
    faults: readyFaultPlans['each-failure'],
  });
  const [spread, lopsided] = report.rows();
  const masters = ['master-0 in a', 'master-1 in b', 'master-2 in c'];
  const namesOf = (targets: string[]) =>
    ['kill', 'isolate'].flatMap((fault) => targets.map((its) => `${fault} ${its}`));
  expect(spread.faults.map(({ name }) => name)).toEqual([
    ...namesOf(masters),
    ...namesOf(['site a', 'site b', 'site c']),
  ]);
  const fatal = ({ faults }) =>
    faults.flatMap(({ name, withoutService }) => (withoutService.worst > 9_000 ? name : []));
  expect([fatal(spread), fatal(lopsided)]).toEqual([[], ['kill site a']]);
  const cut = lopsided.faults.find(({ name }) => name === 'isolate site a')?.withoutServiceIn;
  expect(Object.values(cut).map(({ median }) => median > 9_000)).toEqual([false, true, true]);
  expect(spread.faults[0].leaders).toEqual([{ from: masters[0], to: expect.stringMatching(/in [bc]$/), times: 1 }]);
  expect(report.text).toMatch(/for spread .*\n.*NEW LEADER\nkill master-0 in a .* [bc]\n/);
  expect(report.text).not.toMatch(/same faults|No effect|.{121}/);
});

test('a fault gets no blame for the next one, and two steps with the same words have two rows', async () => {
  const steps = [
    { at: '1s', for: '1s', slowDisk: 'follower', by: '1ms' },
    { at: '2s', for: '200ms', kill: 'every master' },
    { at: '5s', for: '1h', kill: 'every master' },
  ];
  const { faults } = (await reportOf({}, {}, { faults: { steps }, rate: 5 })).rows()[0];
  expect(faults.map(({ name, withoutService }) => [name, withoutService.worst])).toEqual([
    ['slowDisk follower', expect.toSatisfy((ms) => ms < 300)],
    ['kill every master, at 2s, for 200ms', expect.toSatisfy((ms) => ms > 300 && ms < 3_000)],
    ['kill every master, at 5s, for 1h', expect.toSatisfy((ms) => ms > 60_000)],
  ]);
  expect(faults.map(({ leaders }) => leaders[0].to)).toEqual(['master-0 in a', expect.any(String), null]);
});

test('a long fault gets no blame for one that begins during it', async () => {
  const steps = [
    { at: '1s', for: '5s', kill: 'master-2' },
    { at: '2s', for: '2s', kill: 'leader' },
  ];
  const { faults } = (await reportOf({}, {}, { faults: { steps } })).rows()[0];
  expect(faults.map(({ withoutService }) => withoutService.worst > 1_000)).toEqual([false, true]);
  expect(faults[0].leaders).toMatchObject([{ from: 'master-0 in a', to: 'master-0 in a' }]);
});

test('the operations of clients that are dead have certainly failed', async () => {
  const { failed, unclear } = (await reportOf({ kill: 'site c' }, { sites: ['a'] }, { workload: undefined })).rows()[0];
  expect(failed.median).toBeGreaterThanOrEqual(39);
  expect(unclear.median).toBeLessThanOrEqual(1);
});

test('the page does not recommend a design for the one site that it serves', async () => {
  const faults = { steps: [{ at: '1s', isolate: 'site a', for: '4s' }] };
  const designs = { spread: bare, lopsided: { ...bare, sites: ['a', 'a', 'b'] } };
  const { result } = pageOf(await compare(designs, { ...options, faults, seconds: 6 }));
  expect(result).toMatch(/“spread” has the lowest downtime in b .* downtime in c/);
});

test('turns for which the load is too short are reported', async () => {
  const report = await reportOf({ kill: 'each site', every: '2s', for: '1s' }, {}, { seconds: 4 });
  expect(report.text).toContain('the turns that were left when the load ended');
});

test('each-failure needs no sites, and each master has a client that it costs time', async () => {
  const report = await compare({ bare }, { workload, rate: 1, seeds: 1, faults: readyFaultPlans['each-failure'] });
  expect(report.runs).toMatchObject([{ faults: { length: 6 }, prevented: [] }]);
  const cuts = report.rows()[0].faults.slice(3);
  expect(cuts.map(({ withoutServiceIn }) => withoutServiceIn['here'].median > 1_200)).toEqual([true, true, true]);
});
