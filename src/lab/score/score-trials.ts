/**
 * The workloads and fault plans with which `score` tries to expose a bug that it has planted in the cluster. Each seed
 * gives four trials (test runs), which are the same for every bug.
 */

import { type BugName } from '../../base/bugs.ts';
import type { FaultStep } from '../../cluster/faults/core/plan.ts';
import type { Trial } from '../engine/core/trial.ts';
import { bareCluster, clusterWithNodes, paced } from '../stress/catalog.ts';
import type { TestOptions } from '../stress/workloads-subject.ts';
import { scoreProfile } from './core/score-report.ts';

/** Faults as any cluster can have them: late and lost messages, dead leaders, and a paused one. */
const storm: readonly FaultStep[] = [
  { at: '200ms', within: '7s', times: 8, isolate: 'follower', for: '250ms' },
  { at: '100ms', delay: 'follower', by: '100ms', for: '1500ms' },
  { at: '1900ms', delay: 'every master', by: ['20ms', '100ms'], for: '4s' },
  { at: '2s', every: '1300ms', times: 3, kill: 'leader', for: '500ms' },
  { at: '6s', pause: 'controllers leader', for: '2s' },
];

/** A wrong election needs luck. On slow links, and with dozens of elections, it is likely. */
const elections: readonly FaultStep[] = [
  { delay: 'every master', by: ['20ms', '100ms'], for: '30s' },
  { at: '500ms', every: '1s', times: 30, kill: 'leader', for: '300ms' },
  { at: '31s', every: '1500ms', times: 10, pause: 'leader', for: '1s' },
  { at: '46s', within: '14s', times: 20, isolate: 'leader', for: '1s' },
];

/**
 * First, leaders are paused for longer than a lease lasts. No master restarts in this time, so API servers send their
 * first bookmarks. Then all masters lose power while their disks are behind.
 */
const outages: readonly FaultStep[] = [
  { at: '500ms', every: '2300ms', times: 4, pause: 'leader', for: '1500ms' },
  { at: '11s', every: '2s', times: 2, slowDisk: 'every master', by: '300ms', for: '400ms' },
  { at: '11300ms', every: '2s', times: 2, kill: 'every master', for: '200ms' },
];

/** Members miss more than the store keeps of its history, while a master joins and another one leaves. */
const absences: readonly FaultStep[] = [
  { at: '300ms', every: '1200ms', times: 4, isolate: 'follower', for: '800ms' },
  { at: '500ms', every: '1500ms', times: 3, kill: 'random master', for: '700ms' },
  { name: 'joined', at: '1s', addMasters: 1 },
  { after: 'joined', at: '1s', removeMasters: 'random master' },
];

/** The links are fast, so the controllers get work done between the failures of their leaders and of a node. */
const handovers: readonly FaultStep[] = [
  { at: '100ms', within: '2500ms', times: 4, kill: 'controllers leader/controllers', for: '300ms' },
  { at: '100ms', within: '2500ms', times: 2, kill: 'scheduler leader/scheduler', for: '300ms' },
  { at: '100ms', within: '2500ms', times: 3, delay: 'controllers leader', by: '30ms', for: '300ms' },
  { at: '100ms', within: '2500ms', times: 2, kill: 'random node', for: '300ms' },
];

type Run = TestOptions & { readonly steps: readonly FaultStep[] };

/** These runs take long, so a seed has only one of them. */
function alternatingRun(seed: number): Run {
  if (seed % 2 === 0) {
    const workloads = [
      { run: 'rollouts', clients: 1, rate: 1 },
      { run: 'jobs', clients: 1, rate: 2 },
      { run: 'owners', rate: 8 },
      ...paced(['ordinals', 'placements']),
    ] as const;
    return { ...clusterWithNodes, seconds: 3, workloads, steps: handovers };
  }
  const store = { ...bareCluster.store, historyMs: 200 };
  const workloads = paced(['objects', 'watchers', 'replicas']);
  return { ...bareCluster, store, seconds: 5, workloads, steps: absences };
}

/** The runs of one seed. */
function runsOf(seed: number): readonly Run[] {
  const light = [{ run: 'registers', clients: 4, rate: 20 }] as const;
  const lasting = [...light, { run: 'leases', clients: 2 }, { run: 'watchers', clients: 4, rate: 6 }] as const;
  return [
    { ...clusterWithNodes, seconds: 8, workloads: paced(), steps: storm },
    { ...bareCluster, threadsPerMaster: 1, seconds: 60, workloads: light, steps: elections },
    { ...bareCluster, threadsPerMaster: 1, seconds: 15, workloads: lasting, steps: outages },
    alternatingRun(seed),
  ];
}

/** Returns the trials of one seed, for a cluster with a bug or with none. */
export function scoreTrials(bug: BugName | null, seed: number): readonly Trial[] {
  return runsOf(seed).map(({ steps, ...test }) => {
    const options = { ...test, profile: scoreProfile, ...(bug === null ? {} : { bugs: [bug] }), endsEarly: true };
    return { seed, subject: 'workloads', module: null, options, steps };
  });
}
