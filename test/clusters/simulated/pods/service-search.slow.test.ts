/** The quick part of the benchmark `user-bugs` for services, and what a search without a failure admits. */
import { expect, test } from 'vitest';
import { loadUserBug } from '../../../../benchmarks/user-bugs.ts';
import { Random } from '../../../../src/base/random.ts';
import { TrialPool } from '../../../../src/lab/engine/trial-pool.ts';
import { fuzzWith } from '../../../../src/lab/fuzz/fuzz.ts';
import { generatorFor } from '../../../../src/lab/fuzz/setups.ts';
import { fuzz, stress } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';

test.each(['pool-leak', 'tickets'])(
  'fuzz outlasts the timeout behind which %s has its bug',
  async (name) => {
    const { buggy, symptom } = await loadUserBug(name);
    const found = new AbortController();
    const onProgress = ({ failures }) => failures > 0 && found.abort();
    const options = { runs: 100, threads: 1, folder: temporaryProject({}), signal: found.signal, onProgress };
    expect((await fuzz(buggy, options)).failures[0]?.error).toMatch(symptom);
  },
  300_000,
);

test('a search without a failure names the timeouts that no fault has outlasted', async () => {
  const folder = temporaryProject({
    'test.mjs': `const run = ({ cluster }) => (setTimeout(() => {}, 90_000), cluster.store.get('key'));
      export default { kubernetes: false, seconds: 1, workloads: [{ run, rate: 10 }] };`,
  });
  const { text } = await fuzz(`${folder}/test.mjs`, { runs: 5, threads: 1, folder });
  expect(text).toMatch(/The longest fault lasted [\d.]+ s\. No fault has outlasted your timeouts of 90 s\./);
});

test('clients with a rate keep it, and overlap without a fault', async () => {
  let [running, overlaps] = [0, 0];
  async function run({ cluster }) {
    if (++running > 1) overlaps += 1;
    await cluster.sleep(10);
    running -= 1;
  }
  const workloads = [{ run, clients: 3, rate: 10 }];
  const verdict = await stress({ kubernetes: false, simulated: { seed: 1 }, seconds: 30, workloads });
  const operations = verdict.workloads[0]?.outcomes.done?.count;
  expect(operations).toBeGreaterThanOrEqual(297);
  expect(operations).toBeLessThanOrEqual(300);
  // Independent arrivals give about 20.
  expect(overlaps).toBeGreaterThan(8);
});

test('a check has its time to settle after a request that is held beyond the run', async () => {
  let written: Promise<unknown> | undefined;
  const verdict = await stress({
    kubernetes: false,
    simulated: { seed: 1 },
    seconds: 1,
    settleMs: 1_000,
    workloads: [
      { rate: 10, run: ({ cluster }) => void (written ??= cluster.store.put('key', 'late').catch(() => {})) },
    ],
    faults: { steps: [{ when: 'any client sends put key', delay: 'that request', by: '20s' }] },
    check: async ({ store }) => expect(await store.get('key')).toBeTruthy(),
  });
  expect(verdict.outcome, verdict.text).toBe('ok');
});

test('a search that is stopped during the rerun of its failure does not doubt the determinism of the test', async () => {
  const folder = temporaryProject({
    'test.mjs': `export default { kubernetes: false, seconds: 1, settleMs: 1, workloads: [{ run: ({ cluster }) => cluster.store.get('key'), rate: 10 }], check() { throw new Error('wrong'); } };`,
  });
  const stop = new AbortController();
  using pool = new TrialPool(1, stop.signal);
  const run = (task) => {
    const result = pool.run(task);
    if (task.record === 'messages') stop.abort();
    return result;
  };
  const generator = await generatorFor(`${folder}/test.mjs`, [], new Random(1));
  const options = { runs: 5, failuresMax: 1, signal: stop.signal };
  const { text } = await fuzzWith(generator, { threads: 1, run }, { files: `${folder}/found` }, options);
  expect(stop.signal.aborted).toBe(true);
  expect(text).toContain('wrong');
  expect(text).not.toMatch(/deterministic|rerun/);
});
