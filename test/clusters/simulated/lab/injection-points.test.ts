/** A fault at a message must have a target that exists. Otherwise its run only repeats an earlier one. */
import { expect, test } from 'vitest';
import { recordTrial } from '../../../../src/lab/engine/recorded-trial.ts';

test('injection points name only masters, nodes, clients and the actors of the workload', async () => {
  const cluster = { masters: 2, nodes: 1, controllers: [], loadBalancer: {} };
  const options = { ...cluster, seconds: 1.2, workloads: [{ run: 'locks', rate: 5 }], endsEarly: true };
  const trial = { seed: 1, subject: 'workloads', module: null, options, steps: [] };
  const { coverage } = await recordTrial({ trial, record: 'coverage' });
  const named = new Set(coverage.injectionPoints.flatMap(({ members }) => members));
  expect([...named]).toContain('node-0');
  expect([...named].filter((name) => !/^(master|node|client|stress-.*-actor)-\d+$/.test(name))).toEqual([]);
});
