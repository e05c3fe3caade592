/**
 * Goal: the trace of a user's bug shows its cause in a page, and no trace accuses a correct cluster. Method: the
 * programs of benchmarks/user-bugs with their fault plans, and built-in workloads under faults.
 */
import { resolve } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { hasPackages, loadUserBug } from '../../../../benchmarks/user-bugs.ts';
import { violationsOf } from '../../../../src/lab/engine/core/violation.ts';
import { TrialPool } from '../../../../src/lab/engine/trial-pool.ts';
import { rules } from '../../../../src/lab/replay/core/selection.ts';
import { traceOf } from '../../../../src/lab/replay/core/trace.ts';

const pool = new TrialPool(1);

afterAll(() => pool[Symbol.dispose]());

/** Without `plan`, it uses that of the program. */
async function expectCause(name: string, linesMax: number, plan?: object): Promise<void> {
  const { buggy, faults, seconds, cause } = await loadUserBug(name);
  const options = { faults: plan ?? faults, endsEarly: true, ...(seconds && { seconds }) };
  const trial = { seed: 1, subject: 'workloads', module: resolve(buggy), options, steps: [] } as const;
  const { verdict, log } = await pool.run({ trial, record: 'messages' });
  expect(verdict.outcome, verdict.text).toBe('violated');
  const { text, lines } = traceOf(log, violationsOf(verdict)[0]);
  for (const pattern of cause) expect(text).toMatch(pattern);
  expect(lines.length).toBeLessThan(linesMax);
  expect(rules.flatMap((rule) => rule(log))).toEqual([]);
}

test.for(['archive', 'credits', 'meters', 'scanner', 'silent-watch', 'pool-leak', 'recharge'])(
  'the trace of %s shows the cause',
  (name) => expectCause(name, 60),
);

// The program's own plan has so many faults that they would fill the page.
test('the trace of stale-fill shows the cause', () =>
  expectCause('stale-fill', 60, {
    steps: [{ when: 'any pod sends POST /fill', skip: 3, times: 5, delay: 'that request', by: '1500ms' }],
  }));

test.runIf(hasPackages('redis-lock')).for([
  ['redis-lock', { when: 'any pod sends Redis GET cart', skip: 25, delay: 'that member', by: '600ms', for: '1s' }],
  ['redis-job', { when: 'any pod sends Redis HSETNX payouts', skip: 5, pause: 'pod/db-0', for: '4s' }],
  ['redis-failover', undefined],
] as const)('the trace of %s shows the cause, with the step %j', async ([name, step]) => {
  await expectCause(name, 100, step && { steps: [step] });
});

test('a request that is delayed beyond its timeout shows its source line, and when it was made', async () => {
  const { buggy } = await loadUserBug('wallet');
  const steps = [{ when: 'client-0 sends put payment/*', delay: 'client-0', oneWay: true, by: '2400ms', for: '250ms' }];
  const trial = { seed: 1, subject: 'workloads', module: resolve(buggy), options: { faults: null }, steps } as const;
  const { verdict, log } = await pool.run({ trial, record: 'messages' });
  expect(traceOf(log, violationsOf(verdict)[0]).text).toMatch(
    /= paid .*\(made at 0\.\d+ s, and delayed until now\) \(timed out at 0\.\d+ s\) +\[\S+wallet\.mjs:\d+\]/,
  );
});

test('a reply that its client does not get is shown as lost', async () => {
  const { buggy } = await loadUserBug('wallet');
  const steps = [{ when: 'client-0 sends put payment/*', drop: 'client-0', chance: 1, for: '30ms' }];
  const trial = { seed: 1, subject: 'workloads', module: resolve(buggy), options: { faults: null }, steps } as const;
  const { log } = await pool.run({ trial, record: 'messages' });
  const lost = log.messages.filter(({ fault }) => fault === 'lost');
  expect(lost).toMatchObject([{ to: expect.stringContaining('client-0'), answers: expect.any(Number) }]);
});

const ofStore = ['registers', 'locks', 'elections', 'leases', 'ranges'];
const ofApi = ['objects', 'counters', 'finalizers', 'watchers', 'reads', 'owners'];

test.for([
  [
    ofStore,
    { masters: 3 },
    [
      { at: '300ms', pause: 'leader', for: '1500ms' },
      { driftClock: 'leader', rate: 4, for: '2s' },
    ],
  ],
  [
    ofStore,
    { masters: 1 },
    [
      { at: '100ms', addMasters: 1 },
      { at: '200ms', pause: 'random client', for: '1500ms' },
    ],
  ],
  [
    ofApi,
    { masters: 3 },
    [
      { at: '200ms', kill: 'leader', for: '300ms' },
      { at: '700ms', compact: 'history' },
    ],
  ],
  [
    ofApi,
    { masters: 3 },
    [
      { delayWatches: 'every master', by: ['1ms', '400ms'], for: '1s' },
      { at: '300ms', isolate: 'leader', for: '600ms' },
    ],
  ],
] as const)('no remark accuses a correct cluster: case %$', async ([runs, cluster, steps]) => {
  const workloads = runs.map((run) => ({ run, rate: 10 }));
  const options = {
    ...cluster,
    nodes: 0,
    controllers: ['garbage-collector'],
    scheduler: false,
    workloads,
    seconds: 1.5,
  };
  const trial = { seed: 1, subject: 'workloads', module: null, options, steps } as const;
  const { verdict, log } = await pool.run({ trial, record: 'messages' });
  expect(violationsOf(verdict)).toEqual([]);
  expect(log.messages.length).toBeGreaterThan(1_000);
  expect(rules.flatMap((rule) => rule(log))).toEqual([]);
});
