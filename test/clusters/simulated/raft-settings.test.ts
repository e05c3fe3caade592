/** Each setting of Raft has its known effect, and the default does not. */
import { expect, test } from 'vitest';
import { Cluster, type ClusterOptions, type FaultPlan } from '../../../src/index.ts';
import { type OwnWorkload, stress } from '../../../src/lab.ts';

const options = { masters: 3, nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 } } as const;

/** Resolves with the number of terms that have begun during the faults, or shortly after. */
async function newTerms(settings: ClusterOptions, steps: FaultPlan['steps']): Promise<number> {
  await using cluster = await Cluster.start({ ...options, ...settings });
  const term = async () => (await cluster.storeStatuses()).find(({ name }) => name === 'master-0')?.term ?? 0;
  const before = await term();
  await cluster.faults.run({ steps });
  await cluster.sleep(1_000);
  return (await term()) - before;
}

test.for([2_700, 3_000, 3_300])(
  'a master that returns to an idle cluster after %i ms deposes its leader only without pre-vote',
  async (ms) => {
    const steps = [{ isolate: 'master-2', for: ms }];
    expect(await newTerms({}, steps)).toBe(0);
    expect(await newTerms({ preVote: false }, steps)).toBeGreaterThan(0);
  },
);

test('a master that receives no messages keeps causing elections only without pre-vote and check-quorum', async () => {
  const steps = [{ partition: [['master-0', 'master-1'], 'master-2'], oneWay: true, for: '5s' }];
  expect(await newTerms({}, steps)).toBe(0);
  expect(await newTerms({ preVote: false, checkQuorum: false }, steps)).toBeGreaterThan(8);
});

test.for([true, false])('a leader without a majority steps down if checkQuorum is %s', async (checkQuorum) => {
  await using cluster = await Cluster.start({ ...options, checkQuorum });
  await cluster.isolate('master-0');
  await cluster.sleep(3_000);
  const { role } = (await cluster.storeStatuses()).find(({ name }) => name === 'master-0') ?? {};
  expect(role === 'leader').toBe(!checkQuorum);
});

const write: OwnWorkload = ({ cluster }) => cluster.store.put('a', 'b', { replica: 'master-1/store' });
const read: OwnWorkload = ({ cluster }) => cluster.store.get('a', { replica: 'master-0/store' });
const cutOff = { at: '300ms', isolate: 'master-0', for: '1200ms' };
const slowClock = { driftClock: 'master-0', rate: 0.1, for: '2s' };

test.for([
  ['readIndex', [slowClock, cutOff], 'ok'],
  ['lease', [cutOff], 'ok'],
  ['lease', [slowClock, cutOff], 'violated'],
  [
    'local',
    [
      { kill: 'master-0', for: '300ms' },
      { at: '600ms', delay: 'master-0', by: '100ms', for: '1s' },
    ],
    'violated',
  ],
] as const)('reads by %s under %j are %s', async ([readMode, steps, outcome]) => {
  const workloads = [write, read].map((run) => ({ run, rate: 50 }));
  expect((await stress({ ...options, readMode, workloads, faults: { steps }, seconds: 2 })).outcome).toBe(outcome);
});

test('a lease without check-quorum is refused', async () => {
  await expect(Cluster.start({ ...options, readMode: 'lease', checkQuorum: false })).rejects.toThrow(
    'needs checkQuorum',
  );
});
