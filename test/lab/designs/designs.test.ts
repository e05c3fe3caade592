/** Places and reports of designs, with measurements whose results are obvious. */
import { expect, test } from 'vitest';
import { labSetups } from '../../../src/cli/core/lab-setup.ts';
import { planTexts, traitsOf } from '../../../src/lab/designs/core/experiment.ts';
import { figureOf } from '../../../src/lab/designs/core/figures.ts';
import { delayBetween, placeDesign, type Regions, regionLinks } from '../../../src/lab/designs/core/regions.ts';
import { type DesignRun, masterSites, needlessElections } from '../../../src/lab/designs/core/run.ts';
import { DesignReport } from '../../../src/lab/designs/design-report.ts';
import { blocksOf, pageOf } from '../../support/report-pages.ts';

const roundTripMs = { eu: { us: 80, asia: 200 }, us: { asia: 150 } };

test('members are distributed over the regions in turn, except for those with a place', () => {
  const masters = ['master-0', 'master-1', 'master-2', 'master-3'];
  const placed = placeDesign({ roundTripMs, members: { eu: ['master-0', 'master-1', 'master-9'] } }, [
    masters,
    ['node-0'],
  ]);
  expect(placed).not.toBeTypeOf('string');
  const links = regionLinks(placed as Regions);
  const fromUs = [...masters, 'node-0'].map((member) => delayBetween(placed as Regions, 'us', member));
  expect(fromUs).toEqual([40, 40, 40, 0, 40]);
  expect(links).toContainEqual({ from: 'master-3', to: 'master-1', delayMinMs: 40 });
  expect(links.some(({ from, to }) => from === 'master-0' && to === 'master-1')).toBe(false);
  expect(placeDesign({ roundTripMs, members: { mars: [] } }, [masters, []])).toContain('regions.members names mars');
  expect(placeDesign({ roundTripMs: {} }, [masters, []])).toContain('at least two regions');
  expect(placeDesign({ roundTripMs: { eu: { us: 80 }, asia: {} } }, [masters, []])).toContain('between eu and asia');
});

/** Ten operations a second, of which `seed - 1` are missing after the fault. */
function run(design: string, seed: number, ms: number): DesignRun {
  const eu = Array.from({ length: 10 }, (_, index) => ({ atMs: index * 100, ms })).toSpliced(4, seed - 1);
  const fault = { fault: 'kill', name: 'kill leader', targets: ['master-0'], fromMs: 100, untilMs: 350 };
  const leaders = [
    { atMs: 0, master: 'master-0' },
    { atMs: 200, master: seed === 3 ? 'master-2' : 'master-1' },
  ];
  const rest = { failed: 0, withoutServiceMs: 100 * seed, messagesPerWrite: 6, survives: seed, faults: [fault] };
  return { design, seed, lastedMs: 1_000, operations: { eu, 'a & b': [] }, leaders, ...rest };
}

const report = new DesignReport(
  ['one <b>', 'never measured'],
  [run('one <b>', 1, 10), run('one <b>', 2, 12), run('one <b>', 3, 11)],
);

test('a row has the median of all seeds, an interval, the worst outage and what every seed survived', () => {
  const latency = { median: 11, interval: { low: 10, high: 12 } };
  const withoutService = { median: 200, interval: { low: 100, high: 300 }, worst: 300, isAtLeast: false };
  const withoutServiceIn = { eu: withoutService, 'a & b': { worst: 1_000 } };
  const leaders = [
    { from: 'master-0', to: 'master-1', times: 2 },
    { from: 'master-0', to: 'master-2', times: 1 },
  ];
  expect(report.rows()).toMatchObject([
    {
      design: 'one <b>',
      profile: 'fast',
      latency: { eu: { p50: latency, p99: latency }, 'a & b': null },
      withoutService,
      withoutServiceIn,
      phases: Object.entries({ before: 1, during: 3, after: 5 }).map(([phase, median]) => {
        return { region: 'eu', phase, latency: { p50: latency }, succeeded: { median }, failed: { median: 0 } };
      }),
      faults: [{ name: 'kill leader', withoutService, withoutServiceIn, leaders }],
      messagesPerWrite: { median: 6, interval: { low: 6, high: 6 } },
      survives: 1,
      failed: { median: 0, interval: { low: 0, high: 0 } },
      unclear: { median: 0, interval: { low: 0, high: 0 } },
      needlessElections: { median: 0, interval: { low: 0, high: 0 } },
      lostLeases: { median: 0, interval: { low: 0, high: 0 } },
      notReadyNodes: null,
      unusableRuns: 0,
      sites: [],
    },
  ]);
  expect(report.text).toMatch(
    /one <b> +0\.20 \[0\.10–0\.30\] s +0\.30 s [^]*kill leader +0\.20 \/ 0\.30 s +0\.20 \/ 0\.30 s /,
  );
  expect(report.text).toMatch(/one <b> +in eu +during +11\.0 \[10\.0–12\.0\] /);
  expect(report.text).toContain(' master-1 (2), master-2 (1)');
  expect(report.text).toContain('In brackets: the range of the runs.');
  expect(figureOf([5])).toEqual({ median: 5, interval: null });
  expect(new DesignReport(['one'], [run('one', 1, 10)]).text).toContain('Use more seeds');
});

test('an operation that a fault interrupts is during it, and an outage belongs to the fault that began it', () => {
  const kill = (name: string, fromMs: number) => ({ fault: 'kill', name, targets: [], fromMs, untilMs: fromMs + 200 });
  const eu = [0, 100, 200, 300, 400, 900].map((atMs) => ({ atMs, ms: 10 }));
  const failures = [{ atMs: 50, ms: 70, isUnclear: true, region: 'eu' }];
  const own = { operations: { eu }, failures, faults: [kill('harmless', 115), kill('harmful', 450)] };
  const [row] = new DesignReport(['one'], [{ ...run('one', 1, 10), ...own }]).rows();
  expect(row.phases.map(({ phase, failed }) => `${phase} ${failed.median}`)).toEqual([
    'before 0',
    'during 1',
    'after 0',
  ]);
  expect(row.faults.map(({ withoutService }) => withoutService.median)).toEqual([100, 500]);
});

test('clients that succeed in bursts do not make one fault take the blame for the next', () => {
  const times = Array.from({ length: 30 }, (_, index) => index * 100).filter((atMs) => atMs < 1_950 || atMs > 2_700);
  const eu = times.flatMap((atMs) => [0, 1, 2].map((client) => ({ client, atMs: atMs + client, ms: 1 })));
  const faults = [500, 1_950].map((fromMs) => ({
    fault: 'kill',
    name: String(fromMs),
    targets: [],
    fromMs,
    untilMs: fromMs + 500,
  }));
  const [row] = new DesignReport(
    ['one'],
    [{ ...run('one', 1, 10), lastedMs: 3_000, operations: { eu }, faults }],
  ).rows();
  expect(row.faults.map(({ withoutService }) => withoutService.median)).toEqual([98, 898]);
  expect(row.faults[0].leaders).toEqual([{ from: 'master-1', to: 'master-1', times: 1 }]);
});

test('a client that is served does not hide the outage of its neighbour', () => {
  const eu = [0, 1].flatMap((client) =>
    Array.from({ length: 10 }, (_, index) => ({ client, atMs: index * 100, ms: 1 })),
  );
  const [row] = new DesignReport(['one'], [{ ...run('one', 1, 10), operations: { eu: eu.toSpliced(2, 5) } }]).rows();
  expect([row.withoutService.median, row.withoutServiceIn['eu'].median]).toEqual([100, 600]);
});

test('the text fits into 120 columns, and loses no region', () => {
  const plain = run('masters=5,profile=kubernetes,heartbeat=100,election=1000', 1, 10);
  const regions = Array.from({ length: 9 }, (_, index) => `europe-west-${index}`);
  const operations = Object.fromEntries(regions.map((region) => [region, plain.operations['eu']]));
  const { text } = new DesignReport([plain.design], [{ ...plain, operations, prevented: ['a reason '.repeat(30)] }]);
  expect(text).not.toMatch(/.{121}/);
  expect(text.match(/IN EUROPE-WEST-\d/g)).toHaveLength(2 * regions.length);
});

test('the page has a line for each seed and region with operations, and the table has a line for each run', () => {
  const page = pageOf(report);
  const [design] = blocksOf(page, 'latencies')[0]?.charts.designs ?? [];
  // The longest outage breaks its line in two.
  expect([design?.lines.length, design?.faults.length]).toEqual([4, 3]);
  expect(page.title).toBe('How does “one <b>” cope with “kill”?');
  expect(report.toHtml()).not.toContain('one <b>');
  expect(report.toCsv().split('\n')[1]).toBe(
    '"one <b>",1,10,10,,,100,6,1,0,0,0,fast,1,0,,,false,100,false,10,10,0,10,10,0,10,10,0,1000,false,,,0,,,0,,,0',
  );
});

test('an outage is a gap in the line with a bar below it, and failures have marks', () => {
  const plain = run('one', 1, 10);
  const eu = Array.from({ length: 100 }, (_, index) => ({ atMs: index * 10, ms: 5 })).filter(
    ({ atMs }) => atMs < 300 || atMs > 700,
  );
  const failures = [{ atMs: 300, ms: 200, isUnclear: true }];
  const page = pageOf(new DesignReport(['one'], [{ ...plain, operations: { eu }, failed: 1, failures }]));
  expect(blocksOf(page, 'latencies')[0]?.charts.designs).toMatchObject([
    { lines: { length: 2 }, outages: [{ from: 0.295, until: 0.715 }], failures: [{ isIndeterminate: true, count: 1 }] },
  ]);
});

test('a run without any success is one long outage', () => {
  const page = pageOf(new DesignReport(['one'], [{ ...run('one', 1, 10), operations: { eu: [] } }]));
  expect(blocksOf(page, 'latencies')[0]?.charts.designs).toMatchObject([{ outages: [{ from: 0, until: 1 }] }]);
});

test('the question of a sweep names the settings that vary', () => {
  const names = ['masters=3,election=50', 'masters=3,election=300'];
  const runs = names.map((name) => ({ ...run(name, 1, 10), faults: [] }));
  const page = pageOf(new DesignReport(names, runs));
  expect(page.title).toBe('Which setting of election performs best without faults?');
  expect(page.result).toBe('There is no difference in median latency in eu (10 ms).');
});

test('a comparison that was interrupted before its first run has a page', () => {
  expect(pageOf(new DesignReport(['one'], []))).toMatchObject({ result: 'There is no run to compare.', sections: [] });
});

test('the conditions name options, links and faults, but no secret', () => {
  const cluster = { masters: 4, learners: 1, adminToken: 'secret', preVote: false, timing: { heartbeatMs: 10 } };
  const links = [{ from: '*', to: '*', delayMinMs: 20, delayMaxMs: 70 }];
  expect(traitsOf({ cluster, links, regions: { members: { eu: ['master-0'], us: [] }, roundTripMs } }).join(', ')).toBe(
    '4 masters (1 non-voting) in eu, custom adminToken, no preVote, heartbeatMs 10, 20–70 ms delay on all links',
  );
  expect(planTexts({ steps: [{ at: '1s', every: '3s', times: 4, kill: 'leader', for: 500 }] })).toEqual([
    { name: 'kill leader', details: 'at 1s, every 3s, 4 times, for 500ms' },
  ]);
});

test('a design has its own sites, of which those may fail that the majority does not need', () => {
  const masters = ['master-0', 'master-1', 'master-2'];
  const sitesOf = (...sites: string[]) =>
    masterSites(placeDesign({ roundTripMs }, [masters, []], sites) as Regions, masters, masters);
  expect(sitesOf('us', 'eu')).toEqual([
    { name: 'eu', masters: 1, mayFail: true },
    { name: 'us', masters: 2, mayFail: false },
  ]);
  expect(placeDesign({ roundTripMs }, [masters, []], ['mars'])).toContain('sites must be some of the regions');
});

test('each fault explains one election', () => {
  const kill = { fault: 'kill', targets: [], fromMs: 1_000, untilMs: 2_000 };
  expect(needlessElections([500, 1_100, 1_400, 9_000], [kill])).toBe(3);
  expect(needlessElections([1_100], [{ ...kill, targets: ['node-0', 'master-0/scheduler'] }])).toBe(1);
});

test('alternatives in a setup give one for each combination', () => {
  const setups = labSetups('election=200/600,preVote=true/false,delay=1-70,regions=eu/eu/us');
  expect(setups.map(({ timing, raft }) => [timing['electionTimeoutMs'], raft?.preVote].join())).toEqual([
    '200,true',
    '200,false',
    '600,true',
    '600,false',
  ]);
  expect(setups[0]).toMatchObject({ delayMs: 1, delayMaxMs: 70, regions: ['eu', 'eu', 'us'] });
  expect(() => labSetups('readMode=fast')).toThrow('readMode must be readIndex or lease or local');
});

test('the text is no part of the JSON', () => {
  expect(Object.keys(JSON.parse(JSON.stringify(report)))).toEqual(['rows', 'runs']);
});
