/** For each mark, faults that can lead a cluster there. They wait for states where the right time is unknown. */

import type { Mark } from '../../../base/marks.ts';
import type { Random } from '../../../base/random.ts';
import type { FaultStep, FaultTrigger } from '../../../cluster/faults/core/plan.ts';

interface PlanContext {
  /** Returns the time of the first fault, or a later one. */
  readonly at: (laterMs?: number) => string;
  /** A node that is not the last one, if there are several. */
  readonly node: string;
  readonly random: Random;
}

type MarkPlan = (context: PlanContext) => readonly FaultStep[];

/** The member misses all that happens until then. */
function away(target: string, until: FaultTrigger, { at, random }: PlanContext, limit = '3s'): FaultStep {
  const fault = random.pick([{ kill: target }, { isolate: target }, { isolate: target }, { pause: target }]);
  return { at: at(), ...fault, until, for: limit };
}

const leaderAway: MarkPlan = (context) => [{ ...away('leader', 'leaderElected', context), times: 3, every: '1s' }];

/** The leader takes writes that it cannot commit. */
const leaderCutOff: MarkPlan = ({ at }) => [{ at: at(), isolate: 'leader', for: '700ms', times: 2, every: '1500ms' }];

const powerLoss: MarkPlan = ({ at, random }) => [
  { at: at(), slowDisk: 'every master', by: '50ms', for: '400ms' },
  { at: at(300), kill: random.pick(['every master', 'majority of masters', 'leader']), for: '100ms' },
];

/** The follower returns after a compaction and a snapshot. */
const followerBehind: MarkPlan = ({ at }) => [
  { at: at(), isolate: 'follower', for: '2s' },
  { at: at(1_700), compact: 'history' },
];

const membersChange: MarkPlan = ({ at, random }) => [
  { at: at(), ...random.pick([{ addMasters: 1 }, { removeMasters: 'random master' }]), for: '1s' },
];

const cacheBehind: MarkPlan = ({ at }) => [
  { at: at(), isolate: 'random master/apiserver', for: '1500ms' },
  { at: at(1_300), compact: 'history' },
];

/** No API server has the changes that the watches of a part have missed. */
const watchesBehind: MarkPlan = ({ at, node, random }) => [
  { at: at(), isolate: random.pick(['controllers leader/controllers', 'scheduler leader/scheduler', node]), for: '1s' },
  { at: at(800), compact: 'history' },
  { at: at(850), kill: 'every master/apiserver', for: '20ms' },
];

const roleAway: MarkPlan = (context) => {
  const part = context.random.pick(['controllers', 'controllers', 'scheduler']);
  return [away(`${part} leader/${part}`, 'roleTaken', context)];
};

/** Writes wait in an API server while their sender is replaced. */
const lateWrites: MarkPlan = ({ at }) => [
  { at: at(), delay: 'controllers leader/controllers', oneWay: true, by: '400ms', for: '1s' },
  { at: at(300), pause: 'controllers leader', until: 'roleTaken', for: '3s' },
];

const lostReplies: MarkPlan = ({ at }) => [
  { at: at(), slowDisk: 'every master', by: '50ms', for: '3s' },
  { at: at(), kill: 'every master/apiserver', for: '20ms', times: 4, within: '3s' },
];

const refusals: MarkPlan = ({ at }) => [{ at: at(), refuseWrites: 'every master', chance: 0.4, for: '2s' }];

const kubeletAway: MarkPlan = ({ at, node, random }) => [
  {
    at: at(),
    kill: `${random.pick([node, 'every node'])}/kubelet`,
    for: random.pick(['50ms', '1s']),
    times: 3,
    every: '1500ms',
  },
];

function nodeAwayUntil(until: Mark): MarkPlan {
  return (context) => [away(context.node + context.random.pick(['', '/kubelet']), until, context, '10s')];
}

/** The workloads lead there. */
const noFault: MarkPlan = () => [];

export const markPlans: Readonly<Record<Mark, MarkPlan>> = {
  voteGranted: leaderAway,
  leaderSteppedDown: leaderAway,
  logTruncated: leaderCutOff,
  logReplayed: powerLoss,
  tornWriteCut: powerLoss,
  snapshotSaved: noFault,
  snapshotSent: followerBehind,
  snapshotInstalled: followerBehind,
  membershipApplied: membersChange,
  proposalsInDoubt: leaderCutOff,
  leaseExpired: ({ at }) => [{ at: at(), pause: 'random client', until: 'leaseExpired', for: '3s' }],
  storeWatchBroken: ({ at }) => [{ at: at(), kill: 'leader/store', for: '100ms', times: 2, every: '1s' }],
  cacheRebuilt: cacheBehind,
  watchExpired: cacheBehind,
  roleTaken: roleAway,
  roleLost: roleAway,
  writeFenced: lateWrites,
  informerRelisted: watchesBehind,
  deletionMissed: watchesBehind,
  reconcileFailed: refusals,
  creationInDoubt: lostReplies,
  garbageFound: noFault,
  bindingFailed: refusals,
  preemptionBegun: noFault,
  nodeLost: nodeAwayUntil('nodeLost'),
  allNodesLost: (context) => [away('every node', 'allNodesLost', context, '10s')],
  nodeTainted: nodeAwayUntil('nodeTainted'),
  podEvicted: nodeAwayUntil('podEvicted'),
  orphanAdopted: noFault,
  containersRestored: kubeletAway,
  straySandboxFound: kubeletAway,
  podStatusRetried: refusals,
  podStatusRepaired: ({ at, node }) => [{ at: at(), isolate: node, until: 'nodeTainted', for: '10s' }],
};
