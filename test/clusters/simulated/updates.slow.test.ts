/** `update` under generated faults in simulation; see test/support/cases/updates/scenario.ts. PROPERTY_SEED chooses the runs. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { runUpdates } from '../../support/cases/updates/scenario.ts';

const firstSeed = Number(process.env['PROPERTY_SEED'] ?? 1);
const seeds = (count: number) => Array.from({ length: count }, (_, index) => firstSeed + index);

async function run(seed: number, way?: string) {
  await using cluster = await Cluster.start({ masters: 3, kubernetes: false, simulated: { seed } });
  return await runUpdates(cluster, { seed, faults: 12, longestMs: 6_000, way });
}

test('each put belongs to one update, which saw the state before it and reports its outcome', async () => {
  const missing = new Set([
    'conflict',
    'missing key',
    'lockLost',
    'indeterminate',
    'fenced indeterminate',
    'applied late',
  ]);
  for (const [index, seed] of seeds(50).entries()) {
    const { calls, violations, unacknowledged } = await run(seed);
    expect(violations, `seed ${seed}`).toEqual([]);
    if (unacknowledged > 0) missing.delete('applied late');
    for (const { attempts, outcome, code, fence } of calls) {
      if (attempts.length > 1) missing.delete('conflict');
      if (attempts[0]?.basedOn === 0) missing.delete('missing key');
      missing.delete(code);
      missing.delete(fence === null ? outcome : `fenced ${outcome}`);
    }
    if (index >= 5 && missing.size === 0) break;
  }
  expect([...missing]).toEqual([]);
});

test.each(['get and put', 'retry of any error'])('the checks notice a %s in place of the update', async (way) => {
  for (const seed of seeds(50)) if ((await run(seed, way)).violations.length > 0) return;
  expect.fail('no run had a violation');
});
