/** The report of a trigger that never fires says what was sent instead. */
import { expect, test } from 'vitest';
import { stress } from '../../../../src/lab.ts';

async function verdictOf(step: object): Promise<string> {
  const run = async ({ cluster: { store } }) => {
    for (const key of ['invoices/7', 'orders/7', 'stock/7', 'users/7']) await store.put(key, 'a');
    await store.get('stock/7');
  };
  const steps = [{ pause: 'master-0', for: '10ms', ...step }];
  const options = { masters: 1, kubernetes: false, seconds: 1, simulated: { seed: 1 } };
  const { outcome, text } = await stress({ ...options, workloads: [{ run, rate: 5 }], faults: { steps } });
  expect(outcome).toBe('unknown');
  return text;
}

test('a wrong name lists three requests as triggers, the nearest first', async () => {
  expect(await verdictOf({ when: 'any client sends put order/*' })).toMatch(
    /did not happen\. The nearest requests were "any client sends put orders\/\*"(, "[^"]+"){2}\. Correct its trigger/,
  );
});

test('a wrong sender lists the right one', async () => {
  expect(await verdictOf({ when: 'any actor sends get stock/*' })).toMatch(/were "client-\d+ sends get stock\/\*"/);
});

test('a request that was always skipped is counted', async () => {
  expect(await verdictOf({ when: 'any client sends get stock/*', skip: 900 })).toMatch(
    /get stock\/\* happened \d+ times, but skip is 900/,
  );
});
