/** The clients that resume after `check` must end, too. */
import { expect, test } from 'vitest';
import { withResumedClients } from '../../../support/cases/resumed-clients.ts';

const simulated = { seed: 1 };

test('a workload that recovers passes', async () => {
  const { outcome, text } = await withResumedClients(({ cluster }) => cluster.store.get('key'), { simulated });
  expect(outcome, text).toBe('ok');
});

test('a client that hangs is reported, although another has recovered', async () => {
  const { outcome, text } = await withResumedClients(
    ({ cluster, client }) =>
      client === 0 ? new Promise(() => {}) : cluster.sleep(500).then(() => cluster.store.get('key')),
    { simulated },
  );
  expect(outcome, text).toBe('unknown');
  expect(text).toMatch(/UNKNOWN +put: its clients end\n.*give each request a timeout/);
});
