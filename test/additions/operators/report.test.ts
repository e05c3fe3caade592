/** The outcome and the text of the report about a program. */
import { expect, test } from 'vitest';
import { junitText } from '../../../src/additions/operators/core/junit.ts';
import { Noise } from '../../../src/additions/operators/core/noise.ts';
import { faultNote } from '../../../src/additions/operators/core/operator-fault.ts';
import {
  combined,
  type OperatorResult,
  operatorReport,
} from '../../../src/additions/operators/core/operator-report.ts';
import { Trace } from '../../../src/additions/operators/core/trace.ts';
import { crashReport } from '../../../src/lab/controllers/core/crash-report.ts';
import { profileNote } from '../../../src/lab/reports/core/format.ts';

const faults = 'crash after create secrets default/volume in step 1';
const record = { replicas: 1, writes: [], watched: [], steps: [] };
const nothing = {
  record,
  forbidden: [],
  subjects: [],
  durationMs: 0,
  steps: [],
  errors: [],
  output: [],
  times: [],
  writes: [],
  exits: [],
};
const passed: OperatorResult = { faults, isHit: true, failed: 0, runs: 1, ...nothing };
const reportOf = (results: readonly OperatorResult[], omitted = 0, exits: readonly string[] = []) =>
  operatorReport(
    { baseline: { exits, forbidden: [], warnings: [], omissions: [] }, explored: { results, omitted }, notes: [] },
    (only) => `again --only '${only}'`,
  );

test('a report has the trace of a failure and the command that repeats it', () => {
  const trace = new Trace();
  trace.request('update secrets default/volume').isIdle = true;
  trace.note('you created sites default/shop');
  trace.request('create secrets default/volume').annotation = '409 Conflict';
  trace.request('create secrets default/volume').annotation = '409 Conflict';
  const errors = ['secret/volume is missing; it exists in a fault-free run'];
  const report = reportOf([{ ...passed, steps: trace.lines, errors, failed: 2, runs: 2 }], 3);
  expect(report).toMatchObject({ outcome: 'violated', ok: false, triggered: 1, hit: 1, points: 1, omitted: 3 });
  expect(report.failures).toMatchObject([{ errors, wrong: errors }]);
  expect(report.text).toBe(`\
The operator does not survive: crash after create secrets default/volume in step 1
       you created sites default/shop
    1  create secrets default/volume: 409 Conflict (2 times)
Final state: secret/volume is missing; it exists in a fault-free run
This happened in 2 of 2 runs. Run it again: again --only 'crash after create secrets default/volume in step 1'
${profileNote(['fast'])}
1 of 1 faults happened, 3 were skipped.`);
});

test.each<[string, readonly OperatorResult[], number, string]>([
  ['without a planned fault', [], 0, 'Nothing was tested: the operator changes no object'],
  ['if all faults were left out', [], 4, 'Nothing was tested: no fault was injected'],
  ['if no fault happened', [{ ...passed, isHit: false }], 0, 'Nothing was tested: no fault was injected'],
  ['if some faults were left out', [passed], 4, 'UNKNOWN  The search was cut short, with 4 faults left'],
  ['after a single failed run', [passed, { ...passed, errors: ['lost'], failed: 1, runs: 3 }], 0, 'Undecided'],
])('the outcome is unknown %s', (_name, results, omitted, headline) => {
  const report = reportOf(results, omitted);
  expect(report).toMatchObject({ outcome: 'unknown', ok: false, failures: [] });
  expect(report.text).toContain(headline);
  expect(report.text).not.toContain('survives');
});

test('a long trace keeps its faults, and folds repeated requests', () => {
  const trace = new Trace();
  trace.note('the program crashed');
  for (let turn = 0; turn < 84; turn += 1) trace.request(`create secrets ${turn % 42}`);
  expect(trace.lines.slice(0, 3)).toEqual([
    '     (2 earlier requests omitted)',
    '     the program crashed',
    '  3  create secrets 2 (2 times)',
  ]);
});

const failing = (subject: string): OperatorResult => ({ ...passed, errors: [subject], subjects: [subject], failed: 1 });

test('a failure needs the same error twice, after its fault, and not in a control run', () => {
  expect(combined([failing('a'), passed, failing('a')])).toMatchObject({ failed: 2, runs: 3 });
  expect(combined([failing('a'), failing('b')])?.failed).toBe(1);
  expect(combined([failing('a'), { ...failing('a'), isHit: false }])?.failed).toBe(1);
  const noise = new Noise();
  noise.add([{ type: 'status', name: 'site/a', path: 'status.tries', text: '', isWritten: true }]);
  const subjects = ['site/a:status.phase', 'site/a:spec.size', 'site/b:status.tries'];
  expect(subjects.map((subject) => noise.removeFrom(failing(subject)).failed)).toEqual([0, 1, 1]);
});

test('JUnit XML has a case for each fault, and no character that XML forbids', () => {
  const results = [passed, { ...passed, isHit: false }, { ...failing('<a>\u0007'), failed: 2 }];
  const text = junitText([], results);
  expect(text).toContain('tests="4" failures="1" errors="0" skipped="1"');
  expect(text).toContain('<failure message="&lt;a&gt;">');
});

test('a fault that is untried, or whose failure a control run shares, is no pass in JUnit XML', () => {
  const struck = new Noise().removeFrom({ ...failing('a'), failed: 2 }, ['a']);
  expect(junitText(['cut short'], [struck], ['refusal'])).toContain('tests="3" failures="0" errors="1" skipped="2"');
  expect(reportOf([passed, struck]).text).toContain('with 1 of 2 faults, a difference also occurred without faults');
});

test('a report claims no rerun, effect or fault that was not seen', () => {
  const { text } = reportOf([combined([failing('a'), failing('b'), failing('c')]) ?? passed]);
  expect(text).toContain(`These failures are not confirmed:\n  ${faults} (3 runs): a`);
  expect(text).not.toContain('passed');
  expect(faultNote('crashAfter', false)).toBe('the operator crashed: the request had no effect');
  const point = { type: 'refusal', number: 9 } as const;
  expect(crashReport([{ point, points: [point], isHit: false, steps: [], wrong: 'lost' }], 1).text).toMatch(
    /^The controller fails, although not all of this was injected: refusal of request 9/,
  );
});

test('exits, the times of failovers and unavoidable writes are facts, and no failures', () => {
  const write = { type: 'inFlight', replica: 1, request: 'create secrets default/a', afterLossMs: 900 } as const;
  const failover = { faults: 'pause leader before step 1', times: [{ takeoverMs: 15_240, firstWriteMs: 15_400 }] };
  const exits = ['with exit code 2: panic'];
  const report = reportOf([{ ...passed, ...failover, writes: [write], exits }], 0, ['by a signal: bye']);
  expect(report).toMatchObject({ outcome: 'ok', ok: true, failovers: [{ ...failover, writes: [write] }] });
  expect(report.text).toBe(`\
The operator survives.
Failovers:
  pause leader before step 1
    the other replica took over after 15.2 s; first write after 15.4 s
    1 write already in flight when the Lease was lost (not a failure): create secrets default/a
Exits that the test did not inject:
  without faults: by a signal: bye
  pause leader before step 1: with exit code 2: panic
${profileNote(['fast'])}
1 of 1 faults happened.`);
});
