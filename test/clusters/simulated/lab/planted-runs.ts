/** For each known bug, a short test that it fails with most seeds, and what the trace of its failure must say. */
import type { FaultPlan } from '../../../../src/index.ts';
import type { Trial } from '../../../../src/lab/engine/core/trial.ts';
import type { BugName, WorkloadName } from '../../../../src/lab.ts';

type Steps = FaultPlan['steps'];

const slowFollower: Steps = [{ delay: 'follower', by: '100ms', for: '1s' }];
const elections: Steps = [
  { delay: 'every master', by: ['20ms', '100ms'], for: '4s' },
  { at: '200ms', every: '1s', times: 4, kill: 'leader', for: '700ms' },
];
const lonelyLeader: Steps = [{ at: '300ms', drop: 'leader', to: 'every master', chance: 1, for: '1s' }];
const noControllers: Steps = [0, 1, 2].map((index) => ({
  at: '100ms',
  kill: `master-${index}/controllers`,
  for: '800ms',
}));

const plans: Readonly<Record<BugName, readonly [workload: WorkloadName, rate: number, seconds: number, Steps]>> = {
  'stale-follower': ['registers', 100, 1, slowFollower],
  'stale-api': ['objects', 100, 1, slowFollower],
  'own-writes': ['rollouts', 2, 0.3, []],
  'stuck-lease': ['leases', 2, 1, []],
  'early-lease': ['leases', 10, 3, []],
  'no-fence': ['locks', 20, 1, []],
  'two-leaders': ['registers', 10, 4, elections],
  'lost-event': ['watchers', 400, 1, []],
  'unseen-deletion': ['watchers', 5, 0.5, []],
  'early-answer': ['registers', 50, 1.5, lonelyLeader],
  'lost-update': ['counters', 400, 0.5, []],
  'old-owner': ['owners', 20, 1, noControllers],
};

/** Without `isPlanted`, it is the same test on a correct cluster. */
export function testFor(bug: BugName, seed: number, isPlanted = true): Trial {
  const [run, rate, seconds, steps] = plans[bug];
  const cluster = { masters: 3, nodes: run === 'rollouts' ? 1 : 0, bugs: isPlanted ? [bug] : [] };
  const options = { ...cluster, workloads: [{ run, rate }], seconds };
  return { seed, subject: 'workloads', module: null, options, steps };
}

/** The message or the decision at the switch of each bug, as a trace tells it. */
export const atSwitch: Readonly<Record<BugName, RegExp>> = {
  'stale-follower':
    /(master-\d\/store) +> client +reply to .*\n.*reply is stale.* \1 served the read from its local state/,
  'stale-api': /(master-\d\/apiserver) +> client +.*\n.*reply is stale.* \1 served the read from its local state/,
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
