/** A flood of messages is a violation, but a cluster that is busy with its clients is none. */
import { expect, test } from 'vitest';
import { type OwnWorkload, stress } from '../../../../src/lab.ts';

const options = { masters: 3, nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 } };

test('an actor that asks without end ends the run as violated', async () => {
  const module = new URL('flooding-actor.ts', import.meta.url);
  const run: OwnWorkload = async ({ cluster }) => {
    await cluster.spawn('flood', module);
    await cluster.sleep(5_000);
  };
  const { findings } = await stress({ ...options, seconds: 5, workloads: [run] });
  expect(findings).toMatchObject([{ claim: 'it does not flood itself with messages', outcome: 'violated' }]);
});

test('clients can cause any number of messages', async () => {
  const run: OwnWorkload = ({ cluster }) => cluster.store.get('a', { replica: 'master-1/store' as never });
  const { outcome, workloads } = await stress({ ...options, seconds: 0.5, workloads: [{ run, clients: 300 }] });
  expect(workloads[0]?.outcomes.done?.count).toBeGreaterThan(20_000);
  expect(outcome).toBe('ok');
});
