/** For each known bug, a short test that causes its situation, and what the trace of its failure must say. */
import { firstValueFrom } from 'rxjs';
import { putKey } from '../../../../src/cluster/api/transaction-parts.ts';
import type { Cluster, FaultPlan } from '../../../../src/index.ts';
import type { Trial } from '../../../../src/lab/engine/core/trial.ts';
import type { BugName, WorkloadName } from '../../../../src/lab.ts';
import { fenced } from '../../../../src/store/replica/recipes/election.ts';

type Steps = FaultPlan['steps'];

type Workload = WorkloadName | ((context: { readonly cluster: Cluster }) => Promise<unknown>);

/** master-0 leads at first. */
const slowFollower: Steps = [{ delay: 'master-0', to: 'master-1', by: '100ms', for: '2s' }];
/** Two candidates don't hear each other, and the only voter grants both pre-votes before it gets a request to vote. */
const rivals: Steps = [
  { at: '100ms', partition: ['master-0', 'master-1'], for: '3s' },
  { at: '100ms', delay: 'master-2', oneWay: true, by: '1s', for: '3s' },
];
const lonelyLeader: Steps = [{ at: '300ms', drop: 'leader', to: 'every master', chance: 1, for: '1s' }];
const noControllers: Steps = [0, 1, 2].map((index) => ({
  at: '100ms',
  kill: `master-${index}/controllers`,
  for: '800ms',
}));

async function readAtFollower({ cluster: { store } }: { readonly cluster: Cluster }): Promise<void> {
  await store.put('key', 'new', { replica: 'master-0/store' });
  await store.get('key', { replica: 'master-1/store' });
}

/** Without writes, the logs stay equal, so each replica can get any vote. */
async function readAtLeader({ cluster: { store } }: { readonly cluster: Cluster }): Promise<void> {
  await store.get('key');
}

async function getAtFollower({ cluster }: { readonly cluster: Cluster }): Promise<void> {
  const reference = 'namespace/default';
  await cluster.apiOf('master-0').patch(reference, { metadata: { annotations: { at: String(cluster.nowMs()) } } });
  await cluster.apiOf('master-1').get(reference);
}

async function writeAfterLoss({ cluster }: { readonly cluster: Cluster }): Promise<void> {
  const { fence } = await cluster.acquireLock('door');
  await cluster.store.delete(fence.key);
  // A trace follows those words of a violation that look like IDs.
  await cluster.store.transaction(
    fenced(fence, { compares: [], success: [putKey('room-1/visitor', 'late')], failure: [] }),
  );
}

/** The bug loses one of 40 revisions, so the watch shows the key before and after the loss. */
async function changeWatchedKey({ cluster: { store } }: { readonly cluster: Cluster }): Promise<void> {
  for (let count = 0; count < 45; count += 1) await store.put('key', String(count));
  await firstValueFrom(store.watch('key', 1));
}

/** These run without Kubernetes, whose own writes and watches could meet the bug first. */
const ofStore = new Set<Workload>([readAtLeader, changeWatchedKey]);

const plans: Readonly<Record<BugName, readonly [workload: Workload, rate: number, seconds: number, Steps]>> = {
  'stale-follower': [readAtFollower, 4, 1, slowFollower],
  'stale-api': [getAtFollower, 4, 1, slowFollower],
  'own-writes': ['rollouts', 2, 0.3, []],
  'stuck-lease': ['leases', 2, 1, []],
  'early-lease': ['leases', 10, 3, []],
  'no-fence': [writeAfterLoss, 1, 1, []],
  'two-leaders': [readAtLeader, 1, 3, rivals],
  'lost-event': [changeWatchedKey, 1, 1, []],
  'unseen-deletion': ['watchers', 5, 0.5, []],
  'early-answer': ['registers', 50, 1.5, lonelyLeader],
  'lost-update': ['counters', 400, 0.5, []],
  'old-owner': ['owners', 20, 1, noControllers],
};

/** Without `isPlanted`, it is the same test on a correct cluster. */
export function testFor(bug: BugName, seed: number, isPlanted = true): Trial {
  const [run, rate, seconds, steps] = plans[bug];
  const parts = ofStore.has(run) ? { kubernetes: false } : { nodes: run === 'rollouts' ? 1 : 0 };
  const cluster = { masters: 3, ...parts, bugs: isPlanted ? [bug] : [] };
  const options = { ...cluster, workloads: [{ run, rate, ...(typeof run === 'function' && { clients: 1 }) }], seconds };
  return { seed, subject: 'workloads', module: null, options, steps };
}

/** The message or the decision at the switch of each bug, as a trace tells it. */
export const atSwitch: Readonly<Record<BugName, RegExp>> = {
  'stale-follower':
    /(master-\d\/store) +> client-0 +reply to .*\n.*reply is stale.* \1 served the read from its local state/,
  'stale-api': /(master-\d\/apiserver) +> client-0 +.*\n.*reply is stale.* \1 served the read from its local state/,
  'own-writes': /replicaset-controller +> .* create pods.*\n.*older than its own last writes/,
  'stuck-lease': /with (lease \d+).*\n.*although \1 was last renewed .* No master has revoked the lease/,
  'early-lease': /append .*the revocation of (lease \d+).*\n.*No client revoked \1/,
  'no-fence': /(?:if|and) (\S+) still exists[^]*written.*\n.*the condition of \d+ was false: \1 was deleted/,
  'two-leaders': /vote in (term \d+).*\n.*(had already voted in \1|failed when it handled this message)/,
  'lost-event': /master-\d\/store +> .* watch \d+: .*\n.*never shows that change/,
  'unseen-deletion': /MODIFIED .*\n.*does not show it as a deletion/,
  'early-answer': /reply to \d+.*\n.*acknowledged this write before any other master had confirmed/,
  'lost-update': /update .* (based on revision \d+)[^]*written.*\n.*was \1, but .* without a conflict/,
  // The decision is to send nothing: the collector sees the object and another owner of the same name.
  'old-owner':
    /^(?=[^]*?owned by Secret (\S+) with (uid \w{4}))[^]*delete secrets\/default\/\1[^]*garbage-collector sees \S+ here, but has not deleted it .* owner with \2 is deleted .* another object with the owner's name/,
};
