/** The quick part of the benchmark `user-bugs` for services, and what a search without a failure admits. */
import { expect, test } from 'vitest';
import { loadUserBug } from '../../../../benchmarks/user-bugs.ts';
import { fuzz, stress } from '../../../../src/lab/index.ts';
import { temporaryProject } from '../../platform/loading/projects.ts';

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
  let [running, overlaps, operations] = [0, 0, 0];
  async function run({ cluster }) {
    operations += 1;
    if (++running > 1) overlaps += 1;
    await cluster.sleep(10);
    running -= 1;
  }
  await stress({ kubernetes: false, simulated: { seed: 1 }, seconds: 30, workloads: [{ run, clients: 3, rate: 10 }] });
  expect(operations).toBeGreaterThanOrEqual(297);
  expect(operations).toBeLessThanOrEqual(300);
  // Independent arrivals give about 20.
  expect(overlaps).toBeGreaterThan(8);
});
