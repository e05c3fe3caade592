/**
 * Goal: typical operators continue in simulation when the leading master dies, and a seed reproduces the run. Method:
 * the operators of test/support/operators, with functions instead of their servers.
 */
import { KubeConfig } from '@kubernetes/client-node';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { clientNodeConfig } from '../../../src/lab.ts';
import { backups } from '../../support/operators/backups.ts';
import { flunderNotes } from '../../support/operators/flunder-notes.ts';
import { sites } from '../../support/operators/sites.ts';
import type { Operator } from '../../support/operators/work.ts';

async function run(operator: Operator, seed: number): Promise<string | null> {
  await using cluster = await Cluster.start({ simulated: { seed }, masters: 3, nodes: 1 });
  const end = await operator.install(cluster, false);
  const incarnation = new AbortController();
  const running = operator.run({
    config: clientNodeConfig(cluster, KubeConfig),
    sleep: (durationMs) => cluster.sleep(durationMs),
    signal: incarnation.signal,
  });
  await operator.trial(cluster, async () => (await cluster.leader()).kill());
  incarnation.abort();
  await running;
  end();
  return cluster.traceHash();
}

test.each([sites, backups, flunderNotes])(
  'an operator $name survives the death of the leading master',
  async (operator) => {
    expect(await run(operator, 21)).toBe(await run(operator, 21));
    await run(operator, 22);
  },
);
