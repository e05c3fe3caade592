/**
 * Draws random fault plans for `fuzz` from the table of fault kinds (`faultKinds`). A new run has only one or two
 * kinds, but repeats them: bugs often need the same fault several times, and a mix of all kinds seldom has that (Groce
 * and others, "Swarm Testing", 2012).
 */

import { Random } from '../../../base/random.ts';
import type { FaultName, TargetType } from '../../../cluster/faults/core/kinds.ts';
import { faultKinds, faultNames } from '../../../cluster/faults/core/kinds.ts';
import type { FaultAction, FaultStep } from '../../../cluster/faults/core/plan.ts';

/**
 * The names of the possible fault targets in a cluster, by type. For `part` (a component of a master) and `controller`,
 * only the last segment, such as `store`. The names of child actors can differ from run to run, so `child` has a
 * selector.
 */
export type TargetNames = Readonly<Record<TargetType, readonly string[]>> & {
  /** Not every master has every part. */
  readonly hasChosenParts?: boolean;
  /** The faults of masters that would have no effect, or would add what the cluster leaves out. */
  readonly without?: readonly FaultName[];
};

/** A kind of fault with a type of target. */
export interface FaultChoice {
  readonly fault: FaultName;
  readonly target: TargetType;
  readonly weight: number;
}

export const faultChoices: readonly FaultChoice[] = faultNames.flatMap((fault) =>
  Object.entries(faultKinds[fault].weights).map(([target, weight]) => ({
    fault,
    target: target as TargetType,
    weight,
  })),
);

/** Most protocols have more to do when their leader fails. */
const leaderChance = 0.5;
/** The chance that each new leader fails, before it has repaired what its predecessor left behind. */
const newLeadersChance = 0.3;
/** Faults begin within this fraction of a run, because the last ones need time to have an effect. */
const faultyPart = 0.85;
const gapsMs = [300, 600, 1_200];
/** Faults that are repeated are shorter than an election, about as long as one, or longer. */
const lengthsMs = [
  [20, 100, 300],
  [100, 300, 1_000],
  [300, 1_000, 2_000],
];
const stepsMax = 20;
const gapChance = 0.5;
/** The faults of one member that the rest of the cluster can work around, even if they never end. */
const lastingFaults: ReadonlySet<FaultName> = new Set([
  'kill',
  'pause',
  'isolate',
  'partition',
  'drop',
  'fullDisk',
  'failingDisk',
]);

/** On a part, these faults hit its link to another part of the same member. */
const linkFaults: ReadonlySet<FaultName> = new Set(['partition', 'delay', 'drop']);
/** What a fault hits on a node. A new kubelet must take over the containers that are still running. */
const partsOfNodes: Readonly<Partial<Record<FaultName, readonly string[]>>> = {
  kill: ['', '', '/kubelet', '/kubelet', '/runtime'],
  pause: ['', '/kubelet', '/runtime'],
  partition: ['/kubelet'],
  delay: ['', '/kubelet'],
  drop: ['/kubelet'],
};

/** Returns a name for reports, such as `pause of a client`. */
export function faultLabel(fault: FaultName, target: TargetType): string {
  if (Object.keys(faultKinds[fault].weights).length <= 1) return fault;
  if (target === 'actor') return `${fault} of an actor`;
  return `${fault} of a ${target === 'part' ? 'part of a master' : target}`;
}

export function targetType(name: string): TargetType {
  const [, type = 'actor'] = /^(client|node|master)-\d+(\/|$)/.exec(name) ?? [];
  if (!name.includes('/') || type === 'node') return type as TargetType;
  if (type === 'actor') return 'child';
  return name.includes('/controllers/') ? 'controller' : 'part';
}

/** Returns whether a target is a spawned actor or one of its descendants. */
export function isOfActors(target: TargetType): boolean {
  return target === 'actor' || target === 'child';
}

/** Returns whether a fault can have an effect on masters with these parts. */
export function suitsMasters(
  { fault, target }: FaultChoice,
  parts: readonly string[],
  without: readonly FaultName[] = [],
): boolean {
  if (target === 'master') return !without.includes(fault);
  return target !== 'part' || !linkFaults.has(fault) || parts.includes('apiserver');
}

/** Chooses by weight among the faults that have a target. */
export function drawChoice(names: TargetNames, random: Random, among = faultChoices): FaultChoice | undefined {
  const possible = among.filter(
    (choice) => names[choice.target].length > 0 && suitsMasters(choice, names.part, names.without),
  );
  let rest = random.fraction() * possible.reduce((sum, { weight }) => sum + weight, 0);
  return possible.find(({ weight }) => {
    rest -= weight;
    return rest < 0;
  });
}

/** Returns a fault of any length for one of the targets. */
export function drawFault(choice: FaultChoice, names: TargetNames, seconds: number, random: Random): FaultAction {
  const lengthMs = isLong(choice, random) ? longMs(seconds, random) : random.pick(random.pick(lengthsMs));
  return faultKinds[choice.fault].draw(drawTarget(choice, names, leaderChance, random), `${lengthMs}ms`, random);
}

/** Returns the faults of a new run: short ones at random times, or a long one, or both. */
export function drawSteps(
  [first, ...others]: readonly [FaultChoice, ...FaultChoice[]],
  names: TargetNames,
  seconds: number,
  random: Random,
): readonly FaultStep[] {
  const links = random.pick<FaultStep[]>([
    [],
    [oneBehind(seconds)],
    [slowLinks(seconds, 1, 20)],
    [slowLinks(seconds, 20, 100)],
  ]);
  if (isOfActors(first.target) && random.chance(0.5)) links.push(slowActors(seconds, random.pick([20, 100])));
  const gap = names.part.includes('controllers') && random.chance(gapChance) ? watchGap(names, seconds, random) : [];
  if (!isLong(first, random)) return [...links, ...gap, ...repeated([first, ...others], names, seconds, random)];
  // The long fault ends before the run does, because many bugs show when a member returns. For actors it may also come
  // late, because later client requests can overwrite the state that they have corrupted.
  const earliest = isOfActors(first.target) ? random.pick([0.05, 0.6]) : 0.05;
  const at = `${Math.round((earliest + 0.25 * random.fraction()) * seconds * 1_000)}ms`;
  const target = drawTarget(first, names, leaderChance, random);
  const long = { at, ...faultKinds[first.fault].draw(target, `${longMs(seconds, random)}ms`, random) };
  return [...links, long, ...(others.length === 0 ? [] : repeated(others, names, seconds, random))];
}

function repeated(chosen: readonly FaultChoice[], names: TargetNames, seconds: number, random: Random): FaultStep[] {
  const lengths = random.pick(lengthsMs);
  const lastMs = seconds * 1_000 * faultyPart;
  const gapMs = Math.min(lastMs, Math.max(random.pick(gapsMs), lastMs / stepsMax));
  const shareOfLeader = random.pick([0, leaderChance, 1]);
  const draw = (choice: FaultChoice, share: number): FaultAction =>
    faultKinds[choice.fault].draw(drawTarget(choice, names, share, random), `${random.pick(lengths)}ms`, random);
  const steps = Array.from({ length: Math.floor(lastMs / gapMs) }, (_, index): FaultStep => {
    return { at: `${Math.round((index + random.fraction()) * gapMs)}ms`, ...draw(random.pick(chosen), shareOfLeader) };
  });
  if (!random.chance(newLeadersChance)) return steps;
  const timing = { when: 'leaderElected', at: `${random.pick([0, 10, 50])}ms`, times: steps.length + 1 } as const;
  return [...steps, { ...timing, ...draw(random.pick(chosen), 1) }];
}

/**
 * Returns faults that force informers to relist: a member is isolated and misses changes, and the API servers restart
 * and lose their watch history before it returns. The isolation is shorter than the controllers' leader lease.
 */
function watchGap({ node }: TargetNames, seconds: number, random: Random): readonly FaultStep[] {
  const atMs = Math.round(random.fraction() * seconds * 1_000 * 0.7);
  const forMs = random.pick([600, 1_200]);
  const isolate = random.pick(['controllers leader', 'scheduler leader', ...node.slice(0, 2)]);
  return [
    { at: `${atMs}ms`, isolate, for: `${forMs}ms` },
    { at: `${atMs + forMs - 100}ms`, kill: 'every master/apiserver', for: '20ms' },
  ];
}

/** Returns a fault that stays until the rest of the cluster has converged, in a run with the option `liveness`. */
export function drawLasting(target: string, seconds: number, random: Random): FaultStep {
  const type = target.startsWith('node-') ? 'node' : 'master';
  const kinds = faultChoices.filter(
    ({ fault, target: of }) => of === type && lastingFaults.has(fault) && !(type === 'node' && linkFaults.has(fault)),
  );
  const at = `${Math.round(random.fraction() * seconds * 1_000 * faultyPart)}ms`;
  return { at, ...faultKinds[random.pick(kinds).fault].draw(target, '1h', random) };
}

/** Decides whether a fault is long. Bugs of clients and nodes mostly show after the others have timed out on them. */
function isLong({ target }: FaultChoice, random: Random): boolean {
  if (isOfActors(target)) return random.chance(0.4);
  return random.chance(target === 'client' || target === 'node' ? 0.7 : 0.2);
}

/** A long fault is meant to outlast leases and grace periods. */
function longMs(seconds: number, random: Random): number {
  return Math.max(1_500, Math.round(random.pick([0.35, 0.5, 0.65]) * seconds * 1_000));
}

function drawTarget({ fault, target }: FaultChoice, names: TargetNames, shareOfLeader: number, random: Random): string {
  if (target === 'client') return random.pick(names.client);
  if (target === 'actor') return `actor ${random.pick(names.actor)}`;
  if (target === 'child') return random.pick(names.child);
  if (target === 'controller') return `controllers leader/controllers/${random.pick(names.controller)}`;
  if (target === 'node') return random.pick(names.node) + random.pick(partsOfNodes[fault] ?? ['']);
  const isLeader = names.master.length === 0 || random.chance(shareOfLeader);
  if (target === 'master') return isLeader ? 'leader' : random.pick(names.master);
  const part = random.pick(names.part);
  const leader = part === 'controllers' || part === 'scheduler' ? `${part} leader` : 'leader';
  if (isLeader) return `${leader}/${part}`;
  return `${names.hasChosenParts ? 'random master' : random.pick(names.master)}/${part}`;
}

/**
 * Delays one follower for the whole run, because stale reads only show if a master lags behind the others. Delaying the
 * leader would slow down all of them alike.
 */
export function oneBehind(seconds: number): FaultStep {
  return { delay: 'follower', to: 'every master', by: '50ms', for: `${seconds}s` };
}

/** On slow links, decisions overlap: a master stands for election before it hears of another candidate. */
function slowLinks(seconds: number, minMs: number, maxMs: number): FaultStep {
  return { delay: 'every master', by: [`${minMs}ms`, `${maxMs}ms`], for: `${seconds}s` };
}

/** Delays all actors, so that their messages overtake each other and a fault more often hits half-done work. */
function slowActors(seconds: number, maxMs: number): FaultStep {
  return { delay: 'every actor', by: ['1ms', `${maxMs}ms`], for: `${seconds}s` };
}
