/**
 * The table of all kinds of faults. Each row has the fields of a plan's step, the action that is injected for it, how
 * `fuzz` generates a random step of this kind (`weights` and `draw`), and which side effects the lab's checks tolerate
 * (`exemptions`). The parser, the JSON schema, the CLI, the dashboard, `fuzz` and the verdicts are all derived from it.
 */

import { Random } from '../../../base/random.ts';
import { emulatedVersions } from '../../../kubernetes/kinds/features/features.ts';
import { mastersMax } from '../../options/core/control-plane.ts';
import type { LinkFault, PlannedAction, RequestAction, Targets } from './actions.ts';
import type { FaultEffects } from './effects.ts';
import { controlPlane, interruption, nodeParts, storage } from './effects.ts';
import * as forms from './forms.ts';
import type { FaultAction } from './plan.ts';

type KeysOf<Union> = Union extends unknown ? keyof Union : never;

/** The field that names the fault. */
export type FaultName = Exclude<
  KeysOf<FaultAction>,
  'for' | 'until' | 'by' | 'run' | 'of' | 'chance' | 'rate' | 'to' | 'oneWay' | 'version' | 'graceful'
>;

export type Fields = Readonly<Record<string, forms.Form<unknown>>>;

/**
 * A part is one actor of a master, such as its store. An actor is one that the user has spawned, and a child is one of
 * its descendants.
 */
export type TargetType = 'master' | 'part' | 'controller' | 'node' | 'client' | 'actor' | 'child';

export interface FaultKind {
  readonly help: string;
  /**
   * The form of the field that names the fault. `needs` has the forms of the required fields, and `may` those of the
   * optional ones.
   */
  readonly subject: forms.Form<unknown>;
  readonly needs: Fields;
  readonly may: Fields;
  /** The targets for which the fault has no duration, so that it needs none of `needs`. */
  readonly instantFor?: forms.Form<unknown>;
  /** The fields and the action for the target `that request`, if the fault can have it. */
  readonly ofRequest?: { readonly needs: Fields; readonly action: (values: never) => RequestAction };
  /** Takes the parsed values of these fields. */
  readonly action: (subject: never, values: never) => PlannedAction;
  /** How often a search chooses this kind for each type of target. */
  readonly weights: Readonly<Partial<Record<TargetType, number>>>;
  readonly draw: (target: string, duration: string, random: Random) => FaultAction;
  /** What the fault can cause in a correct cluster. Checks make an allowance for nothing else. */
  readonly exemptions: FaultEffects;
}

type Values<Of extends Fields> = {
  readonly [Name in keyof Of]: Of[Name] extends forms.Form<infer Value> ? Value : never;
};

/**
 * Builds a row, and infers the parameter types of `action` from its fields. Each fault with a duration also gets the
 * field `until`, which ends it early.
 */
function kind<Subject, Needs extends Fields, May extends Fields>(
  row: Pick<FaultKind, 'help' | 'weights' | 'draw' | 'exemptions' | 'instantFor' | 'ofRequest'> & {
    readonly subject: forms.Form<Subject>;
    readonly needs?: Needs;
    readonly may?: May;
    readonly action: (subject: Subject, values: Values<Needs> & Partial<Values<May>>) => PlannedAction;
  },
): FaultKind {
  const { needs = {}, may = {} } = row;
  return { ...row, needs, may: 'for' in needs || 'for' in may ? { ...may, until: forms.trigger } : may };
}

const lasts = { for: forms.duration };
const oneWay = { oneWay: forms.flag };
const byChance = { ...lasts, chance: forms.chance };
const onLinks = { to: forms.target, ...oneWay };
const unreliableStore: FaultEffects = { lag: storage, lateWrites: storage, lostHeartbeats: storage };
const healthyDisk = { type: 'disk', slowerByMs: 0, isFull: false, failure: 0 } as const;

function links(
  targets: Targets,
  { to, oneWay: isOneWay }: Partial<Values<typeof onLinks>>,
  fault: LinkFault,
): PlannedAction {
  return { type: 'links', targets, to: to ?? null, oneWay: isOneWay === true, fault };
}

/** For each part, the part of the same member with which it talks most. */
const neighbours: Readonly<Record<string, string>> = {
  store: 'apiserver',
  apiserver: 'store',
  controllers: 'apiserver',
  scheduler: 'apiserver',
  kubelet: 'runtime',
};

/** Draws the other end of a link inside a member. Returns nothing, and draws nothing, unless the target is a part. */
function linkInside(target: string, random: Random): { readonly to?: string; readonly oneWay?: true } {
  const [member = '', part = ''] = target.split('/');
  if (member.startsWith('actor ') || !Object.hasOwn(neighbours, part)) return {};
  return { to: `${member}/${neighbours[part]}`, ...(random.chance(0.3) && { oneWay: true }) };
}

function messageKind(
  name: 'drop' | 'duplicate' | 'reorder',
  row: Pick<FaultKind, 'help' | 'weights' | 'exemptions' | 'ofRequest'>,
): FaultKind {
  return kind({
    ...row,
    subject: forms.target,
    needs: byChance,
    may: onLinks,
    action: (targets, values) => links(targets, values, { [name]: values.chance }),
    draw: (target, duration, random) =>
      ({
        [name]: target,
        ...linkInside(target, random),
        chance: random.pick([0.05, 0.2, 0.5]),
        for: duration,
      }) as unknown as FaultAction,
  });
}

export const faultKinds: Readonly<Record<FaultName, FaultKind>> = {
  kill: kind({
    help: 'kills the targets like kill -9, and restarts them at the end',
    subject: forms.target,
    needs: lasts,
    instantFor: forms.pods,
    action: (targets) => ({ type: 'kill', targets }),
    weights: { master: 16, part: 6, node: 6, actor: 20, controller: 6, child: 20 },
    draw: (kill, duration) => ({ kill, for: duration }),
    exemptions: { ...interruption, endedContainers: ['runtime'], lateWrites: storage },
  }),
  pause: kind({
    help: 'pauses the targets',
    subject: forms.target,
    needs: lasts,
    action: (targets) => ({ type: 'pause', targets }),
    weights: { master: 8, part: 4, node: 2, client: 16, actor: 14, controller: 6, child: 14 },
    draw: (pause, duration) => ({ pause, for: duration }),
    exemptions: interruption,
  }),
  slow: kind({
    help: 'throttles the targets, so that they run for only part of each period',
    subject: forms.target,
    needs: { ...lasts, run: forms.duration, of: forms.duration },
    action: (targets, { run, of }) => ({ type: 'slow', targets, runMs: run, ofMs: of }),
    weights: { master: 1, controller: 2, child: 4 },
    draw: (slow, duration, random) => ({ slow, run: '10ms', of: random.pick(['50ms', '200ms']), for: duration }),
    exemptions: { ...interruption, lostHeartbeats: controlPlane },
  }),
  isolate: kind({
    help: 'disconnects the targets, as one group, from all others',
    subject: forms.target,
    needs: lasts,
    may: oneWay,
    action: (targets, values) => ({ type: 'isolate', targets, oneWay: values.oneWay === true }),
    weights: { master: 12, part: 2, node: 6, client: 6, actor: 10, controller: 4, child: 10 },
    draw: (isolate, duration, random) => ({ isolate, ...(random.chance(0.3) ? { oneWay: true } : {}), for: duration }),
    exemptions: interruption,
  }),
  partition: kind({
    help: 'disconnects groups from each other',
    subject: forms.groups,
    needs: lasts,
    may: oneWay,
    action: (groups, values) => ({ type: 'partition', groups, oneWay: values.oneWay === true }),
    weights: { master: 4, part: 5, node: 1, actor: 4 },
    draw: (target, duration, random) => {
      const { to, ...direction } = linkInside(target, random);
      // With one master on the other side, the rest still reaches both: a partial partition.
      const others = target.startsWith('actor ')
        ? ['random actor', 'every master']
        : ['random master', 'majority of masters'];
      return { partition: [target, to ?? random.pick(others)], ...direction, for: duration };
    },
    exemptions: interruption,
  }),
  delay: kind({
    help: 'delays messages',
    subject: forms.target,
    needs: { ...lasts, by: forms.durations },
    may: onLinks,
    action: (targets, values) => links(targets, values, { delayMinMs: values.by[0], delayMaxMs: values.by[1] }),
    ofRequest: {
      needs: { when: forms.request, by: forms.duration },
      action: ({ by }: { readonly by: number }) => ({ type: 'request', copies: 1, delayMs: by }),
    },
    weights: { master: 5, part: 2, node: 1, actor: 6 },
    draw: (delay, duration, random) => ({
      delay,
      ...linkInside(delay, random),
      by: random.pick(['20ms', '100ms', '400ms']),
      for: duration,
    }),
    exemptions: interruption,
  }),
  drop: messageKind('drop', {
    help: 'drops messages',
    ofRequest: { needs: { when: forms.request }, action: () => ({ type: 'request', copies: 0, delayMs: 0 }) },
    weights: { master: 3, part: 2, node: 1, actor: 8 },
    exemptions: { ...interruption, lostHeartbeats: controlPlane },
  }),
  // For spawned actors, rules.ts and actor-faults.ts in src/lab/fuzz/core draw these two and `skewClock`.
  duplicate: messageKind('duplicate', {
    help: 'duplicates one-way messages (tells)',
    ofRequest: { needs: { when: forms.tell }, action: () => ({ type: 'request', copies: 2, delayMs: 0 }) },
    weights: { master: 2 },
    exemptions: { lateWrites: storage },
  }),
  reorder: messageKind('reorder', {
    help: 'reorders one-way messages (tells)',
    weights: { master: 2 },
    exemptions: { lateWrites: storage },
  }),
  slowDisk: kind({
    help: 'adds latency to each disk operation',
    subject: forms.target,
    needs: { ...lasts, by: forms.duration },
    action: (targets, { by }) => ({ ...healthyDisk, targets, slowerByMs: by }),
    weights: { master: 5 },
    draw: (slowDisk, duration, random) => ({ slowDisk, by: random.pick(['20ms', '100ms']), for: duration }),
    exemptions: unreliableStore,
  }),
  fullDisk: kind({
    help: 'fills the disks',
    subject: forms.target,
    needs: lasts,
    action: (targets) => ({ ...healthyDisk, targets, isFull: true }),
    weights: { master: 1 },
    draw: (fullDisk, duration) => ({ fullDisk, for: duration }),
    exemptions: unreliableStore,
  }),
  failingDisk: kind({
    help: 'makes disk writes fail, which stops the store replica until the fault ends',
    subject: forms.target,
    needs: byChance,
    action: (targets, { chance }) => ({ ...healthyDisk, targets, failure: chance }),
    weights: { master: 1 },
    draw: (failingDisk, duration) => ({ failingDisk, chance: 0.2, for: duration }),
    exemptions: unreliableStore,
  }),
  skewClock: kind({
    help: 'shifts the wall clocks',
    subject: forms.target,
    needs: { ...lasts, by: forms.offset },
    action: (targets, { by }) => ({ type: 'clock', targets, offsetMs: by, rate: 1 }),
    weights: { master: 1 },
    draw: (skewClock, duration, random) => ({
      skewClock,
      by: random.pick(['-30s', '-1s', '1s', '30s']),
      for: duration,
    }),
    exemptions: { wrongTime: ['apiserver', 'controllers', ...nodeParts] },
  }),
  driftClock: kind({
    help: 'makes the clocks run faster or slower',
    subject: forms.target,
    needs: { ...lasts, rate: forms.rate },
    action: (targets, { rate }) => ({ type: 'clock', targets, offsetMs: 0, rate }),
    weights: { master: 1 },
    // Leases assume that clocks run at about the same speed.
    draw: (driftClock, duration, random) => ({ driftClock, rate: random.pick([0.95, 1.05]), for: duration }),
    exemptions: { wrongTime: ['apiserver', 'controllers', ...nodeParts], wrongClockRate: controlPlane },
  }),
  refuseWrites: kind({
    help: 'makes the API servers of the targets refuse writes with status 500',
    subject: forms.target,
    needs: byChance,
    action: (targets, { chance }) => ({ type: 'refuseWrites', targets, chance }),
    weights: { master: 6 },
    // Clients and controllers are spread over all API servers.
    draw: (_target, duration, random) => ({
      refuseWrites: 'every master',
      chance: random.pick([0.2, 0.5, 1]),
      for: duration,
    }),
    exemptions: { lag: ['apiserver'], lostHeartbeats: ['apiserver'] },
  }),
  delayWatches: kind({
    help: 'delays watch events from the API servers of the targets, but not other responses',
    subject: forms.target,
    needs: { ...lasts, by: forms.durations },
    action: (targets, { by }) => ({ type: 'delayWatches', targets, minMs: by[0], maxMs: by[1] }),
    weights: { master: 3 },
    draw: (_target, duration, random) => ({
      delayWatches: 'every master',
      by: ['1ms', random.pick(['50ms', '400ms'])],
      for: duration,
    }),
    exemptions: { lag: ['apiserver'], lostHeartbeats: ['apiserver'] },
  }),
  compact: kind({
    help: 'compacts the store, so that lagging watchers must relist',
    subject: forms.history,
    action: () => ({ type: 'compact' }),
    weights: { master: 6 },
    draw: () => ({ compact: 'history' }),
    exemptions: {},
  }),
  deletePods: kind({
    help: 'deletes pods, by default without a grace period',
    subject: forms.pods,
    may: { graceful: forms.flag },
    action: (pods, { graceful }) => ({ type: 'deletePods', pods, ...(graceful === true && { isGraceful: true }) }),
    weights: { node: 3 },
    draw: () => ({ deletePods: 'random pod' }),
    exemptions: { deletedPods: ['pod'] },
  }),
  // A search aims these two only at services: see fault-columns.ts in src/lab/fuzz/core.
  rollout: kind({
    help: 'replaces the pods of a Deployment, StatefulSet or DaemonSet like kubectl rollout restart',
    subject: forms.controllers,
    action: (controllers) => ({ type: 'rollout', controllers }),
    weights: {},
    draw: () => ({ rollout: 'random pod' }),
    exemptions: {},
  }),
  drain: kind({
    help: 'cordons nodes and evicts their pods like kubectl drain, and uncordons them at the end',
    subject: forms.target,
    needs: lasts,
    action: (targets) => ({ type: 'drain', targets }),
    weights: {},
    draw: (drain, duration) => ({ drain, for: duration }),
    exemptions: { nodeOutage: nodeParts, endedContainers: nodeParts, deletedPods: nodeParts },
  }),
  upgrade: kind({
    help: 'stops masters, and starts them with another emulated version at the end',
    subject: forms.target,
    needs: { ...lasts, version: forms.version },
    may: { graceful: forms.flag },
    action: (targets, { version, graceful }) => ({ type: 'upgrade', targets, version, ...(graceful && { graceful }) }),
    // A test relies on the APIs of its version. So a search upgrades only the clusters whose versions it has drawn.
    weights: {},
    draw: (upgrade, duration, random) => ({ upgrade, version: random.pick(emulatedVersions), for: duration }),
    exemptions: { lag: controlPlane, lateWrites: storage, otherVersion: controlPlane },
  }),
  addMasters: kind({
    help: 'adds masters, and with a duration removes them at the end',
    subject: forms.count(mastersMax - 1),
    may: lasts,
    action: (count) => ({ type: 'addMasters', count }),
    weights: { master: 2 },
    draw: (_target, duration) => ({ addMasters: 1, for: duration }),
    exemptions: { lag: storage, lateWrites: storage },
  }),
  removeMasters: kind({
    help: 'removes masters, and with a duration adds new ones at the end',
    subject: forms.target,
    may: lasts,
    action: (targets) => ({ type: 'removeMasters', targets }),
    weights: { master: 2 },
    draw: (removeMasters, duration) => ({ removeMasters, for: duration }),
    exemptions: { lag: controlPlane, lateWrites: storage },
  }),
};

export const faultNames = Object.keys(faultKinds) as FaultName[];

/** The faults of links, which `cluster.heal` ends. */
export const networkFaults: readonly FaultName[] = ['isolate', 'partition', 'delay', 'drop', 'duplicate', 'reorder'];

/** The faults that an operator causes on purpose, and that a service can survive without a failed request. */
export const maintenanceFaults: readonly FaultName[] = ['rollout', 'drain'];
