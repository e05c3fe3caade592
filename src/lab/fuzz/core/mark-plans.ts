/**
 * For each mark, a fault plan that is likely to make a cluster reach it. A mark is a named recovery path that a
 * component reports when it takes it, such as `snapshotInstalled`. `steering.ts` uses these plans to direct `fuzz` to
 * rarely reached marks. Where the right duration is unknown, a fault lasts until an event occurs.
 */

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

/** Kills, isolates or pauses a member until a trigger fires, so that it misses everything in between. */
function outageUntil(target: string, until: FaultTrigger, { at, random }: PlanContext, limit = '3s'): FaultStep {
  const fault = random.pick([{ kill: target }, { isolate: target }, { isolate: target }, { pause: target }]);
  return { at: at(), ...fault, until, for: limit };
}

const leaderOutage: MarkPlan = (context) => [
  { ...outageUntil('leader', 'leaderElected', context), times: 3, every: '1s' },
];

/** Isolates the leader, so that it accepts writes that it cannot commit. */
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

/** Makes a controller, scheduler or kubelet miss changes that no API server can replay, so that it must relist. */
const watchesBehind: MarkPlan = ({ at, node, random }) => [
  { at: at(), isolate: random.pick(['controllers leader/controllers', 'scheduler leader/scheduler', node]), for: '1s' },
  { at: at(800), compact: 'history' },
  { at: at(850), kill: 'every master/apiserver', for: '20ms' },
];

const roleOutage: MarkPlan = (context) => {
  const part = context.random.pick(['controllers', 'controllers', 'scheduler']);
  return [outageUntil(`${part} leader/${part}`, 'roleTaken', context)];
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

const kubeletOutage: MarkPlan = ({ at, node, random }) => [
  {
    at: at(),
    kill: `${random.pick([node, 'every node'])}/kubelet`,
    for: random.pick(['50ms', '1s']),
    times: 3,
    every: '1500ms',
  },
];

function nodeOutageUntil(until: Mark): MarkPlan {
  return (context) => [outageUntil(context.node + context.random.pick(['', '/kubelet']), until, context, '10s')];
}

/** For marks that the workloads reach without any fault. */
const noFault: MarkPlan = () => [];

export const markPlans: Readonly<Record<Mark, MarkPlan>> = {
  voteGranted: leaderOutage,
  leaderSteppedDown: leaderOutage,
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
  roleTaken: roleOutage,
  roleLost: roleOutage,
  writeFenced: lateWrites,
  informerRelisted: watchesBehind,
  deletionMissed: watchesBehind,
  reconcileFailed: refusals,
  creationInDoubt: lostReplies,
  garbageFound: noFault,
  bindingFailed: refusals,
  preemptionBegun: noFault,
  nodeLost: nodeOutageUntil('nodeLost'),
  allNodesLost: (context) => [outageUntil('every node', 'allNodesLost', context, '10s')],
  nodeTainted: nodeOutageUntil('nodeTainted'),
  podEvicted: nodeOutageUntil('podEvicted'),
  orphanAdopted: noFault,
  containersRestored: kubeletOutage,
  straySandboxFound: kubeletOutage,
  podStatusRetried: refusals,
  podStatusRepaired: ({ at, node }) => [{ at: at(), isolate: node, until: 'nodeTainted', for: '10s' }],
};
