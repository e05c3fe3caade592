/** A workload that recovers only after the first `check`, so that its clients must resume. */
import { expect } from 'vitest';
import { type OwnWorkload, type StressVerdict, stress } from '../../../src/lab.ts';

/** `resumed` is the operation after that check. */
export async function withResumedClients(resumed: OwnWorkload, options: object = {}): Promise<StressVerdict> {
  let checks = 0;
  let operations = 0;
  const run: OwnWorkload = async (context) => {
    if (checks > 0) return resumed(context);
    operations += 1;
    await context.cluster.store.put('key', 'value');
    if (operations > 4) throw new Error('down');
    return undefined;
  };
  const verdict = await stress({
    masters: 1,
    nodes: 0,
    seconds: 1,
    workloads: [{ name: 'put', clients: 2, rate: 20, run, classify: () => 'refused' }],
    faults: { steps: [{ at: '1ms', pause: 'leader', for: '10ms' }] },
    check: () => void (checks += 1),
    ...options,
  });
  expect(checks, verdict.text).toBeGreaterThan(0);
  return verdict;
}
