/**
 * `compare` with designs: the medians are the sums of the links, a planted slow disk or link moves only the columns
 * that it concerns, and equal designs differ by no more than the report says.
 */
import { expect, test } from 'vitest';
import { pictureSvg } from '../../../../src/lab/reports/core/picture/picture.ts';
import {
  compare,
  type DesignOptions,
  DesignReport,
  type DesignRow,
  type Figure,
  type OwnWorkload,
  sweep,
} from '../../../../src/lab.ts';
import { blocksOf, pageOf } from '../../../support/report-pages.ts';

const roundTripMs = { eu: { us: 80, asia: 200 }, us: { asia: 150 } };
/** With a function, the runs stay on this thread, which compiles the code only once. */
const workload: OwnWorkload = ({ cluster, client }) => cluster.store.put(`lab/${client}`, 'x');
const options: DesignOptions = {
  regions: { roundTripMs },
  workload,
  clients: { eu: 4, asia: 4 },
  seeds: 3,
  seconds: 4,
};
const bare = { masters: 3, controllers: [], scheduler: false } as const;

function rowOf(report: DesignReport, design: string): DesignRow {
  const row = report.rows().find((each) => each.design === design);
  if (row === undefined) throw new Error(`no row ${design}`);
  return row;
}

/** A figure without an interval is exact. */
const rangeOf = ({ median, interval }: Figure) => interval ?? { low: median, high: median };

function areDifferent(one: Figure, other: Figure): boolean {
  return rangeOf(one).high < rangeOf(other).low || rangeOf(other).high < rangeOf(one).low;
}

/** Returns the medians of all columns by name. */
function columnsOf({ latency, withoutService, messagesPerWrite, survives }: DesignRow): Record<string, Figure> {
  const times = Object.entries(latency).flatMap(([region, figures]) =>
    figures === null ? [] : [[region, figures.p50] as const, [`${region} p99`, figures.p99] as const],
  );
  return {
    ...Object.fromEntries(times),
    withoutService,
    messagesPerWrite,
    survives: { median: survives, interval: null },
  };
}

/** Returns the names of the columns in which two designs differ by more than the report allows for equal ones. */
function differences(report: DesignReport, one: string, other: string): readonly string[] {
  const [left, right] = [columnsOf(rowOf(report, one)), columnsOf(rowOf(report, other))];
  return Object.entries(left).flatMap(([name, figure]) => {
    return areDifferent(figure, right[name] ?? figure) ? [name] : [];
  });
}

test('median latencies add up the link delays, and fault tolerance matches the number of masters', async () => {
  const report = await compare(
    {
      one: { masters: 1 },
      three: { masters: 3 },
      five: { ...bare, masters: 5 },
      learner: { ...bare, masters: 4, learners: 1 },
    },
    { ...options, seeds: 1 },
  );
  // The leader is in eu. It waits for the nearest majority, which needs us. Clients in asia ask the master in asia,
  // which asks the leader. With one master, they ask it directly.
  const { us, asia } = roundTripMs.eu;
  const sums = { one: [0, asia], three: [us, us + asia], five: [us, us + asia], learner: [us, us + asia] };
  for (const [design, [near = 0, far = 0]] of Object.entries(sums)) {
    const { latency } = rowOf(report, design);
    const [eu, other] = [latency['eu']?.p50.median ?? Number.NaN, latency['asia']?.p50.median ?? Number.NaN];
    if (near === 0) expect(eu).toBeLessThan(10);
    else expect(Math.abs(eu / near - 1)).toBeLessThan(0.1);
    expect(Math.abs(other / far - 1)).toBeLessThan(0.1);
  }
  expect(report.rows().map(({ survives }) => survives)).toEqual([0, 1, 2, 1]);
  // A write costs each follower the entry, its reply, and about every other time the news of the commit, which
  // otherwise travels with the next entry.
  const messages = report.rows().map(({ messagesPerWrite }) => Math.round(messagesPerWrite.median / 2.5));
  expect(messages).toEqual([0, 2, 4, 3]);
});

test('a slow disk or link moves only the columns that it concerns', async () => {
  const slowDisks = { steps: [{ slowDisk: 'every master', by: '50ms', for: '1h' }] } as const;
  const members = { eu: ['master-0', 'master-1'], asia: ['master-2'] };
  const report = await compare(
    {
      plain: bare,
      disks: { ...bare, faults: slowDisks },
      // Only clients in asia use this link, because the two masters in eu are a majority.
      link: { ...bare, links: [{ from: 'master-0', to: 'master-2', delayMinMs: 60 }] },
    },
    { ...options, regions: { roundTripMs: { eu: { asia: 200 } }, members } },
  );
  expect(differences(report, 'plain', 'disks')).toEqual(['eu', 'eu p99', 'asia', 'asia p99']);
  expect(differences(report, 'plain', 'link')).toEqual(['asia', 'asia p99']);
  const moved = columnsOf(rowOf(report, 'link'))['asia']?.median ?? 0;
  expect(moved - (columnsOf(rowOf(report, 'plain'))['asia']?.median ?? 0)).toBeCloseTo(60, -1);
});

test('equal designs differ by no more than the report says', async () => {
  const faults = { steps: [{ at: '1s', kill: 'leader', for: '1s' }] } as const;
  // Equal designs with equal seeds are equal. So the seeds differ, too.
  const reports = await Promise.all(
    [1, 101, 201].map((firstSeed) =>
      compare({ same: bare }, { ...options, clients: { eu: 2, asia: 2 }, faults, seconds: 3, seeds: 10, firstSeed }),
    ),
  );
  const rows = reports.map((report) => columnsOf(rowOf(report, 'same')));
  for (const [index, one] of rows.entries()) {
    for (const other of rows.slice(index + 1)) {
      const different = Object.entries(one).filter(([name, figure]) => areDifferent(figure, other[name] ?? figure));
      expect(different).toEqual([]);
    }
  }
  const asOne = new DesignReport(
    ['0', '1', '2'],
    reports.flatMap(({ runs }, index) => runs.map((run) => ({ ...run, design: String(index) }))),
  );
  expect(pageOf(asOne).result).toMatch(/^The downtime in eu is .*, with differences that are within the noise/);
  // The intervals are not so large that they hide everything.
  expect(rows.every(({ eu }) => rangeOf(eu).high - rangeOf(eu).low < 10)).toBe(true);
});

test('wrong designs and options are refused before the first run', async () => {
  const designs = { one: { masters: 1 } };
  const { regions = { roundTripMs: {} } } = options;
  await expect(compare({})).rejects.toThrow('at least one design');
  await expect(compare(designs, { seeds: 0 })).rejects.toThrow('seeds must be an integer from 1 to 10000, not 0');
  await expect(compare(designs, { regions, clients: { mars: 1 } })).rejects.toThrow(
    'the unknown region mars; the regions are eu, us, asia',
  );
  await expect(compare(designs, { regions: { roundTripMs: { eu: 80 } as never } })).rejects.toThrow(
    'regions.roundTripMs["eu"] must be milliseconds by region, such as { us: 80',
  );
  await expect(compare({ one: { simulated: { seed: 1 } } as never })).rejects.toThrow(
    'cannot have the option simulated',
  );
  await expect(compare(designs, { faults: { steps: [] } })).rejects.toThrow('a list of steps');
  const wrong = { steps: [{ kill: 'master-7', for: '1s' }] } as const;
  await expect(compare(designs, { faults: wrong, seeds: 1 })).rejects.toThrow('a member of the cluster');
  await expect(compare(designs, { workload: () => Promise.reject(new TypeError('a bug')) })).rejects.toThrow('a bug');
});

test('downtime follows the election timeout, and a design without a leader is reported', async () => {
  const links = [{ from: '*', to: '*', delayMinMs: 20, delayMaxMs: 120 }];
  const faults = { steps: [{ at: '1s', pause: 'leader', for: '4s' }] };
  const load = { faults, workload, seconds: 5, seeds: 1, clients: { here: 3 } };
  const design = { ...bare, timing: { heartbeatMs: 10 } };
  // No vote comes back within the election timeout.
  const far = [{ from: '*', to: '*', delayMinMs: 120 }];
  const [hasty] = (await sweep({ ...design, links: far }, { electionTimeoutMs: [50] }, load)).rows();
  expect(hasty).toMatchObject({ design: 'electionTimeoutMs=50', unusableRuns: 1 });
  const [quick, patient] = (await sweep({ ...design, links }, { electionTimeoutMs: [500, 2_000] }, load)).rows();
  // Over these links, seeds give 1.0 to 1.8 s. So the service is back before the patient design has noticed the fault.
  expect(quick?.withoutService.median).toBeLessThan(2_000);
  expect(patient?.withoutService.median).toBeGreaterThan(2_000);
});

test('a site is a target of faults', async () => {
  const faults = { steps: [{ at: '500ms', kill: 'site eu', for: '2s' }] };
  const load = { regions: { roundTripMs }, faults, workload, seconds: 3, seeds: 1, clients: { us: 1 } };
  const { runs } = await compare({ two: { ...bare, sites: ['eu', 'us'] } }, load);
  expect(runs[0]?.faults).toMatchObject([{ targets: ['master-0', 'master-2'] }]);
  expect(runs[0]?.withoutServiceMs).toBeGreaterThan(2_000);
  const wrong = { steps: [{ kill: 'site mars', for: '1s' }] };
  await expect(compare({ two: bare }, { ...load, faults: wrong })).rejects.toThrow('a site among the regions');
});

test('the page has a picture of the first run of each design, with the masters by site', async () => {
  const faults = { steps: [{ at: '500ms', kill: 'site us', for: '500ms' }] };
  const report = await compare(
    { two: { ...bare, sites: ['eu', 'us'] }, three: bare },
    { regions: { roundTripMs }, clients: { eu: 1 }, seeds: 2, seconds: 2, faults },
  );
  const pictures = blocksOf(pageOf(report), 'runs').flatMap(({ runs }) =>
    runs.map(({ recording }) => pictureSvg(recording)),
  );
  const mastersIn = (picture: string) =>
    [...picture.matchAll(/<title>(master-\d), [^<]* (in \w+)/g)].map((match) => `${match[1]} ${match[2]}`);
  expect(pictures.map(mastersIn)).toEqual([
    ['master-0 in eu', 'master-2 in eu', 'master-1 in us'],
    ['master-0 in eu', 'master-1 in us', 'master-2 in asia'],
  ]);
  for (const picture of pictures) expect(picture).toContain('<title>kill master-1</title>');
  expect(JSON.stringify(report)).not.toContain('"states"');
});

test('the default load needs an API server', async () => {
  const faults = { steps: [{ at: '500ms', kill: 'every master/apiserver', for: '2s' }] };
  const { runs } = await compare({ bare }, { faults, seconds: 3, seeds: 1, clients: { here: 1 } });
  expect(runs[0]?.withoutServiceMs).toBeGreaterThan(2_000);
});

test.each([{}, { workload }])('an outage costs the operations that were due during it: %o', async (own) => {
  const faults = { steps: [{ at: '500ms', kill: 'site eu', for: '4s' }] };
  const load = { regions: { roundTripMs }, faults, seconds: 5, seeds: 1, clients: { us: 1 }, ...own };
  const report = await compare({ one: { ...bare, sites: ['eu'] }, three: bare }, load);
  expect(rowOf(report, 'one').failed.median).toBeGreaterThan(35);
  expect(rowOf(report, 'three').failed.median).toBeLessThan(25);
});

test.each([3, 5])('after an election among %d, a client returns to the nearest healthy master', async (masters) => {
  const regions = { roundTripMs: { a: { b: 10, c: 30 }, b: { c: 30 } } };
  const faults = { steps: [{ at: '1s', kill: masters === 3 ? 'master-0' : ['master-0', 'master-3'], for: '8s' }] };
  const options = { regions, faults, clients: { a: 1 }, seconds: 9, seeds: 2, rate: 20 };
  const report = await compare({ design: { masters, profile: 'kubernetes' } }, options);
  // Through b, a write travels for 40 ms, or for 70 ms if c leads. It takes 90 ms only if the client passes b by.
  expect(rowOf(report, 'design').phases.find(({ phase }) => phase === 'during')?.latency?.p50.median).toBeLessThan(90);
});
