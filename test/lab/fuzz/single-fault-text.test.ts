/** What the text and the page of a search say about its single faults. */
import { expect, test } from 'vitest';
import { parseCommandLine } from '../../../src/cli/core/command-line.ts';
import { fuzzPage } from '../../../src/lab/fuzz/core/fuzz-page.ts';
import { coveredNote } from '../../../src/lab/fuzz/core/single-fault-text.ts';
import { reportWith, singleFaultsAt } from '../../support/fuzz-reports.ts';
import { blocksOf } from '../../support/report-pages.ts';

const row = (place: string, fault: string, duration: string, runs: number, failures = 0) => ({
  place,
  fault,
  duration,
  runs,
  failures,
});
const singleFaults = [
  row('POST /a', 'hold', 'brief', 2),
  row('POST /a', 'hold', 'beyond 5s', 0),
  row('POST /a', 'hold', 'beyond 30s', 0),
  row('POST /a', 'pause', 'brief', 0),
  row('POST /a', 'pause', 'beyond 5s', 0),
  row('POST /a', 'lose', '', 1),
  row('POST /b', 'pause', 'brief', 1),
  row('POST /b', 'pause', 'beyond 5s', 0),
  row('POST /b', 'lose', '', 0),
  row('pod/db-0', 'pause', 'brief', 0),
];
const failure = {
  claim: 'check: no loss',
  runs: 1,
  firstRun: 40,
  placed: null,
  error: 'lost',
  story: [],
  file: 'a.json',
};

test('a search without a failure counts what it has tried, and groups the rest without repeating it', () => {
  const neverTried = ['hold (beyond 5s) at POST /a', 'lose at POST /b', '5 masters'];
  expect(reportWith({ singleFaults, runsLeft: 80, neverTried }).text.split('\n').slice(1)).toEqual([
    'Tried 3 of 10 single faults at 3 places. The rest would take about 80 more runs, or 2 min.',
    'Never tried:',
    '  any fault: pod/db-0',
    '  hold (beyond 5s, beyond 30s): POST /a',
    '  pause (beyond 5s): POST /a; POST /b',
    '  pause (brief): POST /a',
    '  lose: POST /b',
    'Faults and setups never tried: 5 masters',
    'No failure found.',
  ]);
});

test('a search that has tried everything estimates nothing', () => {
  const { text } = reportWith({ singleFaults: [row('POST /a', 'lose', '', 1)], runsLeft: 0 });
  expect(text.split('\n').slice(1)).toEqual(['Tried 1 of 1 single fault at 1 place.', 'No failure found.']);
});

test.for([
  [{ runs: 40, seconds: 4 }, 'about 100 more runs, or 10 s.'],
  [{ runs: 1, seconds: 90 }, 'about 100 more runs, or 2.5 h.'],
  [{ runs: 0, seconds: 3 }, 'about 100 more runs.'],
] as const)('the time of the rest follows from %o', ([effort, end]) => {
  expect(coveredNote({ singleFaults, runsLeft: 100 }, effort)[0]?.slice(-end.length)).toBe(end);
});

test('the text stays short and plain with many places that have odd names', () => {
  const places = Array.from({ length: 100 }, (_, index) => `\u001b[2J\nGET /${index}`.padEnd(300, 'x'));
  const lines = reportWith({ singleFaults: singleFaultsAt(places), runsLeft: 300 }).text.split('\n');
  expect(lines).toHaveLength(10);
  expect(lines[4]).toMatch(/^ {2}\w.*: .*\.\.\.; and \d+ more places$/);
  expect(lines[8]).toMatch(/^ {2}and \d+ more single faults, which/);
  expect(lines.filter((line) => line.length > 190 || /\p{Cc}/u.test(line))).toEqual([]);
});

test('the page has a cell for each place and fault, with its durations', () => {
  const page = fuzzPage(reportWith({ singleFaults, runsLeft: 80 }), 60);
  expect(page.result).toMatch(/^No failure found in 40 runs\. Tried 3 of 10 .* 2 min\.$/);
  const [grid] = blocksOf(page, 'grids')[0].grids;
  expect(grid.faults).toEqual(['hold', 'pause', 'lose']);
  expect(grid.places.map(({ name, cells }) => [name, cells.map((cell) => cell.map(({ runs }) => runs))])).toEqual([
    ['POST /a', [[2, 0, 0], [0, 0], [1]]],
    ['POST /b', [[], [1, 0], [0]]],
    ['pod/db-0', [[], [0], []]],
  ]);
});

test('places without a common fault have separate grids', () => {
  const rows = ['a hold', 'node drain', 'b lose', 'c hold', 'c lose'].map((each) => each.split(' '));
  const page = fuzzPage(reportWith({ singleFaults: rows.map(([place, fault]) => row(place, fault, '', 0)) }), 60);
  const [{ grids }] = blocksOf(page, 'grids');
  expect(grids.map(({ faults, places }) => `${places.map(({ name }) => name)}: ${faults}`)).toEqual([
    'a,b,c: hold,lose',
    'node: drain',
  ]);
});

test('a failure comes first, and a doubt is no pass', () => {
  const failed = reportWith({ singleFaults, runsLeft: 80 }, [failure]);
  expect(failed.text).not.toContain('single fault');
  expect(fuzzPage(failed, 60)).toMatchObject({
    result: 'Violated within 40 runs: “lost”, without any fault.',
    sections: [{ title: 'Report' }, { title: 'Single faults' }],
  });
  expect(fuzzPage(reportWith({ doubts: ['no fault was injected'] }), 60)).toMatchObject({
    title: 'Fuzz test: unknown',
    result: 'Undecided after 40 runs.',
    warnings: ['no fault was injected'],
    sections: [{ title: 'Report' }],
  });
});

test('the text lists the faults that broke the test, and the headline has the error and the plan', () => {
  const failing = [row('node-0', 'kill the node', 'brief', 3, 2), row('node-1', 'kill the node', 'brief', 1, 1)];
  const placed = { steps: [{ at: '1s', kill: 'node-0', for: '20ms' }] };
  const report = reportWith({ singleFaults: [...singleFaults, ...failing] }, [{ ...failure, placed, error: 'a\nb' }]);
  expect(report.text.split('\n').slice(-3, -1)).toEqual([
    'Single faults that broke the test:',
    '  kill the node (brief): node-0; node-1',
  ]);
  expect(fuzzPage(report, 60).result).toBe(
    'Violated within 40 runs: “a”, with the fault plan: kill node-0 for 20ms at 1s.',
  );
});

test.for(['--html', '--report'])('lab fuzz %s names the file of the page', (flag) => {
  expect(JSON.stringify(parseCommandLine(['lab', 'fuzz', flag, 'a.html'], '1.0.0'))).toContain('"report":"a.html"');
});
