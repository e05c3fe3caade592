/** The third use of the README, on real threads: experiment with several masters. */
import { expect, test, vi } from 'vitest';
import { Cluster, StoreRequestError } from '../../../src/index.ts';
import { CommandLine } from '../../support/command.ts';

test('only the majority writes, and the old leader catches up', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, controllers: [], scheduler: false });
  const { name: leader } = await cluster.leader();
  const minority = { replica: `${leader}/store`, timeoutMs: 500 };
  const majority = { replica: `${cluster.masters().find((name) => name !== leader)}/store` };
  await cluster.isolate(leader);
  await expect(cluster.store.put('refused', 'a', minority)).rejects.toThrow(StoreRequestError);
  await vi.waitFor(() => cluster.store.put('accepted', 'b', majority), { timeout: 20_000 });
  await cluster.heal();
  await expect.poll(() => cluster.store.get('accepted', minority)).toMatchObject({ key: 'accepted' });
});

test('the CLI compares designs', async () => {
  await using command = new CommandLine();
  const outcome = await command.run('lab compare masters=1 masters=3 --seeds 1 --seconds 1 --clients here:1');
  expect(outcome).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/masters=1 .*no master down.*\nmasters=3 .*1 master down/),
  });
});
