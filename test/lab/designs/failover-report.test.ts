/** The report about failovers, with rounds whose results are obvious. */
import { expect, test } from 'vitest';
import { type FailoverRound, windowOf } from '../../../src/lab/designs/core/failover-round.ts';
import { FailoverReport } from '../../../src/lab/designs/failover-report.ts';
import { blocksOf, pageOf } from '../../support/report-pages.ts';

const timings = { electionTimeoutMs: 300, roleLeaseMs: 2_000 };
const setups = [
  { name: 'a, "quoted" <b>', timings, isLone: false },
  { name: 'other', timings, isLone: true },
];

function round(setup: string, index: number, elected: number | null): FailoverRound {
  const phases = { noticed: null, elected, written: 10 * index, controlled: 2_000, scheduled: 2_100 };
  const traffic = { sent: 10, failed: index - 1, longestGapMs: index };
  return { setup, fault: 'kill', round: index, phases, traffic, writes: { sent: 4, failed: index } };
}

const report = new FailoverReport(setups, [
  ...[1, 2, 3].map((index) => round('a, "quoted" <b>', index, index === 3 ? null : index)),
  round('other', 1, null),
]);

test('rows have the distribution of each phase, and count rounds in which it did not happen', () => {
  const rows = report.rows().filter(({ setup }) => setup !== 'other');
  expect(rows.map(({ phase, times, missing }) => [phase, times?.median ?? null, times?.max ?? null, missing])).toEqual([
    ['noticed', null, null, 3],
    ['elected', 2, 2, 1],
    ['written', 20, 30, 0],
    ['controlled', 2_000, 2_000, 0],
    ['scheduled', 2_100, 2_100, 0],
  ]);
  expect(report.traffic()[0]).toEqual({
    setup: 'a, "quoted" <b>',
    fault: 'kill',
    sent: 30,
    failed: 3,
    longestGapMs: 3,
  });
});

test('a CSV file has a line a round and quotes what needs it', () => {
  const lines = report.toCsv().split('\n');
  expect(lines).toHaveLength(6);
  expect(lines[1]).toBe('"a, ""quoted"" <b>",kill,1,,1,10,2000,2100,10,0,1,,,4,1');
});

test('the page has the expected times, does not rank a lone master, and takes names as text', () => {
  const page = pageOf(report);
  expect(page.title).toBe('How soon do writes succeed again when the leading master is killed?');
  expect(page.result).toBe('With “a, "quoted" <b>”, the write downtime after a kill is 20 ms.');
  expect(page.warnings).toEqual([expect.stringContaining('“other” cannot fail over')]);
  expect(blocksOf(page, 'table')[0]?.table.join('\n')).toContain('2 s,at once');
  expect(JSON.stringify(page)).not.toMatch(/null|NaN|undefined/);
  expect(report.toHtml()).not.toContain('" <b>');
});

test('a setup whose writes mostly never succeed does not win with its one quick round', () => {
  const roundsOf = (setup: string, times: readonly (number | null)[]) =>
    times.map((written) => ({ ...round(setup, 1, 1), phases: { ...round(setup, 1, 1).phases, written } }));
  const both = ['flaky', 'steady'].map((name) => ({ name, timings, isLone: false }));
  const rounds = [...roundsOf('flaky', [1, ...Array(9).fill(null)]), ...roundsOf('steady', Array(10).fill(300))];
  expect(pageOf(new FailoverReport(both, rounds)).result).toBe(
    '“steady” has the lowest write downtime after a kill (300 ms, against 60 s).',
  );
});

test('the text is no part of the JSON', () => {
  expect(report.text).toMatch(
    /API WRITES FAILED\n.* 2 \(2\), 1 never .* 6 of 12\n[^]*SERVICE REQUESTS FAILED\nkill .* 3 of 30\n/,
  );
  expect(Object.keys(JSON.parse(JSON.stringify(report)))).toEqual(['setups', 'rows', 'traffic', 'rounds']);
});

test('JSON holds the rounds and what follows from them', () => {
  const { rounds, rows } = JSON.parse(JSON.stringify(report));
  expect([rounds.length, rows.length]).toEqual([4, 10]);
});

test.each([
  ['noticed', 'kill', 0, 0],
  ['elected', 'pause', 300, 600],
  ['controlled', 'kill', 0, 0],
  ['scheduled', 'partition', 2_600, 2_900],
] as const)('%s after a %s is due between %i and %i ms', (phase, fault, fromMs, toMs) => {
  expect(windowOf(phase, fault, timings)).toEqual([fromMs, toMs]);
});
