/** A real clock advances between two readings, which must not keep the clients that resume after `check` going. */
import { expect, test } from 'vitest';
import { withResumedClients } from '../../support/cases/resumed-clients.ts';

test('the clients end when the workload has recovered', async () => {
  const late: number[] = [];
  const { outcome, text } = await withResumedClients(({ cluster, client, signal }) => {
    if (signal.aborted) late.push(client);
    return cluster.store.get('key');
  });
  expect(outcome, text).toBe('ok');
  expect(late).toEqual([]);
});
