/**
 * Each kind of fault against each kind of target. A row lists the targets on which its fault has an effect. On all
 * others, it must be refused or reported as prevented.
 */

import { expect } from 'vitest';
import { type FaultName, faultNames } from '../../../src/cluster/faults/core/kinds.ts';
import { type Cluster, type ClusterOptions, FaultPlanError, type FaultStep } from '../../../src/index.ts';
import { withSecondRuns } from '../second-runs.ts';

export const profiles = withSecondRuns(['fast', 'kubernetes'] as const);

/** `master-3` has only a store, and `master-4` is down. */
export const tableCluster = {
  controlPlane: [{ count: 3 }, { parts: ['store'] }, {}],
  threadsPerMaster: 3,
  nodes: 1,
  controllers: ['replicaset-controller', 'endpointslice-controller', 'serviceaccount-controller'],
  loadBalancer: { intervalMs: 200, failures: 1 },
} as const satisfies ClusterOptions;

/** Each target with the other end of its link. Without one, faults of links hit all links to other members. */
export type Targets = Readonly<Record<string, readonly [target: string, peer?: string]>>;

/** Kills `master-4`, and resolves with the targets when the cluster has its leaders. */
export async function prepareTargets(cluster: Cluster): Promise<Targets> {
  const leaders = async () => (await cluster.status()).leaders;
  const isTaken = (name: string | null): boolean => name !== null && name !== 'master-4';
  await cluster.kill('master-4');
  while (!Object.values(await leaders()).every(isTaken)) await cluster.sleep(500);
  const { store, controllers: leader, scheduler } = await leaders();
  const standby = leader === 'master-0' ? 'master-1' : 'master-0';
  return {
    master: ['master-1'],
    masters: ['master-1', store === 'master-1' ? 'master-2' : `${store}`],
    store: ['master-1/store'],
    apiserver: ['master-1/apiserver', 'master-1/store'],
    controllers: [`${leader}/controllers`, `${leader}/apiserver`],
    scheduler: [`${scheduler}/scheduler`, `${scheduler}/api`],
    thread: ['master-1/api'],
    controller: [`${leader}/controllers/replicaset-controller`],
    standby: [`${standby}/controllers/replicaset-controller`],
    node: ['node-0'],
    kubelet: ['node-0/kubelet', 'node-0/runtime'],
    runtime: ['node-0/runtime'],
    balancer: ['balancer'],
    arbiter: ['master-3'],
    lacking: ['master-3/apiserver'],
    program: ['program'],
    strangers: [`${leader}/controllers`, `${leader}/scheduler`],
    same: ['master-1/store', 'master-1/store'],
    down: ['master-4'],
  };
}

interface Row {
  /** The other fields of a step. */
  readonly fields?: object;
  /** The value for a fault that takes no target. */
  readonly subject?: string | number;
  readonly hits: readonly string[];
}

const masters = ['master', 'masters', 'arbiter'];
const withDisk = [...masters, 'store', 'same'];
const actors = [...withDisk, 'apiserver', 'controllers', 'scheduler', 'thread', 'controller', 'strangers'];
const stoppable = [...actors, 'node', 'kubelet', 'runtime', 'balancer'];
const links = [...stoppable.filter((name) => !['strangers', 'same', 'runtime'].includes(name)), 'program'];
const servers = ['master', 'masters', 'store', 'same', 'apiserver', 'controllers', 'scheduler', 'thread'];
const withServer = [...servers, 'controller', 'standby', 'strangers'];
const withThread = [...withDisk, 'thread', 'apiserver', 'node', 'balancer'];

export const faultTable: Readonly<Record<FaultName, Row>> = {
  kill: { hits: stoppable },
  pause: { hits: [...stoppable, 'program'] },
  slow: { fields: { run: '1ms', of: '300ms' }, hits: stoppable },
  isolate: { hits: [...links, 'same', 'strangers'] },
  partition: { hits: ['masters', 'apiserver', 'controllers', 'scheduler', 'kubelet'] },
  delay: { fields: { by: '100ms' }, hits: links },
  drop: { fields: { chance: 1 }, hits: links },
  duplicate: { fields: { chance: 1 }, hits: [...masters, 'store'] },
  reorder: { fields: { chance: 1 }, hits: [...masters, 'store'] },
  slowDisk: { fields: { by: '100ms' }, hits: withDisk },
  fullDisk: { hits: withDisk },
  failingDisk: { fields: { chance: 1 }, hits: withDisk },
  skewClock: { fields: { by: '1h' }, hits: withThread.filter((name) => !['store', 'same', 'arbiter'].includes(name)) },
  driftClock: { fields: { rate: 10 }, hits: withThread },
  refuseWrites: { fields: { chance: 1 }, hits: withServer },
  delayWatches: { fields: { by: '100ms' }, hits: withServer },
  compact: { subject: 'history', hits: ['master'] },
  deletePods: { subject: 'every pod', hits: ['master'] },
  rollout: { subject: 'deployment/missing', hits: [] },
  drain: { hits: ['node'] },
  upgrade: { fields: { version: '1.33' }, hits: masters },
  addMasters: { subject: 1, hits: ['master'] },
  removeMasters: { hits: [...masters, 'down'] },
};

export interface Cell {
  readonly name: string;
  readonly target: string;
  readonly hasEffect: boolean;
  readonly step: (duration: string) => FaultStep;
}

/** With the profile `kubernetes`, controllers and scheduler talk to no other member. */
export function cellsIn(profile: (typeof profiles)[number], targets: Targets): readonly Cell[] {
  const local = profile === 'kubernetes' ? ['controllers', 'scheduler', 'strangers'] : [];
  const hitsOf = (fault: FaultName) =>
    faultTable[fault].hits.filter((name) => fault !== 'isolate' || !local.includes(name));
  return faultNames.flatMap((fault) => cellsOf(fault, targets, hitsOf(fault)));
}

export function cellsOf(fault: FaultName, targets: Targets, hits = faultTable[fault].hits): readonly Cell[] {
  const { fields, subject } = faultTable[fault];
  const entries = Object.entries(targets).slice(0, subject === undefined ? undefined : 1);
  return entries.map(([name, [target, peer]]) => {
    const hasPeer = peer !== undefined && ['delay', 'drop', 'duplicate', 'reorder'].includes(fault);
    const value = subject ?? (fault === 'partition' ? [target, peer ?? target] : target);
    const step = (duration: string) =>
      ({
        [fault]: value,
        ...fields,
        ...(hasPeer && { to: peer }),
        ...(typeof subject !== 'string' && { for: duration }),
      }) as FaultStep;
    return { name: `${fault} ${name}`, target, hasEffect: hits.includes(name), step };
  });
}

/** Expects that a plan with the fault of a cell is refused, or that it reports the fault as prevented. */
export async function expectNoInjection(cluster: Cluster, { name, step }: Cell): Promise<void> {
  const reason = await cluster.faults.run({ steps: [step('1ms')] }).then(
    ({ faults }) => faults[0]?.prevented,
    (error: unknown) => (error instanceof FaultPlanError ? error.message : Promise.reject(error)),
  );
  expect.soft(reason, name).toBeTypeOf('string');
}
