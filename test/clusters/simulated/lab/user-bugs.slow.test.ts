/**
 * Each program in benchmarks/user-bugs has a real bug: its faults show it with any seed, and its fixed variant survives
 * them. PROPERTY_SEED chooses the runs.
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { hasPackages, loadUserBug, userBugNames } from '../../../../benchmarks/user-bugs.ts';
import type { Cluster, FaultPlan } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';
import { decidePowerFailures, type Fate } from '../../../support/power-failures.ts';

const simulated = { seed: Number(process.env['PROPERTY_SEED'] ?? 1) };

/** What a power failure must leave for these bugs to show. A fault plan cannot say that. */
const fates: Readonly<Record<string, Fate>> = {
  'empty-rename': { names: 'kept', data: 'lost' },
  'torn-tail': { names: 'kept', data: 'zeros' },
};

/** These programs have their race in `setup`, and `stress` begins its `faults` only after that. */
const racesInSetup = new Set(['postgres-migrate']);

async function setupWithFaults(module: string, faults: FaultPlan) {
  const { default: program } = await import(pathToFileURL(resolve(module)).href);
  return (cluster: Cluster) => Promise.all([cluster.faults.run(faults), program.setup(cluster)]);
}

test.for(userBugNames().filter(hasPackages))('%s', async (name) => {
  const { buggy, fixed, faults, symptom, seconds, needsFaults = true } = await loadUserBug(name);
  const fate = fates[name];
  if (fate !== undefined) decidePowerFailures(fate);
  async function runWithFaults(module: string) {
    const plan = racesInSetup.has(name) ? { setup: await setupWithFaults(module, faults) } : { faults };
    return stress({ module, ...plan, ...(seconds && { seconds }), simulated });
  }
  const resultOf = ({ outcome, text }): string => (outcome === 'violated' && symptom.test(text) ? 'bug' : outcome);

  const ofBuggy = await runWithFaults(buggy);
  expect(resultOf(ofBuggy), ofBuggy.text).toBe('bug');
  const ofFixed = await runWithFaults(fixed);
  expect(ofFixed.outcome, ofFixed.text).toBe('ok');
  // A race that needs no fault shows with some seeds only, but nothing else may go wrong with any.
  const calm = await stress({ module: buggy, simulated });
  expect(needsFaults ? ['ok'] : ['ok', 'bug'], calm.text).toContain(resultOf(calm));
});
